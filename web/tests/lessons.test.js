// Lessons in Chromium: from the guess to a counterexample, which the CLI and the link reproduce.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { after, before, test } from 'node:test';

import { assertInView, binary, finished, launch, open, repeat, screenshot, serve, text, visit } from './browser.js';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const BOOK = new URL('../../docs/lessons/', import.meta.url);
/** The name and the page of each lesson. A test of the manual keeps their transcripts equal to those of `brooks lesson`. */
const LESSONS = readdirSync(BOOK).filter((file) => file.endsWith('.md') && file !== 'exercise-answers.md').map((file) => [file.slice(0, -3), readFileSync(new URL(file, BOOK), 'utf8')]);
let server;
let browser;

before(async () => {
  [server, browser] = await Promise.all([serve(), launch()]);
});

after(async () => {
  await browser?.close();
  server?.close();
});

async function click(page, selector) {
  await page.click(selector);
  await finished(page);
}

async function play(page, ...events) {
  for (const name of events) await click(page, `#moves [name="${name}"]`);
}

/** Asserts that the command and the link give the run on the page, and that it breaks the invariant in this way. */
async function assertReproduced(page, fault, count) {
  assert.match(await text(page, 'advice'), fault);
  assert.match(await text(page, 'question'), new RegExp(`^Invariant broken after ${count} event`));
  const native = await repeat(page);
  assert(native.verdict.startsWith(`${await text(page, 'advice')} (after ${count} event`), native.verdict);
  assert.equal(`${native.story.join('\n')}\n`, await text(page, 'story'));
  // The link follows the page with a delay, and may still hold as many events from before an undo.
  const command = await text(page, 'command');
  await page.waitForURL((url) => {
    const events = new URLSearchParams(url.hash).get('events')?.split(',').filter(Boolean) ?? [];
    return events.length === count && command.includes(events.join(','));
  });
  const again = await open(browser, page.url());
  for (const id of ['advice', 'story', 'states', 'command', 'reply']) assert.equal(await text(again.page, id), await text(page, id), id);
  await again.page.close();
}

/** Removes what differs between Markdown, a terminal and the page: line breaks, emphasis and the targets of links. */
const plain = (words) => words.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1').replaceAll(/\*\*|`| \(needs a terminal\)|\s/g, '');

/** Returns the code blocks of a lesson, without their languages, and the paragraphs between them. */
function blocksOf(markdown) {
  const pieces = markdown.split('```');
  return {
    fenced: pieces.filter((_, index) => index % 2 === 1).map((piece) => piece.slice(piece.indexOf('\n') + 1)),
    paragraphs: pieces.filter((_, index) => index % 2 === 0).flatMap((piece) => piece.split('\n\n')).map((piece) => piece.trim()),
  };
}

/** Scrolls to a live picture of the explanation, and returns it once it is drawn. */
async function figure(page, index) {
  const found = page.locator('#explanation > .picture').nth(index);
  await found.scrollIntoViewIfNeeded();
  await found.and(page.locator('[aria-busy=false]')).waitFor();
  return found;
}

/** Returns the pairs of labels on the stage that cover each other. */
function overlaps(page) {
  return page.locator('#stage :is(.caption, .task text)').evaluateAll((labels) => {
    const boxes = labels.filter((label) => label.textContent).map((label) => [label, label.getBoundingClientRect()]);
    const isStack = (one, other) => one.closest('.task') && other.closest('.task');
    return boxes.flatMap(([one, a], index) =>
      boxes.slice(index + 1)
        .filter(([other, b]) => !isStack(one, other) && Math.min(a.right, b.right) - Math.max(a.left, b.left) > 4 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4)
        .map(([other]) => `${one.textContent} / ${other.textContent}`),
    );
  });
}

test('election: one early timeout gives two leaders, unless votes count', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=election`);
  assert.match(await text(page, 'guess-question'), /keeps two agents from leading/);
  assert(await page.locator('#answer').isHidden());
  assert(await page.locator('#explanation').isHidden());
  await click(page, '#guess-a');
  assert.match(await text(page, 'reply'), /^Not \(a\)\. Any timeout .* The answer is \(b\)/);
  assert.match(await text(page, 'explanation'), /In Raft/);
  assert.equal(await text(page, 'advice'), 'no term has two leaders.');
  await play(page, 'fire-2');
  assert.equal(await page.locator('.agent.leads').count(), 2);
  await assertReproduced(page, /^two leaders in term 1: agent 1 and agent 2$/, 1);
  await click(page, '#versions .correct');
  assert.equal(await text(page, 'question'), 'Invariant holds after 1 event');
  assert.match(await text(page, 'state-1'), /role candidate.*term 1.*voted for agent 2/);
  await click(page, '#show-me');
  assert.match(await text(page, 'finding'), /^No violation in all [\d,]+ states/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('fencing: a delayed write lands after a newer one, unless the store checks tokens', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=fencing`);
  await click(page, '#guess-c');
  assert.match(await text(page, 'reply'), /^Right\. A write that was sent in time/);
  await click(page, '.parked text');
  await page.getByRole('button', { name: /^Delay: .*write, token 1/ }).click();
  await play(page, 'fire-1');
  await click(page, '#next-event');
  await click(page, '#next-event');
  assert.match(await text(page, 'state-0'), /applied token 2$|applied token 2timer/);
  await play(page, 'drop-1');
  await click(page, '#undo');
  await play(page, 'deliver-1');
  await assertReproduced(page, /^token 1 overwrote token 2$/, 5);
  await click(page, '#versions .correct');
  assert.equal(await text(page, 'question'), 'Invariant holds after 5 events');
  assert.deepEqual(faults, []);
  await page.close();
});

test('journey: consensus: "Show me" plays the shortest counterexample of `explore`', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=consensus`);
  await click(page, '#guess-b');
  await click(page, '#show-me');
  const lesson = readFileSync(new URL('../../docs/lessons/consensus.md', import.meta.url), 'utf8');
  const shortest = Number(/disagreement after (\d+) events/.exec(lesson)[1]);
  await assertReproduced(page, /agent \d decided on value \d, but agent \d on value \d/, shortest);
  await page.click('#back');
  assert.equal(await text(page, 'clock'), `event ${shortest - 1} of ${shortest}`);
  assert.match(await text(page, 'states'), /promised ballot \d.*accepted value \d, ballot \d/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('atomic commit: an agent that gives up splits the change, and one that waits needs the coordinator', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=atomic-commit&guess=b`);
  await play(page, 'deliver-2', 'deliver-3', 'deliver-1', 'deliver-1', 'deliver-2', 'fire-3');
  await assertReproduced(page, /^agent 2 merged and agent 3 discarded$/, 6);

  await click(page, '#versions .correct');
  assert.equal(await text(page, 'question'), 'Invariant holds after 6 events');
  assert.match(await text(page, 'state-2'), /in doubt/);
  await click(page, '#show-me');
  assert.match(await text(page, 'finding'), /^No violation in all .*crashed agents recover/);

  await click(page, '#versions .blocked');
  await click(page, '#show-me');
  assert.equal(await text(page, 'question'), 'Safe, but stuck after 7 events');
  for (const id of ['state-1', 'state-2']) assert.match(await text(page, id), /in doubt/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('replicated log: a backup takes over without a granted claim, unless majorities decide', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=replicated-log&guess=a`);
  await play(page, 'deliver-1', 'deliver-3', 'deliver-3', 'drop-2', 'drop-2', 'trigger', 'fire-2');
  await assertReproduced(page, /^agent 2 leads without the granted claim of agent 3$/, 7);
  assert.match(await text(page, 'state-0'), /crashed/);
  const entries = (agent) => page.locator('#records .log-grid tbody tr').nth(agent).locator('.entry').allTextContents();
  assert.deepEqual(await entries(0), ['term 1 ✓ claim of agent 3']);
  assert.deepEqual(await entries(1), ['term 2 ✓ new lead']);
  assert.equal(await page.locator('#stage .tray').count(), 0);

  // The backup again misses the claim, but this time it is refused, and the agent that has the claim wins.
  await click(page, '#versions .correct');
  await click(page, '#start-over');
  await play(page, 'deliver-1', 'deliver-3', 'drop-2', 'trigger', 'fire-2', 'deliver-3', 'deliver-2', 'deliver-3', 'deliver-2');
  assert.equal(await text(page, 'question'), 'Invariant holds after 9 events');
  assert.match(await text(page, 'state-1'), /role follower/);
  // Agent 3 leads now, but has not yet heard that a majority has its log.
  assert.deepEqual(await entries(1), ['term 1 claim of agent 3', 'term 3 new lead']);
  await click(page, '#show-me');
  assert.match(await text(page, 'finding'), /^No violation in all .*agent 1 never recovers/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('consistency: a late update gives a stale read, which is drawn, unless reads ask the board', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=consistency-models&guess=a`);
  const deliver = async (message) => {
    await page.getByRole('button', { name: new RegExp(`^Deliver: .*${message}$`) }).first().click();
    await finished(page);
  };
  for (const message of ['write claimed', 'wrote claimed, version 1', 'agent 3, read 1', 'read 1: open', 'agent 3, read 2', 'read 2: open']) await deliver(message);
  await assertReproduced(page, /^the history is not linearizable: agent 3 read "open"$/, 6);
  assert.deepEqual(await page.locator('#diagram svg text.alert.mid').allTextContents(), ['read: open']);
  assert.deepEqual(await page.locator('#history .fails').allTextContents(), ['✗ read: open']);
  await page.click('#back');
  assert.equal(await page.locator('#history .fails').count(), 0);

  await click(page, '#versions .correct');
  assert.match(await text(page, 'question'), /^Invariant holds after/);
  await click(page, '#show-me');
  assert.match(await text(page, 'finding'), /^No violation in all/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('the paper: recorded times stand beside simulated ones, and only a claim can be forgotten', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=paper&guess=a`);
  assert.match(await text(page, 'explanation'), /recorded time +simulated/);
  assert(await page.locator('#chart svg').first().isVisible());

  await click(page, '#versions .broken');
  await click(page, '#show-me');
  assert.match(await text(page, 'advice'), /claimed and forgot/);
  await click(page, '#versions .correct');
  await click(page, '#show-me');
  assert.match(await text(page, 'finding'), /^No violation in all/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('claims: the page shows eight agents, and counts the duplicates that the command counts', async () => {
  const { page } = await open(browser, `${server.address}#lesson=claims&version=1&guess=a`);
  const [, duplicates] = /(\d+) duplicate attempts/.exec(await repeat(page, { format: 'table' }));
  assert.match(await text(page, 'advice'), new RegExp(`^${duplicates} calls spent`));
  assert.equal(await page.locator('#stage .agent').count(), 8);
  assert.equal(await page.locator('#stage .tray').count(), 2);
  await page.close();
});

test('a counterexample plays from its start, and a link with an impossible event can be cleared', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=message-order&guess=c&events=deliver-1`, { reducedMotion: 'no-preference' });
  assert.match(await text(page, 'errors'), /event 1, "deliver-1", is not possible/);
  await click(page, '#start-over');
  assert.equal(await text(page, 'clock'), 'event 0 of 0');
  await page.click('#show-me');
  for (const clock of ['event 1 of 2', 'event 2 of 2']) await page.waitForFunction((it) => document.getElementById('clock').textContent === it, clock);
  assert.match(await text(page, 'state-2'), /has read fix$/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('a deadlock is drawn as a cycle, with the locks held and awaited', async () => {
  const { page } = await open(browser, `${server.address}#lesson=deadlock&guess=b`);
  await click(page, '#show-me');
  assert.equal(await page.locator('.waits .down').count(), 3);
  assert.match(await text(page, 'state-0'), /holds a\.rs.*waits for b\.rs, held by agent 2/);
  await page.close();
});

test('a partition is drawn while it lasts, and only the available board repeats work', async () => {
  const { page } = await open(browser, `${server.address}#lesson=cap&guess=c`);
  assert.equal(await text(page, 'question'), 'Invariant holds in this run');
  assert.equal(await page.getAttribute('.partition', 'visibility'), 'visible');
  await page.fill('#scrub', '1000');
  assert.equal(await page.getAttribute('.partition', 'visibility'), 'hidden');
  await click(page, '#version-1');
  assert.match(await text(page, 'advice'), /calls? spent on a task that another agent also did/);
  await page.close();
});

test('a leader that is cut off still believes that it leads', async () => {
  const { page } = await open(browser, `${server.address}#view=watch&scenario=lessons/election&cut=0-1_2&cut=0-2_2&t=15`);
  assert.equal(await page.locator('.agent.leads').count(), 2);
  assert.match(await text(page, 'state-0'), /role leader.*term 1.*timer next heartbeat in/);
  assert.doesNotMatch(await text(page, 'advice'), /speedup/);
  await page.close();
});

test('"Find a failing run" searches all orders if chance finds nothing', async () => {
  const { page } = await open(browser, `${server.address}#lesson=fencing&guess=c`);
  await click(page, '#run-timed');
  assert.equal(await text(page, 'question'), 'Invariant holds in this run');
  await click(page, '#run-failing');
  assert.equal(await text(page, 'advice'), 'token 1 overwrote token 2');
  await page.close();
});

test('crashes: a random run that stalls breaks the invariant', async () => {
  const { page } = await open(browser, `${server.address}#lesson=crashes&guess=b`);
  await click(page, '#run-timed');
  assert.match(await text(page, 'advice'), /stalled/);
  assert.equal(await text(page, 'question'), 'Invariant broken in this run');
  await click(page, '#versions .correct');
  await click(page, '#run-timed');
  assert.equal(await text(page, 'question'), 'Invariant holds in this run');
  await page.close();
});

test('crashes: the invariant breaks as soon as the only owner of a task is gone', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=crashes&guess=b`);
  assert.equal(await text(page, 'question'), 'Invariant holds at the start');
  await play(page, 'crash-1');
  assert.equal(await text(page, 'question'), 'Invariant broken after 1 event');
  assert.equal(await text(page, 'advice'), 'The job can no longer finish.');
  await screenshot(page, 'crashed-owner');

  // With a detector, the other agent takes over.
  await click(page, '#versions .correct');
  assert.equal(await text(page, 'question'), 'Invariant holds after 1 event');
  assert.deepEqual(faults, []);
  await page.close();
});

test('the invariant of a lesson is not claimed for another protocol', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=election&guess=none`);
  assert.equal(await text(page, 'advice'), 'no term has two leaders.');
  await page.selectOption('#run-architecture', 'self_claim');
  await finished(page);
  for (const heading of ['Another protocol, at the start', 'Run 1 of another protocol']) {
    assert.equal(await text(page, 'question'), heading);
    assert.doesNotMatch(await text(page, 'advice'), /two leaders/);
    assert.equal(await page.getAttribute('#answer', 'data-verdict'), '');
    await screenshot(page, heading.startsWith('Run') ? 'other-protocol-timed' : 'other-protocol');
    if (await page.locator('#run-timed').isVisible()) await click(page, '#run-timed');
  }
  assert.deepEqual(faults, []);
  await page.close();
});

test('Play lets the protocol go on undisturbed in a lesson that opens with the adversary', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=crashes&guess=b`);
  await page.selectOption('#speed', '4');
  await page.click('#play');
  await page.locator('#question', { hasText: 'Invariant holds after 2 events, and all tasks are done' }).waitFor();
  await page.locator('#play', { hasText: 'Play' }).waitFor();
  assert.equal(await text(page, 'clock'), 'event 2 of 2');
  assert.deepEqual(faults, []);
  await page.close();
});

test('on a phone, "Show me" and "Another run" play in view', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=election&guess=none`, { viewport: { width: 390, height: 664 } });
  for (const id of ['show-me', 'run-timed', 'run-again']) {
    await page.locator(`#${id}`).evaluate((button) => button.scrollIntoView());
    await click(page, `#${id}`);
    await assertInView(page.locator('#stage'));
  }
  assert.deepEqual(faults, []);
  await page.close();
});

test('a scaling lesson compares its speedup with the law', async () => {
  const { page } = await open(browser, `${server.address}#lesson=amdahl&guess=c`);
  assert.match(await text(page, 'advice'), /^Amdahl's law: Holds\. Every team is within \d+ % of the law/);
  assert.match(await page.locator('#chart svg').first().textContent(), /Amdahl/);
  await click(page, '#version-2');
  assert.match(await text(page, 'advice'), /^Gustafson's law: Holds\. Every team is within \d+ % of the law/);
  await page.close();
});

test('"Try" runs its experiment in the page, or says that it needs a terminal', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=peak&guess=b`);
  const follow = (index = 0) => click(page, `#explanation p:has(> b:text-is("Try:")) a >> nth=${index}`);

  await follow();
  assert.match(await text(page, 'command'), /^brooks sweep lessons\/peak --set team.profile.conflict_probability=0 /);
  assert.match(await text(page, 'exercise'), /does the limit alone\s+make a peak/);
  assert(await page.locator('#chart svg').first().isVisible());

  await visit(page, '#lesson=replicated-log&guess=c');
  assert.match(await text(page, 'explanation'), /start log \(needs a terminal\)/);
  await follow();
  assert.match(await text(page, 'command'), /raft_blind_votes/);
  assert.equal(await text(page, 'question'), 'Invariant broken after 7 events');

  // The second link adds a setting to the first.
  await visit(page, '#lesson=atomic-commit&guess=c');
  await follow(1);
  assert.match(await text(page, 'command'), /on_silence=merge --set architecture.atomic_commit.failing=3/);
  assert.match(await text(page, 'question'), /^Invariant broken/);

  // This broken protocol passes only because the exercise allows no early time-out.
  await visit(page, '#lesson=consensus&guess=b');
  await follow();
  assert.match(await text(page, 'advice'), /^no violation in all .*no faults injected/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('every lesson shows all of its text, transcripts and pictures, and folds the answer to its exercise', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=first-run`);
  assert.equal(await page.locator('#lesson-list a').count(), LESSONS.length);

  for (const [name, markdown] of LESSONS) {
    await visit(page, `#lesson=${name}&guess=none`);
    const { fenced, paragraphs } = blocksOf(markdown);
    const shown = plain(`${await page.locator('#lesson').innerText()} ${await page.locator('#explanation').innerText()}`);
    const prose = paragraphs.filter((paragraph) => !/^(<|!\[|\[Open in|- \(|\*\*Guess)/.test(paragraph));
    for (const paragraph of prose) assert(shown.includes(plain(paragraph.replaceAll(/^(#+|-) /gm, ''))), `${name}: ${paragraph}`);
    for (const block of fenced) assert(shown.includes(plain(block)), `${name}: ${block}`);

    const pictures = paragraphs.filter((paragraph) => paragraph.startsWith('!['));
    assert.equal(await page.locator('#explanation > .picture').count(), pictures.length, name);
    for (const index of pictures.keys()) assert(await (await figure(page, index)).locator('svg text').first().isVisible(), name);

    const answer = plain(execFileSync(binary, ['lesson', name, '--answer'], { encoding: 'utf8' }));
    assert(!shown.includes(answer), name);
    await page.click('#explanation summary');
    assert.equal(plain(await page.locator('#explanation details p').innerText()), answer);
  }
  assert.deepEqual(faults, []);
  await page.close();
});

test('the stage repeats the figures of every table and the verdict of every search in the lessons', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=first-run`);
  for (const [lesson, markdown] of LESSONS) {
    for (const block of blocksOf(markdown).fenced) {
      const [, command, verb, output] = /^\$ (brooks (sweep|explore) .*)\n([^]*)/.exec(block) ?? [];
      if (!command || command.includes('--format')) continue;
      await visit(page, `#${new URLSearchParams({ lesson, guess: 'none', command })}`);

      if (verb === 'sweep') {
        const cells = (await page.locator('#table td').allTextContents()).join(' ');
        const rows = output.split('\n\n')[0];
        for (const quoted of rows.match(/\d+[hm] \d+[ms]|[\d.]+(x| s| %)/g)) assert(cells.includes(quoted), `${command}: ${quoted} is not in ${cells}`);
      } else if (output.startsWith('no violation')) {
        assert.equal(plain(await text(page, 'finding')).toLowerCase(), plain(output.replace('\nAssumed:', '. Assumed:')).toLowerCase());
      } else {
        const story = plain(await text(page, 'story'));
        const events = output.match(/^ {2}event .*/gm);
        for (const event of events) assert(story.includes(plain(event)), `${command}: ${event}`);
        assert(events.at(-1).startsWith(`  event ${/of (\d+)$/.exec(await text(page, 'clock'))[1]} `), command);
      }
    }
  }
  assert.deepEqual(faults, []);
  await page.close();
});

test('a run in a lesson opens with the sentences and the law that the terminal prints', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=first-run&guess=b`);
  assert.match(await text(page, 'advice'), /^In this run, 4 agents take 7m 43s/);
  assert.match(await text(page, 'reason'), /limits 4 agents to 2\.3x\. On average they reach 2\.1x/);

  for (const link of ['first-run', 'work-and-span', 'one-gpu', 'scheduling&version=1']) {
    await visit(page, `#lesson=${link}&guess=none`);
    const printed = plain(await repeat(page, { format: 'table' }));
    const [average, law] = (await text(page, 'reason')).split(/ ?Amdahl's law: /);
    assert(printed.startsWith(plain((await text(page, 'advice')) + average)), printed);
    assert(printed.includes(plain(`Amdahl's law ${law}`)), printed);
  }
  assert.deepEqual(faults, []);
  await page.close();
});

test('Paxos: a promise names the accepted ballot, and duelling proposers delay the decision', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=consensus&guess=b`);
  const promise = /promise, ballot 5, value 1 from ballot 3/;
  assert.match(await (await figure(page, 1)).locator('svg').last().textContent(), promise);
  await click(page, '#show-me');
  assert.match(await text(page, 'story'), promise);

  await click(page, '#versions button:has-text("Duelling proposers")');
  assert.equal(await text(page, 'question'), 'Invariant holds in this run');
  assert.match(await text(page, 'story'), /accept, ballot 11, value 3[^]*accept, ballot 13, value 2[^]*2m 21s +agent 2 +sends "chosen, value 3"/);
  assert.deepEqual(faults, []);
  await page.close();
});

test('an open exercise has its answer folded above the result', async () => {
  const { page } = await open(browser, `${server.address}#lesson=stragglers&guess=c`);
  await click(page, '#explanation p:has(> b:text-is("Try:")) a');
  assert(await page.locator('#exercise details p').isHidden());
  await page.locator('#exercise summary').press('Enter');
  assert.match(await page.locator('#exercise details p').innerText(), /both teams take 2m 40s/);
  assert.match(await text(page, 'table'), /2m 40s.*2m 40s/);
  await page.close();
});

test('talk: the link of the exercise answers its question', async () => {
  const { page } = await open(browser, `${server.address}#lesson=talk&guess=c`);
  await click(page, '#explanation p:has(> b:text-is("Try:")) a');
  assert.match(await text(page, 'exercise'), /Which takes the longest/);
  assert.match(await text(page, 'advice'), /^The mean time is .* but \w+ \w+ with contract_net/);
  await page.close();
});

test('Raft: Play needs no scrolling, every message has its label, and the log grows to four entries', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=replicated-log&guess=c`, { viewport: { width: 1280, height: 720 } });
  const { y, height } = await page.locator('#play').boundingBox();
  assert(y + height < 720);

  await click(page, '#versions button:has-text("A longer log")');
  for (let step = 0; step < 45; step++) {
    await page.locator('#forward').dispatchEvent('click');
    assert.equal(await page.locator('.messages .tie').count(), await page.locator('.messages g').count(), await text(page, 'clock'));
  }
  await page.fill('#scrub', '1000');
  assert.equal(await page.locator('#records .log-grid tbody tr').last().locator('.committed').count(), 4);
  assert.deepEqual(faults, []);
  await page.close();
});

test('Raft: the logs are visible without scrolling on a laptop', async () => {
  const viewport = { width: 1366, height: 768 };
  const { page, faults } = await open(browser, `${server.address}#lesson=replicated-log&guess=c`, { viewport });
  for (const version of ['Primary and backup', 'Terms and majorities', 'A longer log']) {
    await click(page, `#versions button:has-text("${version}")`);
    if (version === 'A longer log') await page.fill('#scrub', '1000');
    await page.evaluate(() => scrollTo(0, 0));
    await screenshot(page, `raft-${version}`);

    const { y, height } = await page.locator('#records table').boundingBox();
    assert(y + height <= viewport.height, `${version}: the logs end at ${y + height}`);
    assert(await page.locator('#records').evaluate((logs) => logs.scrollWidth <= logs.clientWidth), version);
    assert.deepEqual(await overlaps(page), [], version);
  }
  assert.deepEqual(faults, []);
  await page.close();
});

for (const [name, options] of Object.entries({
  light: { colorScheme: 'light' },
  dark: { colorScheme: 'dark' },
  phone: { colorScheme: 'light', viewport: { width: 375, height: 740 }, isMobile: true, hasTouch: true },
})) {
  test(`lessons are accessible, fit the page and keep their labels apart: ${name}`, async () => {
    const { page, faults } = await open(browser, `${server.address}#lesson=first-run`, options);
    await page.evaluate(axe);
    for (const lesson of ['election', 'consensus', 'replicated-log', 'consistency-models', 'deadlock', 'cap', 'amdahl']) {
      await page.goto(`${server.address}#lesson=${lesson}`);
      await page.locator('#guess-none').waitFor();
      await click(page, '#guess-a');
      if (await page.locator('#show-me').isVisible()) await click(page, '#show-me');
      await screenshot(page, `lesson-${lesson}-${name}`);
      for (let step = 0; step < 9 && lesson !== 'amdahl'; step++) {
        assert.deepEqual(await overlaps(page), [], `${lesson}, ${await text(page, 'clock')}`);
        await page.locator(lesson === 'cap' ? '#forward' : '#back').dispatchEvent('click');
      }
      const { violations } = await page.evaluate(() => globalThis.axe.run(document, { resultTypes: ['violations'] }));
      assert.deepEqual(violations.map(({ id, nodes }) => `${lesson}: ${id}: ${nodes[0].html.slice(0, 160)}`), []);
      assert((await page.evaluate(() => document.documentElement.scrollWidth)) <= page.viewportSize().width, lesson);
    }
    assert.deepEqual(faults, []);
    await page.close();
  });
}
