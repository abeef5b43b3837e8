// The Job view in Chromium, against the native binary.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { assertInView, assertScreen, binary, finished, launch, open, repeat, screenshot, serve, text, visit } from './browser.js';

const README_JOB =
  '--tasks 60 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.05 --model claude-sonnet-5 --input-tokens 6000 --output-tokens 800';
const FLAGS = 'tasks serial latency spread error-rate conflict-probability model input-tokens output-tokens rate-limit deadline budget agents architecture profile reps'.split(' ');

const JOBS = {
  'only tasks and their time': { tasks: '25', latency: '2m' },
  'a limit on tokens': { tasks: '40', latency: '30s', model: 'gpt-5.2', 'input-tokens': '6k', 'output-tokens': '800', 'rate-limit': 'tokens=60000', reps: '20' },
  'all architectures': { tasks: '24', serial: '25%', latency: 'lognormal(median=30s, p95=90s)', architecture: 'all', reps: '20' },
  'two error rates': { tasks: '30', latency: '45s', 'error-rate': '0.1,0.2', 'conflict-probability': '0.02', reps: '20' },
  'an open job': { tasks: '300', latency: '5s' },
  'a spread and a deadline': { tasks: '40', latency: '30s', spread: '50%', deadline: '5m', reps: '20' },
  'a budget': { tasks: '20', latency: '1m', 'conflict-probability': '0.2', model: 'gpt-5.2', 'input-tokens': '10k', 'output-tokens': '1000', budget: '$1', reps: '20' },
  'a cap on calls': { tasks: '40', latency: '10s', 'rate-limit': 'concurrent=4' },
  'a profile and stated sizes': { tasks: '20', profile: 'quick', agents: '1,3,5', architecture: 'lead_dynamic', 'rate-limit': '50' },
};

let server;
let browser;
/** The tests share a page, which saves compiling the module again. */
let page;
let faults;

before(async () => {
  [server, browser] = await Promise.all([serve(), launch()]);
  ({ page, faults } = await open(browser, server.address));
});

after(async () => {
  await browser?.close();
  server?.close();
});

const sweep = (...words) => execFileSync(binary, ['sweep', ...words], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });

/** The footer quotes the command as it was spelled. */
const withoutFooter = (printed) => printed.replace(/^seed .*$/m, '');

/** Types into some fields, and waits for the answer. */
async function type(values) {
  for (const [name, value] of Object.entries(values)) {
    await page.fill(`#job-${name}`, value);
    await page.locator(`#job-${name}`).blur();
  }
  await finished(page);
}

test('journey: the page opens on the job of the README, with a field for each of its flags', async () => {
  assert.equal(await text(page, 'command'), `brooks sweep ${README_JOB}`);
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8').replaceAll(/ \\\n +/g, ' ');
  assert(readme.includes(`$ brooks sweep ${README_JOB}\n${await text(page, 'advice')}\n`));
  await assertScreen(page, sweep(...README_JOB.split(' ')));
  assert.match(await text(page, 'screen'), /Amdahl's law.*Gunther's law/);

  const listed = [...sweep('-h').matchAll(/^ +(?:-\w, )?--([a-z-]+) \S+(?: --([a-z-]+))?/gm)].flatMap((match) => match.slice(1).filter(Boolean));
  assert(listed.includes('output-tokens'));
  for (const flag of listed.filter((name) => name !== 'output' && name !== 'format')) assert.equal(await page.locator(`#job-${flag}`).count(), 1, flag);

  assert.doesNotMatch(await text(page, 'reason'), /--/);
  await page.locator('#reason').getByRole('button', { name: 'Rate limit' }).click();
  assert.equal(await page.evaluate(() => document.activeElement.id), 'job-rate-limit');
  assert.deepEqual(faults, []);
});

test('five typed jobs get the rows and the advice of the command line', async (t) => {
  await visit(page, '#view=job&tasks=1&reps=1');
  for (const [name, job] of Object.entries(JOBS)) {
    await t.test(name, async () => {
      await type(Object.fromEntries(FLAGS.map((flag) => [flag, job[flag] ?? ''])));
      const words = Object.entries(job).flatMap(([flag, value]) => [`--${flag}`, value]);
      const { rows, answer } = JSON.parse(sweep(...words, '--format', 'json'));
      const printed = sweep(...words);

      assert.equal(await text(page, 'advice'), answer.headline[0]);
      await assertScreen(page, printed);
      const digests = await page.locator('#screen-points tbody td:last-child').allTextContents();
      for (const { digest, agents } of rows) assert(digests.includes(digest), `${agents} agents`);
      assert.equal(withoutFooter(await repeat(page, { format: 'table' })), withoutFooter(printed));
    });
  }
  assert.deepEqual(faults, []);
});

test('journey: sliders and lists fill in their fields, and the link holds the job', async () => {
  await visit(page, '#view=job&tasks=10&latency=30s&input-tokens=1k&output-tokens=100');
  await page.locator('#job-tasks-slider').press('ArrowRight');
  await page.selectOption('#job-model-list', 'claude-haiku-4-5');
  await page.waitForURL(/tasks=20.*model=claude-haiku-4-5/);
  await finished(page);
  // 20 calls at $1 for a million input tokens and $5 for a million output tokens.
  assert.match(await text(page, 'advice'), /^Use 20 agents: 30\.0 s and \$0\.030,/);

  const command = await text(page, 'command');
  const link = new URL(page.url()).hash;
  await visit(page, '#view=job&tasks=1');
  await visit(page, link);
  assert.equal(await text(page, 'command'), command);
  assert.equal(await page.inputValue('#job-model'), 'claude-haiku-4-5');
  assert.deepEqual(faults, []);
});

test('journey: each bad value gets its error beside its field, and the last answer stays', async () => {
  await visit(page, '#view=job&tasks=10&latency=30s&reps=5');
  const advice = await text(page, 'advice');
  const bad = { tasks: 'many', serial: '<b>', latency: 'soon', 'error-rate': '7', model: 'gtp-5', 'rate-limit': 'lots=3', agents: 'few', architecture: 'anarchy' };
  await type(bad);
  for (const name of Object.keys(bad)) assert.match(await text(page, `job-${name}-error`), /expected|not|unknown/, name);
  assert.match(await text(page, 'job-serial-error'), /<b>/);
  assert.equal(await text(page, 'job-input-tokens-error'), '');
  assert.equal(await text(page, 'advice'), advice);

  await type({ ...Object.fromEntries(Object.keys(bad).map((name) => [name, ''])), tasks: '10', latency: '30s', set: 'crash_rat=0.1' });
  assert.match(await text(page, 'job-set-error'), /crash_rate/);
  await type({ set: 'error_rate=0.5', 'error-rate': '0' });
  assert.equal(await page.locator('#job-form [aria-invalid]').count(), 0);
  assert.match(await text(page, 'warnings'), /error_rate=0\.5/);
  await type({ set: 'prices.input=3', model: 'gpt-5.2' });
  assert.match(await text(page, 'warnings'), /prices\.input=3 has no effect/);
  assert.deepEqual(faults, []);
});

test('a button tries an assumption, and its chip takes it back', async () => {
  await visit(page, '#view=job&tasks=20&latency=30s&error-rate=0.1&reps=20');
  const advice = await text(page, 'advice');
  await page.locator('#assumed li', { hasText: 'never vary' }).getByRole('button').click();
  await finished(page);
  assert.notEqual(await text(page, 'advice'), advice);
  await assertScreen(page, sweep('--tasks', '20', '--latency', '30s', '--error-rate', '0.1', '-r', '20', '--set', 'latency.cv=0.5'));

  await page.click('#tried button');
  await finished(page);
  assert.equal(await text(page, 'advice'), advice);
  assert.deepEqual(faults, []);
});

test('a job of 10,000 tasks shows its progress, and the page takes input meanwhile', async () => {
  await visit(page, '#view=job&tasks=10&latency=30s&error-rate=0.1&agents=1,8&reps=5000');
  await page.fill('#job-tasks', '10000');
  await page.locator('#question', { hasText: 'first estimate' }).waitFor();
  await page.locator('#progress', { hasText: /Simulating: \d+ %/ }).waitFor();
  await page.click('#progress-stop');
  await finished(page);
  assert.match(await text(page, 'errors'), /^Stopped/);

  await type({ reps: '2' });
  assert.match(await text(page, 'screen'), /10,000 tasks/);
  assert(await page.locator('#progress').isHidden());
  assert.deepEqual(faults, []);
});

test('on a phone, the headline stays in view beside the fields, and nothing scrolls inside the page', async () => {
  await page.setViewportSize({ width: 390, height: 664 });
  await visit(page, '#view=job');
  await screenshot(page, 'job-phone');
  for (const name of ['tasks', 'rate-limit']) {
    await page.locator(`#job-${name}`).evaluate((field) => field.scrollIntoView({ block: 'center' }));
    const { y, height } = await page.locator('#job-echo').boundingBox();
    assert(y >= 0 && y + height <= 664, name);
  }
  assert.equal(await text(page, 'job-echo'), await text(page, 'advice'));

  const scrollers = await page.evaluate(() => {
    const scrolls = (part) => part.scrollHeight > part.clientHeight && /auto|scroll/.test(getComputedStyle(part).overflowY);
    return [...document.querySelectorAll('main *')].filter(scrolls).map((part) => part.id);
  });
  assert.deepEqual(scrollers, []);
  await visit(page, '#view=job&tasks=12&latency=30s&architecture=all&reps=5');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  assert.deepEqual(faults, []);
});

test('the table of all teams has the range of 8 in 10 runs', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=job&tasks=8&latency=20s&spread=50%25&agents=8`);
  const [row] = JSON.parse(sweep(...'--tasks 8 --latency 20s --spread 50% -n 8 --format json'.split(' '))).rows;
  const range = ['p10', 'p90'].map((part) => `${row[`makespan_s.${part}`].toFixed(1)} s`).join(' to ');
  assert((await page.locator('#screen-points td').allTextContents()).includes(range), range);
  assert.deepEqual(faults, []);
});

test('a button under Assumed passes the focus on to the next answer', async () => {
  const { page } = await open(browser, server.address);
  await page.locator('#assumed button').first().focus();
  await page.keyboard.press('Enter');
  await finished(page);
  assert.match(page.url(), /set=|spread=/);
  assert(await page.evaluate(() => document.activeElement.closest('#assumed') !== null));
});

test('the keyboard keeps its place after a suggestion is tried and taken back', async () => {
  await visit(page, '#view=job&tasks=20&latency=30s&error-rate=0.1&reps=5');
  await page.locator('#reason').getByRole('button', { name: 'detection=0' }).press('Enter');
  await finished(page);
  assert.equal(await page.evaluate(() => document.activeElement.id), 'reason');
  assert.match(await text(page, 'command'), / --set detection=0$/);

  await page.locator('#tried button').press('Enter');
  await finished(page);
  assert.equal(await page.evaluate(() => document.activeElement.id), 'answer');
});

test('the budgets that the form suggests are accepted', async () => {
  await visit(page, '#view=job&tasks=4&latency=30s&model=claude-sonnet-5&input-tokens=6000&output-tokens=800&reps=2');
  const [, dollars, tokens] = /^Such as (\S+)\. Without prices, (.+)\.$/.exec(await text(page, 'job-budget-hint'));
  for (const values of [{ budget: dollars }, { model: '', budget: tokens }]) {
    await type(values);
    assert.equal(await text(page, 'errors'), '');
    assert((await text(page, 'command')).includes(values.budget));
  }
  assert.doesNotMatch(await text(page, 'job-form'), /pick a row/);
});

test('Back returns to an edit that was made just before changing tabs', async () => {
  await visit(page, '#view=job&tasks=4&latency=30s&reps=2');
  // One script does both, so that no timer can fire in between.
  await page.locator('#job-tasks').evaluate((field) => {
    field.value = '7';
    field.dispatchEvent(new Event('change'));
    document.getElementById('tab-watch').click();
  });
  await page.locator('#job-form').waitFor({ state: 'hidden' });
  await page.goBack();
  await page.locator('#job-form').waitFor();
  assert.equal(await page.inputValue('#job-tasks'), '7');
});

test('after Stop, the bar on a phone does not show the answer to the previous job', async () => {
  await page.setViewportSize({ width: 390, height: 664 });
  await visit(page, '#view=job&tasks=8&latency=20s&spread=50%25&reps=2');
  assert.match(await text(page, 'job-echo'), /^Use /);
  await page.fill('#job-reps', '50000000');
  await page.click('#progress-stop');
  await finished(page);
  assert.match(await text(page, 'job-echo'), /^Stopped/);
  assert.deepEqual(faults, []);
});

test('on a laptop, the headline and the advised columns stay in view while the limits are edited', async () => {
  await page.setViewportSize({ width: 1280, height: 800 });
  const job = 'tasks=24&latency=30s&serial=10%25&model=claude-sonnet-5&input-tokens=6000&output-tokens=800&conflict-probability=0.05';
  await visit(page, `#view=job&${job}&architecture=lead_dynamic,self_claim&reps=4`);
  await page.evaluate(() => scrollTo(0, 0));
  await type({ deadline: '4m', budget: '$1' });
  await page.focus('#job-budget');
  await screenshot(page, 'job-laptop');
  for (const id of ['advice', 'job-deadline', 'job-budget']) await assertInView(page.locator(`#${id}`));

  // In a smaller window, the table has to scroll.
  for (const [width, deadline] of [[1280, '4m'], [1024, '5m']]) {
    await page.setViewportSize({ width, height: 800 });
    await type({ deadline });
    await assertInView(page.locator('#screen th', { hasText: 'self_claim' }).first());
    await assertInView(page.locator('#screen .advised td').first());
    await assertInView(page.locator('#screen .advised td').last());
  }
  assert(await page.locator('.wide-table').first().evaluate((box) => box.scrollLeft > 0));
  await screenshot(page, 'job-small-laptop');

  // The table of the laws has a column for each architecture.
  const laws = page.locator('#screen .wide-table', { hasText: "Gunther's law" });
  assert.equal(await laws.evaluate((box) => box.scrollWidth - box.clientWidth), 0);
  assert.deepEqual(faults, []);
});
