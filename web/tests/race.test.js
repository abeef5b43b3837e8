// The Race view in Chromium, against the native binary.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { binary, finished, launch, open, repeat, screenshot, serve, text, visit } from './browser.js';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
let server;
let browser;
/** One page for the tests that need no options of their own. */
let shared;

before(async () => {
  [server, browser] = await Promise.all([serve(), launch()]);
});

after(async () => {
  await browser?.close();
  server?.close();
});

const RACE = '#view=race';

/** Shows a link in the shared page. */
async function show(link) {
  if (shared) await visit(shared.page, link);
  else shared = await open(browser, server.address + link, { permissions: ['clipboard-read', 'clipboard-write'] });
  return shared;
}

/** Skips to the end of the race, and waits for the reruns that explain it. */
async function explained(page) {
  await page.click('#race-end');
  await page.waitForSelector('#race[aria-busy=false]');
}

async function assertAccessible(page) {
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => globalThis.axe.run(document, { resultTypes: ['violations'] }));
  assert.deepEqual(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 160)}`), []);
  assert((await page.evaluate(() => document.documentElement.scrollWidth)) <= page.viewportSize().width);
}

/** Acts, and waits until the page shows other runs. */
async function change(page, action) {
  const digest = await text(page, 'digest');
  await action();
  await page.waitForFunction((old) => document.getElementById('digest').textContent !== old, digest);
  await finished(page);
}

/** Returns the running counts of a team: done, tokens, waste, and waiting or response time. */
const counts = (page, team) => page.locator(`#team-${team} dd`).allTextContents();

/** Acts, and returns what a team's canvas then says: the labels of its bars, and its tiles with the colours of their edges. */
async function drawn(page, team, action) {
  await page.locator(`#team-${team} canvas`).evaluate((canvas) => {
    const context = canvas.getContext('2d');
    const { clearRect, fillText } = CanvasRenderingContext2D.prototype;
    context.clearRect = (...area) => {
      canvas.texts = [];
      clearRect.apply(context, area);
    };
    context.fillText = (words, x, y) => {
      canvas.texts.push({ words, edge: context.strokeStyle });
      fillText.call(context, words, x, y);
    };
  });
  await action();

  const texts = await page.locator(`#team-${team} canvas`).evaluate((canvas) => canvas.texts);
  const row = texts.findIndex(({ words }) => words === 'tasks');
  return { bars: texts.slice(0, row < 0 ? undefined : row).map(({ words }) => words), tiles: texts.slice(row + 1) };
}

/** Returns the numbers of the tasks that labels such as "tasks 1, 3–5 in one call" name, in order. */
function tasksNamed(labels) {
  const ranges = labels.flatMap((label) => /^(?:tasks? |#)([\d–, ]*\d)/.exec(label)?.[1].split(', ') ?? []);
  const numbers = ranges.flatMap((range) => {
    const [from, to = from] = range.split('–').map(Number);
    return Array.from({ length: to - from + 1 }, (_, offset) => from + offset);
  });
  return numbers.toSorted((a, b) => a - b);
}

test('a running call names all of its tasks, so the bars agree with the row of tasks', async () => {
  const { page } = await open(browser, server.address + RACE, { viewport: { width: 1440, height: 900 } });

  const assigned = await drawn(page, 'a', () => page.click('#race-moment'));
  assert.deepEqual(tasksNamed(assigned.bars), Array.from({ length: 20 }, (_, index) => index + 1));

  for (const action of [() => page.fill('#race-scrub', '12'), () => page.click('#race-moment')]) {
    const { bars, tiles } = await drawn(page, 'b', action);
    assert.equal(tiles[0].words, '1 ×4');
    assert.equal(tasksNamed(bars).filter((task) => task === 1).length, 4, bars.join(' | '));
  }

  await page.setViewportSize({ width: 390, height: 844 });
  await page.waitForFunction(() => document.querySelector('#team-b canvas').width < 390);
  const { bars } = await drawn(page, 'b', () => page.locator('#race-moment').dispatchEvent('click'));
  assert.equal(tasksNamed(bars).filter((task) => task === 1).length, 4, bars.join(' | '));
  await page.close();
});

test('a repeated task has the colour of the reason for repeating it', async () => {
  const { page } = await show(RACE);
  const colour = (name) => page.evaluate((own) => getComputedStyle(document.body).getPropertyValue(`--${own}`), name);

  const assigned = await drawn(page, 'a', () => page.click('#race-end'));
  const retried = assigned.tiles.filter(({ words }) => words.includes('×'));
  assert.deepEqual(retried.map(({ edge }) => edge), [await colour('wrong')]);

  const picked = await drawn(page, 'b', () => page.click('#race-end'));
  assert.equal(picked.tiles[0].edge, await colour('duplicated'));
});

test('a dropped trace keeps the class of its waste, and the other team is called a simulation', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'brooks-'));
  const { page } = await show(RACE);
  try {
    const scenario = `
workload: { tasks: [{ id: a }, { id: b }] }
team: { agents: 3, profile: { latency: 10s } }
architecture: { self_claim: { claims: at_commit, pick: first } }
pacing: { rounds: { idle_calls: false } }
`;
    writeFileSync(join(cwd, 'job.yaml'), scenario);
    execFileSync(binary, ['run', 'job.yaml', '--trace-out', 'job.steps.jsonl'], { cwd, stdio: 'ignore' });
    await change(page, () => page.setInputFiles('#recording-b', join(cwd, 'job.steps.jsonl')));
  } finally {
    rmSync(cwd, { recursive: true });
  }

  const { bars } = await drawn(page, 'b', () => page.click('#race-end'));
  assert.deepEqual(bars.flatMap((label) => label.split(': ')[1] ?? []), Array(4).fill('duplicated'));
  assert.match(await text(page, 'team-a-title'), /Simulated/);
  assert.match(await text(page, 'team-a'), /A new simulation of the recorded work/);
});

test('a dropped workflow keeps its order and its failed call in the simulated team', async () => {
  const calls = `request_id,agent,model,start,end,input_tokens,output_tokens,error
r1,planner,gpt-4.1,2026-03-01T10:00:00Z,2026-03-01T10:00:10Z,1000,500,
r1,web,gpt-4.1,2026-03-01T10:00:10Z,2026-03-01T10:00:30Z,1000,0,timeout
r1,papers,gpt-4.1,2026-03-01T10:00:10Z,2026-03-01T10:00:40Z,1000,1500,
r1,web,gpt-4.1,2026-03-01T10:00:30Z,2026-03-01T10:00:50Z,1000,1000,
r1,writer,gpt-4.1,2026-03-01T10:00:50Z,2026-03-01T10:01:00Z,3000,500,
`;
  const { page, faults } = await show(RACE);
  await change(page, () => page.setInputFiles('#recording-a', { name: 'calls.csv', mimeType: 'text/csv', buffer: Buffer.from(calls) }));
  await page.click('#race-end');

  assert.equal(await text(page, 'race-sentence'), 'Simulated: 1m 00s. Recorded: 1m 00s.');
  for (const team of ['a', 'b']) assert.equal((await counts(page, team))[2], '22 %');
  assert.doesNotMatch(await text(page, 'race-legend'), /tried twice/);
  assert.deepEqual(faults, []);
});

test('a race of two equal teams says that they are equal', async () => {
  const { page } = await show('#view=race&scenario=hello&a=team.agents=3&b=team.agents=3');
  await page.click('#race-end');

  assert.match(await text(page, 'race-reason'), /^All their figures are the same/);
});

test('the guided path names both reasons', async (t) => {
  const { page, faults } = await open(browser, `${server.address}#view=race&step=1`, { reducedMotion: 'no-preference' });
  const legend = () => page.locator('#race-legend li').allTextContents();
  const calls = async () => Promise.all(['a', 'b'].map(async (team) => Number((await counts(page, team))[1])));
  const factors = async () => (await page.locator('#reasons .factor').allTextContents()).map((factor) => parseFloat(factor));
  const next = async (name) => {
    await screenshot(page, `guide-${await page.locator('#guide [aria-current] b').textContent()}`);
    await page.click('#guide-next');
    await finished(page);
    assert.equal(await page.locator('#guide [aria-current] span').textContent(), name);
  };
  const timeOfA = async () => /^A wins this run: (.*) against/.exec(await text(page, 'race-sentence'))[1];
  let alone;
  let unchanged;

  await t.test('the space bar pauses and plays, and nothing gives away the end', async () => {
    await page.keyboard.press('Space');
    assert.notEqual(await text(page, 'race-play'), 'Pause');
    await page.fill('#race-scrub', '2');
    assert.deepEqual(await legend(), ['useful work']);
    assert(await page.locator('#many-runs').isHidden());
    await page.keyboard.press('Space');
    assert.equal(await text(page, 'race-play'), 'Pause');
  });

  await t.test('one agent each: B makes more calls', async () => {
    await explained(page);
    const [a, b] = await calls();
    assert(b > 3 * a);
    assert.match(await text(page, 'race-reason'), new RegExp(`^Reason 1: B makes more calls .* ${b} against ${a}\\.`));
    assert.match(await text(page, 'reasons'), /With one agent each: B makes more calls/);
    assert.doesNotMatch((await legend()).join(), /another agent|waiting/);
    assert(await page.locator('#many-runs').isVisible());
    [alone] = await factors();
    assert(alone > 1.5);
  });

  await t.test('four agents: rounds are explained, and the gap grows', async () => {
    await next('Four agents');
    assert.match(await text(page, 'advice'), /work in rounds/);
    assert(await page.locator('#many-runs').isHidden());
    await explained(page);
    const [first, team] = await factors();
    assert(first === alone && team > 1.2 * alone);
    assert.match(await text(page, 'race-reason'), /about 2 times .* about 3\.5 times .* a second reason/);
    await assertAccessible(page);
  });

  await t.test('the first collision: the race pauses by itself, once', async () => {
    await next('The first collision');
    assert.match(await text(page, 'race-sentence'), /agents picked task \d+, so/);
    assert.match(await text(page, 'race-reason'), /^Reason 2: B’s agents duplicate/);
    assert((await legend()).includes('wasted: another agent did it too'));
    await screenshot(page, 'guide-collision');

    await page.click('#race-continue');
    await page.locator('#race-note.outcome').waitFor();
    unchanged = await timeOfA();
    assert.match(await text(page, 'reasons'), /As a team: B’s agents duplicate/);
    assert.equal((await counts(page, 'b'))[0], '20 of 20');
    assert.match(await text(page, 'luck'), /^No\. A was faster in/);
  });

  await t.test('the remedy: only the first reason is left', async () => {
    await next('The remedy');
    await explained(page);
    const [a, b] = await calls();
    const [first, team] = await factors();
    assert.equal(await timeOfA(), unchanged);
    assert(b > a && team > 1.5 && team < 1.1 * first);
    assert.doesNotMatch((await legend()).join(), /another agent/);
    assert.doesNotMatch(await text(page, 'reasons'), /duplicate/);
  });

  await t.test('the recorded runs: both reasons, as `brooks replay` counts them', async () => {
    await next('The recorded runs');
    await explained(page);
    assert.equal(await text(page, 'race-sentence'), 'A wins this run: 20.2 s against 33.8 s.');
    assert.deepEqual(await counts(page, 'a'), ['20 of 20', '3', '0 %']);
    // The replay has 12 calls, with 35 % rework beside 44 % work.
    assert.deepEqual(await counts(page, 'b'), ['20 of 20', '12', '44 %']);
    assert.deepEqual((await legend()).filter((entry) => entry.startsWith('wasted')), ['wasted: another agent did it too']);
    assert.match(await repeat(page, { format: 'table' }), /20\.2 s[^]*33\.8 s/);
    await screenshot(page, 'guide-5');

    await page.click('#guide-next');
    await page.locator('#your-turn').waitFor();
    assert(await page.locator('#guide').isHidden());
  });

  assert.deepEqual(faults, []);
  await page.close();
});

test('journey: a link to the race opens four agents without the guide, and its end names both reasons', async () => {
  const { page, faults } = await show(RACE);
  assert(await page.locator('#guide').isHidden());
  assert.match(await text(page, 'question'), /^Four LLM agents/);
  assert.match(await text(page, 'advice'), /Both work in rounds/);
  assert.match(await text(page, 'team-a-title'), /Centralized/);
  assert.match(await text(page, 'team-b-title'), /Decentralized/);

  await explained(page);
  assert.match(await text(page, 'race-reason'), /Reason 1: B makes more calls .* Reason 2: B’s agents duplicate/);
  await page.fill('#race-scrub', '0');
  assert.deepEqual((await counts(page, 'b')).slice(0, 3), ['0 of 20', '0', '0 %']);
  assert.deepEqual(faults, []);
});

test('supervisor races swarm with a lane for each role, as the command draws it', async () => {
  const { page, faults } = await show(RACE);
  await change(page, () => page.getByRole('link', { name: 'Supervisor or swarm' }).click());
  assert.match(await text(page, 'question'), /^Supervisor or swarm/);

  const cwd = mkdtempSync(join(tmpdir(), 'brooks-'));
  try {
    await repeat(page, { cwd });
    const picture = readFileSync(join(cwd, 'race.svg'), 'utf8');
    for (const [team, roles] of Object.entries({ a: ['supervisor', 'reply'], b: ['triage'] })) {
      const { bars } = await drawn(page, team, () => page.click('#race-end'));
      for (const role of roles) assert(bars.includes(role), `${team}: ${bars}`);
      assert(picture.includes(`${(await counts(page, team))[1]} tokens`));
    }
  } finally {
    rmSync(cwd, { recursive: true });
  }
  assert.match(await text(page, 'luck'), /B was faster in .* A makes [\d.]+ calls for \$/);
  assert.deepEqual(await page.locator('#race-legend li').allTextContents(), ['useful work']);
  await page.waitForURL(/scenario=swarm&rival=supervisor/);
  assert.deepEqual(faults, []);
});

test('the counts at the end are those of the picture that the command draws', async () => {
  const { page } = await show(RACE);
  await page.click('#race-end');
  const cwd = mkdtempSync(join(tmpdir(), 'brooks-'));
  try {
    await repeat(page, { cwd });
    const picture = readFileSync(join(cwd, 'race.svg'), 'utf8');
    for (const team of ['a', 'b']) {
      const [, tokens, waste] = await counts(page, team);
      assert(picture.includes(`${tokens} tokens · ${waste} of its working time wasted`), `${team}: ${tokens}, ${waste}`);
    }
  } finally {
    rmSync(cwd, { recursive: true });
  }
});

test('the remedy removes the duplicates, and a shared link reopens the same race', async () => {
  const { page, faults } = await show(RACE);
  assert.equal(await text(page, 'race-play'), 'Continue', 'with reduced motion, nothing plays by itself');
  assert.equal(await text(page, 'race-fix'), 'Fix B: claim before working');
  assert.match(await text(page, 'race-effect'), /\d+ % less time/);

  await change(page, () => page.locator('#race-fix').press('Enter'));
  assert.match(await text(page, 'team-b-title'), /claim, then work/);
  assert.doesNotMatch(await text(page, 'race-legend'), /another agent did it too/);
  assert.match(await text(page, 'race-effect'), /^With the fix, B’s median time went from 1m \d+s to [\d.]+ s\.$/);

  await change(page, () => page.locator('#dots').press('End'));
  await page.fill('#race-scrub', '100');
  await page.click('#share');
  await page.getByText('Link copied.').waitFor();
  const again = await open(browser, await page.evaluate(() => navigator.clipboard.readText()));
  for (const id of ['digest', 'race-clock', 'team-a', 'team-b', 'race-run']) assert.equal(await text(again.page, id), await text(page, id), id);
  assert.deepEqual([...faults, ...again.faults], []);
  await again.page.close();
});

test('a click on a dot plays its run', async () => {
  const { page } = await show(RACE);
  await page.click('#race-end');
  assert.equal(await page.locator('#dots circle').count(), 120);
  assert.match(await text(page, 'race-run'), /both teams’ median/);

  const dot = page.locator('#dots circle:not(.shown)').last();
  const run = await dot.getAttribute('data-run');
  await change(page, () => dot.click({ force: true }));
  assert.equal(await page.locator('#dots .shown').first().getAttribute('data-run'), run);
  await change(page, () => page.click('#race-typical'));
  assert.match(await text(page, 'race-run'), /both teams’ median/);
});

test('either side takes an architecture, a setting or a recording', async () => {
  const { page, faults } = await show(RACE);
  await page.click('#change-a summary');
  await change(page, () => page.selectOption('#architecture-a', 'lead_dynamic'));
  assert.match(await text(page, 'team-a-title'), /a lead hands out tasks/);

  await page.fill('#setting-a', 'team.agnets=6');
  await page.press('#setting-a', 'Enter');
  assert.match(await page.locator('#change-a #errors li').first().textContent(), /agnets/);
  await page.getByRole('button', { name: 'Remove team.agnets = 6' }).click();
  await page.fill('#setting-a', 'team.agents=6');
  await change(page, () => page.press('#setting-a', 'Enter'));
  assert.match(await text(page, 'team-a-title'), /6 agents/);

  const trace = new URL('../../traces/self-claim.steps.jsonl', import.meta.url).pathname;
  await change(page, () => page.setInputFiles('#recording-b', trace));
  assert.match(await text(page, 'team-b-title'), /A recorded team/);
  await page.click('#race-end');
  for (const team of ['a', 'b']) assert.match((await counts(page, team))[0], / of 20$/);
  assert.notEqual((await counts(page, 'b'))[2], '0 %');
  assert.deepEqual(faults, []);
});

test('a tie is no exception if most runs are ties', async () => {
  const { page } = await show(`${RACE}&a=architecture=preassigned&b=architecture=work_stealing`);
  await explained(page);
  assert.match(await text(page, 'race-sentence'), /^A tie/);
  assert.match(await text(page, 'race-run'), /a typical one/);
  assert.match(await text(page, 'luck'), /^No\. Of 60 runs, \d+ were ties\./);
});

test('the typical run is never an exception', async () => {
  // Here the run that is nearest to the medians has a winner, although most runs are ties.
  const { page } = await show(`${RACE}&a=architecture=preassigned&b=architecture=work_stealing&run-agents=3`);
  await explained(page);
  assert.match(await text(page, 'race-run'), /a typical one/);
  assert.match(await text(page, 'luck'), /^No\. Of 60 runs/);

  await show(`${RACE}&a=architecture=preassigned&b=architecture=work_stealing&run-agents=3&run=13`);
  await explained(page);
  assert.doesNotMatch(await text(page, 'race-run'), /typical/);
  assert.match(await text(page, 'luck'), /^Yes: this run is an exception/);
});

test('a tie gets no reason, and no gap is "1.0 times"', async () => {
  const { page } = await show(`${RACE}&a=architecture=preassigned&b=architecture=work_stealing`);
  await explained(page);
  assert(await page.locator('#why').isHidden());

  await visit(page, `${RACE}&scenario=stragglers&a=latency.task=20s&b=latency.task=20.6s`);
  await explained(page);
  assert.match(await page.locator('#race').textContent(), /B takes 1\.03 times as long/);
  assert.doesNotMatch(await page.locator('#race').textContent(), /1\.0( times|x)/);
});

test('a lesson races the run that its text describes, and a phone shows that race after the guess', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=stragglers`, { viewport: { width: 390, height: 844 }, isMobile: true });
  await page.click('#guess-c');
  await page.locator('#race-fix').waitFor();
  await screenshot(page, 'lesson-race-phone');
  const [reply, team] = await Promise.all(['#reply', '#team-b'].map((selector) => page.locator(selector).boundingBox()));
  assert(reply.y >= -1 && team.y + team.height <= page.viewportSize().height, `${reply.y} to ${team.y + team.height}`);

  await page.click('#race-end');
  const [, time] = /In this run, 8 agents take (\w+ \w+)\./.exec(await text(page, 'explanation'));
  assert.match(await text(page, 'race-sentence'), new RegExp(`^A wins this run: .* against ${time}\\.`));
  assert.deepEqual(faults, []);
  await page.close();
});

test('Reset returns to the race that was chosen', async () => {
  const { page } = await show(RACE);
  await change(page, () => page.getByRole('link', { name: 'Shared files' }).click());
  const digest = await text(page, 'digest');
  await change(page, () => page.fill('#race-agents', '2'));
  await change(page, () => page.click('#race-reset'));
  assert.equal(await text(page, 'digest'), digest);
});

test('the error of a setting outlasts its menu, and the old verdict is gone', async () => {
  const { page } = await show(RACE);
  await page.click('#change-b summary');
  await page.fill('#setting-b', 'team.agnets=6');
  await page.press('#setting-b', 'Enter');
  await page.locator('#change-b #errors li').first().waitFor();
  await page.keyboard.press('Escape');
  await page.locator('#error-slot #errors li', { hasText: 'agnets' }).first().waitFor();

  await page.click('#race-end');
  assert(await page.locator('#race-note').isHidden());
});

test('four lessons open on a race, and their other links keep their views', async () => {
  const { page, faults } = await show(RACE);
  await page.click('#lessons-open');
  await page.getByRole('link', { name: /^Stragglers and/ }).click();
  await page.locator('#guess-none').waitFor();
  assert(await page.locator('#race').isHidden(), 'the race would give away the answer');

  const pauses = { claims: /agents picked/, stragglers: /had to wait for/, 'lost-updates': /erased/, scheduling: /tasks wait for/ };
  for (const [lesson, sentence] of Object.entries(pauses)) {
    await change(page, () => page.goto(`${server.address}#lesson=${lesson}&guess=a`));
    assert.match(await text(page, 'race-sentence'), sentence);
    await screenshot(page, `race-${lesson}`);
  }
  await page.click('#race-end');
  assert.match(await text(page, 'race-sentence'), /^A wins this run on mean response time/);

  await page.goto(`${server.address}#view=watch&lesson=stragglers&version=1&guess=c`);
  await page.locator('#stage').waitFor();
  await page.click('#version-race');
  await page.locator('#team-a canvas').waitFor();
  assert.deepEqual(faults, []);
});

test('Watch hatches waste, and judges a stream by its response time', async () => {
  const { page } = await show('#view=watch&scenario=conflicts');
  assert.equal(await page.locator('#lanes .hatched path').count(), 1);

  await change(page, () => page.goto(`${server.address}#view=watch&scenario=load-balancing`));
  assert.match(await text(page, 'advice'), /the mean response time is/);
  assert.equal(await page.locator('#lanes .hatched path').count(), 0);
});

test('an edit of the file replaces a moved slider, and its errors stand beside it', async () => {
  const { page } = await show('#view=race&parallel=0.5&run-agents=3');
  await page.click('#text-part summary');
  const original = await page.inputValue('#text');

  await page.fill('#text', original.replace('parallel_fraction: 0.9,', 'parallel_fraction: 7,'));
  assert.match(await page.locator('#text-errors li').first().textContent(), /parallel_fraction/);
  await change(page, () => page.fill('#text', original.replace('parallel_fraction: 0.9,', 'parallel_fraction: 0.2,')));
  assert.equal(await text(page, 'race-parallel-value'), '20 %');
  assert.equal(await text(page, 'race-agents-value'), '3', 'the other slider stays');
});

for (const [name, options] of Object.entries({
  light: { colorScheme: 'light' },
  dark: { colorScheme: 'dark' },
  phone: { colorScheme: 'light', viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true },
})) {
  test(`the race is accessible and has both teams on the first screen: ${name}`, async () => {
    const { page, faults } = await open(browser, server.address + RACE, options);
    await page.locator('#race-fix').waitFor();
    await screenshot(page, `race-pause-${name}`);
    const { y, height } = await page.locator('#team-b').boundingBox();
    assert(y + height <= page.viewportSize().height, `team B ends at ${y + height}`);

    await assertAccessible(page);
    assert.deepEqual(faults, []);
    await page.close();
  });
}
