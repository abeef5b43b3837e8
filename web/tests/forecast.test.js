// The Forecast view in Chromium, against the native binary.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';

import { assertInView, assertScreen, binary, closePages, finished, launch, open, repeat, screenshot, serve, text } from './browser.js';

const PLAN = `- [ ] schema: Design the <img src=x> tables (10 min)
- [ ] api: Serve them (after: schema; 40 min)
- [ ] ui: Show them (after: schema; 40 min)
- [ ] docs: Describe them (after: schema)
`;
const cwd = mkdtempSync(join(tmpdir(), 'brooks-forecast-'));
let server;
let browser;

before(async () => {
  writeFileSync(join(cwd, 'my plan.md'), PLAN);
  writeFileSync(join(cwd, 'cycle.csv'), 'id,depends_on\na,b\nb,a\n');
  cpSync(new URL('../../docs/annex/session', import.meta.url), join(cwd, 'session'), { recursive: true });
  cpSync(new URL('../../traces/research.steps.jsonl', import.meta.url), join(cwd, 'research.steps.jsonl'));
  [server, browser] = await Promise.all([serve(), launch()]);
});

afterEach(() => closePages(browser));

after(async () => {
  await browser?.close();
  server?.close();
  rmSync(cwd, { recursive: true });
});

async function received(page, name) {
  await page.locator('#files').getByText(name).waitFor();
  await finished(page);
}

/** Drags files or folders from the disk onto the page. */
async function drop(page, ...names) {
  const devtools = await page.context().newCDPSession(page);
  const data = { items: [], files: names.map((name) => join(cwd, name)), dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await devtools.send('Input.dispatchDragEvent', { type, x: 300, y: 100, data });
  await received(page, names[0]);
}

async function typeText(page, typed) {
  await page.click('#paste');
  await page.fill('#plan', typed);
  await finished(page);
}

async function use(page, name) {
  await page.getByRole('button', { name: `Use ${name}` }).click();
  await finished(page);
}

async function setOption(page, name, value) {
  await page.fill(`[name=${name}]`, value);
  await page.keyboard.press('Enter');
  await finished(page);
}

async function assertSameAsCli(page) {
  assert.equal(await text(page, 'errors'), '');
  const { verdict, findings, assumptions, teams } = await repeat(page, { cwd });
  assert.equal(`${await text(page, 'advice')} ${await text(page, 'reason')}`, verdict.join(' '));
  assert.deepEqual(await page.locator('#notes li').allTextContents(), findings);
  assert.deepEqual(await page.locator('#assumptions li').allTextContents(), assumptions);
  assert.equal(await page.locator('#teams .team').count(), teams.length);
}

async function assertSameAsSweep(page) {
  await assertScreen(page, await repeat(page, { cwd, format: 'table' }));
}

test('journey: a dropped plan gets the forecast of the CLI, and stays in the browser', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  page.on('request', (request) => request.url().startsWith('blob:') || faults.push(request.url()));
  await drop(page, 'my plan.md');
  assert.equal(await text(page, 'command'), "brooks forecast 'my plan.md'");
  await assertSameAsCli(page);
  assert.match(await page.locator('#graph svg').textContent(), /Describe them/);
  await setOption(page, 'deadline', 'soon');
  assert.match(await page.locator('.control:has([name=deadline]) #errors').textContent(), /soon/);
  await setOption(page, 'deadline', '20h');
  assert.match(await text(page, 'advice'), /^Use 1 agent/);
  await assertSameAsCli(page);
  await page.waitForURL(/#view=forecast&deadline=20h$/);
  await page.click('#watch-team');
  await page.locator('#stage .agent').waitFor();
  assert.equal(await page.locator('#stage .task').count(), 4);
  assert.deepEqual(faults, []);
});

test('a dropped log is simulated with other teams, and calibrates a later plan only on request', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'session');
  assert.equal(await text(page, 'command'), 'brooks sweep session');
  await assertSameAsSweep(page);
  assert(await page.locator('#graph svg').isVisible());
  await drop(page, 'my plan.md');
  assert.equal(await text(page, 'command'), "brooks forecast 'my plan.md'");
  assert.match(await text(page, 'warnings'), /^Left out, as this answer does not need them: session/);
  await assertSameAsCli(page);

  await use(page, 'session');
  assert.match(await text(page, 'command'), /--sessions session$/);
  assert.match(await text(page, 'warnings'), /^The agent's speed and cost come from session\./);
  await assertSameAsCli(page);
  assert.deepEqual(faults, []);
});

test('a copied table has no sign in its figures', async () => {
  const { page } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'my plan.md');
  const table = page.locator('table:has(.advised)').first();
  const copied = await table.evaluate((element) => {
    getSelection().selectAllChildren(element);
    return getSelection().toString();
  });
  assert.match(await table.textContent(), /\*/);
  assert.match(copied, /\d/);
  assert.doesNotMatch(copied, /\*/);
});

test('a dropped folder opens in the page that is read from disk', async () => {
  const { page, faults } = await open(browser, new URL('../dist/brooks.html#view=forecast', import.meta.url).href);
  await drop(page, 'session');
  await assertSameAsSweep(page);
  assert.deepEqual(faults, []);
});

test('review and a quota change the forecast as in the CLI', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'my plan.md');
  await setOption(page, 'review', '30m');
  await setOption(page, 'quota', '5h=10usd');
  assert.match(await text(page, 'command'), /--quota \S*5h=10usd\S* --review 30m$/);
  await assertSameAsCli(page);
  assert.deepEqual(faults, []);
});

test('the trace of a workflow gets the advice of the CLI', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'research.steps.jsonl');
  const advice = await text(page, 'advice');
  assert.match(advice, /^Use a concurrency of/);
  await assertSameAsSweep(page);
  assert.match((await page.locator('#screen svg').allTextContents()).join(), /8 side by side/);
  assert.deepEqual(faults, []);
});

test('journey: a dropped pool leads with its times and its table', async () => {
  cpSync(new URL('../../tests/releases/0.12.0/workers.csv', import.meta.url), join(cwd, 'workers.csv'));
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'workers.csv');
  assert.equal(await text(page, 'command'), 'brooks sweep workers.csv');
  await assertSameAsSweep(page);
  assert(await page.locator('#teams svg').isHidden());
  assert((await page.locator('#screen table').first().boundingBox()).y < page.viewportSize().height);
  assert.deepEqual(faults, []);
});

test('a dropped log fills the form with a job like it', async () => {
  cpSync(new URL('../../tests/releases/0.12.0/workers.csv', import.meta.url), join(cwd, 'workers.csv'));
  cpSync(new URL('../../traces/merges.csv', import.meta.url), join(cwd, 'merges.csv'));
  for (const [name, tasks, learned] of [['workers.csv', '60', 'spread'], ['merges.csv', '80', 'conflict-probability']]) {
    const { page, faults } = await open(browser, `${server.address}#view=forecast`);
    await drop(page, name);
    assert.doesNotMatch(await page.locator('#screen').textContent(), /--tasks|-n \d/);
    await page.click('#similar-job');
    await page.locator('#job-tasks').waitFor();
    await finished(page);
    assert.equal(await page.inputValue('#job-tasks'), tasks);
    assert.notEqual(await page.inputValue(`#job-${learned}`), '');
    assert.equal(await text(page, 'errors'), '');
    assert.deepEqual(faults, []);
  }
});

test('the file of `brooks new` can be dropped on the first page, and its assumptions can be tried', async () => {
  execFileSync(binary, ['new', 'job.yaml', '--tasks', '12', '--latency', '30s', '--error-rate', '0.1'], { cwd, stdio: 'ignore' });
  const { page, faults } = await open(browser, server.address);
  await drop(page, 'job.yaml');
  assert.equal(await text(page, 'command'), 'brooks sweep job.yaml');
  await assertSameAsSweep(page);

  await page.locator('#reason').getByRole('button', { name: 'Spread of times: 50%' }).click();
  await finished(page);
  assert.match(await text(page, 'command'), /^brooks sweep job.yaml --set '?latency.cv=50%'?$/);
  await assertSameAsSweep(page);
  assert.deepEqual(faults, []);
});

test('a scenario asks for the profile that it names, and uses it once that is dropped', async () => {
  writeFileSync(join(cwd, 'slow.yaml'), 'latency: { task: 5m }\n');
  writeFileSync(join(cwd, 'uses.yaml'), 'workload: { amdahl: { tasks: 4, parallel_fraction: 1 } }\nteam: { profile: slow.yaml }\nsweep: { agents: [1, 4] }\n');
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'uses.yaml');
  assert.match(await text(page, 'errors'), /slow\.yaml.*drop this file/);
  await drop(page, 'slow.yaml');
  assert.match(await text(page, 'advice'), /^Use 4 agents: 5m 00s/);
  await assertSameAsSweep(page);
  assert.deepEqual(faults, []);
});

test('a dropped trace whose clocks differ gets the warning of the CLI', async () => {
  const at = (second) => `2026-03-02T09:00:0${second}.000Z`;
  const spans = [
    { id: 'a', traceId: 't', type: 'SPAN', name: 'digest', startTime: at(5), endTime: at(9) },
    { id: 'b', traceId: 't', parentObservationId: 'a', type: 'GENERATION', name: 'writer', model: 'gpt-4.1', startTime: at(3), endTime: at(8), usageDetails: { input: 800, output: 120 } },
  ];
  writeFileSync(join(cwd, 'skewed.json'), JSON.stringify(spans));
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'skewed.json');
  assert.match(await page.locator('#warnings').textContent(), /a span starts 2\.0 s before its parent; if clocks differ/);
  assert.deepEqual(faults, []);
});

test('a pilot gets the advice of the CLI', async () => {
  const answers = Array.from({ length: 500 }, (_, index) => `${Math.floor(index / 5)},${Number(index % 5 !== Math.floor(index / 5) % 5)}`);
  writeFileSync(join(cwd, 'answers.csv'), ['task,right', ...answers, ''].join('\n'));
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'answers.csv');
  const advice = await text(page, 'advice');
  assert.match(advice, /^Use \d+ votes/);
  assert((await repeat(page, { cwd, format: 'table' })).replaceAll(/\s+/g, ' ').includes(advice));
  await assertSameAsSweep(page);
  assert.deepEqual(faults, []);
});

test('a broken plan shows its error, and pasted text replaces it', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`, { permissions: ['clipboard-write'] });
  await drop(page, 'cycle.csv');
  assert.match(await text(page, 'errors'), /^cycle\.csv:\d/);
  assert(await page.locator('#teams').isHidden());
  for (const [name, plan] of [['pasted.txt', 'id,depends_on\na,\nb,a\nc,a\n'], ['pasted.json', '[{"id": "a"}, {"id": "b"}]'], ['pasted.txt', PLAN]]) {
    writeFileSync(join(cwd, name), plan);
    await page.evaluate((copied) => navigator.clipboard.writeText(copied), plan);
    await page.keyboard.press('ControlOrMeta+V');
    await received(page, name);
    await assertSameAsCli(page);
  }
  assert.deepEqual(faults, []);
});

test('a table of timings gets the laws of `brooks fit`, with or without a column of ids', async () => {
  const rows = [[1, 100], [2, 55], [4, 32.5], [8, 21.25], [16, 15.6]];
  writeFileSync(join(cwd, 'ids.csv'), ['id,agents,seconds', ...rows.map((row, id) => `run-${id},${row}`)].join('\n'));
  writeFileSync(join(cwd, 'times.csv'), ['agents,seconds', ...rows].join('\n'));
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  for (const name of ['ids.csv', 'times.csv']) {
    await drop(page, name);
    assert.equal(await text(page, 'command'), `brooks fit ${name}`);
    assert.match(await text(page, 'reason'), /Amdahl's law/);
    await assertSameAsSweep(page);
  }
  await screenshot(page, 'timings');

  await drop(page, 'my plan.md');
  await assertSameAsCli(page);
  assert.deepEqual(faults, []);
});

test('a picture gets one sentence, and does not spoil the next drop', async () => {
  cpSync(new URL('../../docs/lessons/playground/playground.png', import.meta.url), join(cwd, 'picture.png'));
  writeFileSync(join(cwd, 'broken.jsonl'), '{"recorder":1,"start":"soon"}\n');
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'picture.png');
  assert.deepEqual(await page.locator('#errors li').allTextContents(), ['picture.png:1: byte 0 is not UTF-8 text; save the file as UTF-8']);
  await drop(page, 'research.steps.jsonl');
  await assertSameAsSweep(page);

  await drop(page, 'broken.jsonl');
  assert.match(await text(page, 'errors'), /^broken\.jsonl/);
  await drop(page, 'my plan.md');
  await assertSameAsCli(page);
  assert.deepEqual(faults, []);
});

test('of two logs, the last one is swept, and the page says so', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  for (const name of ['run.jsonl', 'pool.csv']) {
    cpSync(new URL(`../../traces/${name}`, import.meta.url), join(cwd, name));
    await drop(page, name);
  }
  assert.equal(await text(page, 'question'), 'The answer for pool.csv');
  assert.equal(await text(page, 'command'), 'brooks sweep pool.csv');
  assert.match(await text(page, 'warnings'), /Only pool\.csv is swept, without run\.jsonl/);
  await assertSameAsSweep(page);
  assert.doesNotMatch(await text(page, 'screen-notes'), /columns matched/);
  await screenshot(page, 'two-logs');
  assert.deepEqual(faults, []);
});

test('the link holds the options of a forecast, and removing a file keeps the focus nearby', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast&max-agents=2`);
  await page.check('[name=all]');
  await setOption(page, 'deadline', '20h');
  const command = await text(page, 'command');
  assert.match(command, /--all --deadline 20h --max-agents 2$/);

  await page.waitForURL(/deadline=20h/);
  await page.reload();
  await finished(page);
  assert.equal(await text(page, 'command'), command);
  assert.equal(await page.inputValue('[name=deadline]'), '20h');

  await drop(page, 'my plan.md');
  await page.getByRole('button', { name: 'Remove my plan.md' }).press('Enter');
  await finished(page);
  assert(await page.evaluate(() => document.activeElement.closest('#controls') !== null));
  assert.deepEqual(faults, []);
});

test('the editor keeps text that is not a plan, also while it is typed', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  const texts = [
    ['agents,seconds\n1,100\n2,55\n4,32\n', 'brooks fit pasted.txt'],
    ['workload: { amdahl: { tasks: 4, parallel_fraction: 1 } }\nsweep: { agents: [1, 2] }\n', 'brooks sweep pasted.yaml'],
  ];
  for (const [typed, command] of texts) {
    await typeText(page, typed);
    assert.equal(await text(page, 'command'), command);
    await page.keyboard.press('Enter');
    await finished(page);
    assert.equal(await page.inputValue('#plan'), `${typed}\n`);
    assert(await page.locator('#save-plan').isVisible());
  }
  assert.deepEqual(faults, []);
});

test('a typed plan outlasts dropped files, even one with its name', async () => {
  const typed = '- [ ] one: Mine (5 min)\n- [ ] two: Also mine (5 min)\n';
  writeFileSync(join(cwd, 'times.csv'), 'agents,seconds\n1,100\n2,55\n4,32\n');
  writeFileSync(join(cwd, 'pasted.txt'), PLAN);
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await typeText(page, typed);
  await drop(page, 'times.csv');
  assert.equal(await text(page, 'command'), 'brooks fit times.csv');
  assert.equal(await page.inputValue('#plan'), typed);

  await drop(page, 'my plan.md');
  assert.equal(await page.inputValue('#plan'), PLAN);
  await screenshot(page, 'kept-files');
  await use(page, 'pasted.txt');
  assert.equal(await page.inputValue('#plan'), typed);
  assert.equal(await text(page, 'command'), 'brooks forecast pasted.txt');

  await drop(page, 'pasted.txt');
  await use(page, 'pasted-2.txt');
  assert.equal(await page.inputValue('#plan'), typed);
  assert.deepEqual(faults, []);
});

test('a good file that is dropped with a refused one gets its answer, and stays', async () => {
  writeFileSync(join(cwd, 'broken.jsonl'), '{"recorder":1,"start":"soon"}\n');
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  await drop(page, 'my plan.md', 'broken.jsonl', 'cycle.csv');
  assert.equal(await text(page, 'command'), "brooks forecast 'my plan.md'");
  assert.match(await text(page, 'warnings'), /broken\.jsonl is left out: .*cycle\.csv is left out: cycle\.csv:\d/s);
  await drop(page, 'session');
  assert.equal(await text(page, 'command'), "brooks forecast 'my plan.md' --sessions session");

  await use(page, 'cycle.csv');
  assert.match(await text(page, 'errors'), /^cycle\.csv:\d/);
  assert.deepEqual(faults, []);
});

test('a deadline applies to a dropped recording, and other options are named as unused', async () => {
  cpSync(new URL('../../tests/releases/0.12.0/workers.csv', import.meta.url), join(cwd, 'workers.csv'));
  const { page, faults } = await open(browser, `${server.address}#view=forecast&deadline=2h&review=5m`);
  await drop(page, 'workers.csv');
  assert.equal(await text(page, 'command'), 'brooks sweep workers.csv --deadline 2h');
  await assertSameAsSweep(page);
  assert.match(await text(page, 'warnings'), /These options do not apply to workers\.csv: review$/);
  assert.deepEqual(await page.locator('#options [name]:visible').evaluateAll((all) => all.map(({ name }) => name)), ['deadline', 'budget']);
  await screenshot(page, 'recording-deadline');

  await setOption(page, 'deadline', 'soon');
  assert.match(await page.locator('.control:has([name=deadline]) #errors').textContent(), /soon/);
  assert.deepEqual(faults, []);
});

test('timings at two sizes, and tokens by size, get the answer of `brooks fit`', async () => {
  writeFileSync(join(cwd, 'two.csv'), 'agents,seconds\n1,100\n4,40\n');
  writeFileSync(join(cwd, 'tokens.csv'), 'agents,tokens\n1,1000\n2,2900\n4,8100\n8,22500\n');
  const { page, faults } = await open(browser, `${server.address}#view=forecast`);
  for (const [name, answer] of [['two.csv', /^The speedup at 4 agents is 2\.50x/], ['tokens.csv', /grows as agents\^1\.\d/]]) {
    await drop(page, name);
    assert.match(await text(page, 'advice'), answer);
    assert.equal(await text(page, 'command'), `brooks fit ${name}`);
    await assertSameAsSweep(page);
    await screenshot(page, name);
  }
  assert.deepEqual(faults, []);
});

test('on a laptop, the advice stays in view while the last options are edited', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast`, { viewport: { width: 1280, height: 800 } });
  await setOption(page, 'rate-limit', '50');
  await page.check('[name=all]');
  await finished(page);
  await assertInView(page.locator('#advice'));
  await screenshot(page, 'forecast-laptop');

  // The editor leaves the table little room.
  await page.click('#paste');
  await setOption(page, 'deadline', '3h');
  await page.locator('#table').evaluate((table) => scrollBy(0, table.getBoundingClientRect().top));
  await assertInView(page.locator('#table td', { hasText: '*' }));
  await screenshot(page, 'forecast-table');
  assert.deepEqual(faults, []);
});

test('the chart shows the deadline and the budget, and charts are saved with their styles', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=forecast&deadline=90m&budget=$40`);
  assert.deepEqual(await page.locator('#teams .limit text').allTextContents(), ['deadline 1h 30m', 'budget $40.00']);
  await screenshot(page, 'forecast-limits');

  const save = async (id, format) => {
    const [download] = await Promise.all([page.waitForEvent('download'), page.locator(`#${id}`).getByRole('button', { name: `Save ${format}` }).click()]);
    return download.path();
  };
  for (const [id, words] of [['teams', /deadline.*worktrees/s], ['graph', /schema/]]) {
    const png = readFileSync(await save(id, 'PNG'));
    assert.equal(png.toString('latin1', 1, 4), 'PNG');

    // Alone in an empty page, the file must look as the chart does here.
    const looks = (chart) => [...chart.querySelectorAll('path, text, circle, rect')].map((part) => `${getComputedStyle(part).fill} ${getComputedStyle(part).stroke}`);
    const saved = readFileSync(await save(id, 'SVG'), 'utf8');
    assert.match(saved, words);
    const alone = await browser.newPage();
    await alone.setContent(saved);
    assert.deepEqual(await alone.locator('svg svg').first().evaluate(looks), await page.locator(`#${id} svg`).first().evaluate(looks));
    await screenshot(alone, `saved-${id}`);
  }
  assert.deepEqual(faults, []);
});
