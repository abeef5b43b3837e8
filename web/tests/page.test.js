// The page as its readers use it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';

import { binary, closePages, dist, finished, launch, open, repeat, run, screenshot, serve, text, visit } from './browser.js';

let server;
let browser;

before(async () => {
  [server, browser] = await Promise.all([serve(), launch()]);
});

afterEach(() => closePages(browser));

after(async () => {
  await browser?.close();
  server?.close();
});

const sweep = '#scenario=hello';
/** The link of the tab Sweep in 0.12.0. */
const RELEASED_SWEEP = '#view=sweep&scenario=job&compare=self_claim&spread=0&largest=auto';

/** Moves a slider with the keyboard, and waits for the new curve. */
async function press(page, control, key, times = 1) {
  const before = await text(page, 'digest');
  const slider = page.locator(`#control-${control}`);
  for (let time = 0; time < times; time++) await slider.press(key);
  await page.waitForFunction((old) => document.getElementById('digest').textContent !== old, before);
  await finished(page);
}

test('journey: a slider moves the curve, and the link holds the state', async () => {
  const { page, faults } = await open(browser, server.address + sweep);
  assert.match(await text(page, 'question'), /how many agents/);
  assert.match(await text(page, 'advice'), /^use .* agents/i);
  assert.match(await text(page, 'count'), /^100 of 100 runs/);
  const shape = () => page.locator('#chart .line').evaluateAll((lines) => lines.map((line) => line.getAttribute('d')).join());
  const before = await shape();
  await press(page, 'errors', 'ArrowRight', 5);
  assert.notEqual(await shape(), before);
  await page.waitForURL(/errors=0\.15/);
  const again = await open(browser, page.url());
  assert.equal(await text(again.page, 'digest'), await text(page, 'digest'));
  assert.equal(await again.page.locator('#control-errors').inputValue(), '0.15');
  assert.deepEqual([...faults, ...again.faults], []);
});

test('three sliders reshape a speedup stack', async () => {
  const { page, faults } = await open(browser, server.address + RELEASED_SWEEP);
  assert.match(await text(page, 'laws'), /180 agents reach .* of the law's.* without conflicts/s);
  const bands = () => page.locator('#chart path.loss').evaluateAll((all) => all.map((band) => band.getAttribute('d')).join());
  for (const control of ['conflicts', 'errors', 'limit']) {
    const before = await bands();
    await press(page, control, 'ArrowLeft');
    assert.notEqual(await bands(), before, control);
  }
  assert.deepEqual(faults, []);
});

test('the link of Sweep in 0.12.0 still advises as the flags of `brooks sweep` do', async () => {
  const { page, faults } = await open(browser, server.address + RELEASED_SWEEP);
  for (const [control, value] of Object.entries({ tasks: '40', parallel: '0.9', latency: '45', errors: '0.05', conflicts: '0.03' })) {
    await page.locator(`#control-${control}`).fill(value);
  }
  await page.waitForFunction(() => document.getElementById('command').textContent.includes('conflict_probability=0.03'));
  await finished(page);

  const flags = '--tasks 40 --serial 10% --latency 45s --error-rate 0.05 --conflict-probability 0.03';
  const [advice] = execFileSync(binary, ['sweep', ...flags.split(' ')], { encoding: 'utf8' }).match(/^Use \d+ agents: \d+m \d+s/);
  assert((await text(page, 'advice')).startsWith(advice), `${await text(page, 'advice')} is not ${advice}`);
  assert.equal(await page.locator('#control-limit').getAttribute('aria-valuetext'), 'none');
  assert.deepEqual(faults, []);
});

test('the rate limit of a scenario can be switched off', async () => {
  const { page, faults } = await open(browser, `${server.address}#scenario=lessons/peak`);
  await press(page, 'limit', 'End');
  assert.match(await text(page, 'command'), /--set rate_limits=none /);
  assert.equal(await page.locator('#control-limit').getAttribute('aria-valuetext'), 'none');
  assert.deepEqual(faults, []);
});

test('the paper has the findings and the points of the CLI', async () => {
  const { page, faults } = await open(browser, `${server.address}#scenario=paper&runs=10`);
  const printed = (await repeat(page, { format: 'table' })).replaceAll(/\s+/g, ' ');
  assert.match(await text(page, 'advice'), /1,413 recorded runs/);
  assert(printed.includes(await text(page, 'advice')), printed);
  const { rows, team_gaps: gaps } = await repeat(page);
  assert.deepEqual(await page.locator('#points tbody td:last-child').allTextContents(), rows.map(({ digest }) => digest));
  await page.click('#pictures-part summary');
  await page.locator('#pictures figure').first().waitFor();

  const [alone, team] = ['alone', 'team'].map((size) => {
    const factors = gaps.map((gap) => gap[size].recorded);
    return `${Math.min(...factors).toFixed(1)} to ${Math.max(...factors).toFixed(1)} times`;
  });
  await visit(page, '#view=race&step=5');
  assert.match(await text(page, 'race-effect'), new RegExp(`${alone} .* one agent, and ${team} with four`));
  assert.deepEqual(faults, []);
});

test('the copied command gives the same digests natively', async () => {
  const address = `${server.address}#scenario=conflicts&runs=30&latency=45&crashes=0.05&largest=9&compare=debate&compare=self_claim&seed=7`;
  const { page, faults } = await open(browser, address);
  const { rows } = await repeat(page);
  const shown = await page.locator('#points tbody td:last-child').allTextContents();
  assert.deepEqual(shown, rows.map(({ digest }) => digest));
  assert(shown.length > 10);
  assert.deepEqual(faults, []);
});

test('journey: a link of 0.12.0 opens the rows that it had', async () => {
  const { link, digests } = JSON.parse(readFileSync(new URL('../../tests/releases/0.12.0/playground.json', import.meta.url)));
  const { page, faults } = await open(browser, server.address + link);
  assert.deepEqual(await page.locator('#points tbody td:last-child').allTextContents(), digests);
  assert.deepEqual(faults, []);
});

test('journey: the links of 0.13.0 and 0.14.0 open the rows that they had', async () => {
  const tables = ['0.13.0', '0.14.0'].flatMap((release) => [[`${release}/playground`, '#points'], [`${release}/form`, '#screen-points']]);
  for (const [name, table] of tables) {
    const { link, digests } = JSON.parse(readFileSync(new URL(`../../tests/releases/${name}.json`, import.meta.url)));
    const { page, faults } = await open(browser, server.address + link);
    const shown = await page.locator(`${table} tbody td:last-child`).allTextContents();
    assert(digests.length > 0 && digests.every((digest) => shown.includes(digest)), name);
    assert.deepEqual(faults, []);
  }
});

test('the advice is that of a plain `brooks sweep`', async () => {
  for (const name of ['hello', 'conflicts']) {
    const { page } = await open(browser, `${server.address}#scenario=${name}`);
    const printed = (await repeat(page, { format: 'table' })).replaceAll(/\s+/g, ' ');
    assert.match(await text(page, 'advice'), /^Use /);
    assert(printed.includes(`${await text(page, 'advice')} ${await text(page, 'reason')}`), printed);
    assert.equal(await page.locator('#pictures svg').count(), 0);
    await page.click('#pictures-part summary');
    await page.locator('#pictures figure').first().waitFor();
  }
});

test('an adaptive sweep says why its answer can differ from the terminal', async () => {
  const { page } = await open(browser, `${server.address}#scenario=teams`);
  assert.match(await text(page, 'advice'), /Amdahl.*Gustafson/);
  assert.match(await text(page, 'reason'), /^Use /);
  assert.match(await text(page, 'warnings'), /brooks sweep adds runs/);
});

test('the link of a lesson opens its view and settings', async () => {
  const { page, faults } = await open(browser, `${server.address}#lesson=cap&guess=c`);
  assert.match(await text(page, 'command'), /^brooks run lessons\/cap .*network.board=quorum/);
  assert(await page.locator('#stage').isVisible());
  await page.selectOption('#preset', '#lesson=amdahl');
  await page.click('#guess-none');
  await page.locator('#chart svg').waitFor();
  await page.goBack();
  await page.locator('#stage').waitFor();
  await page.goto(`${server.address}#lesson=nowhere`);
  assert.match(await page.locator('#errors li').textContent(), /no lesson "nowhere"/);
  assert.deepEqual(faults, []);
});

test('a mistake in the file has its line, and the last curve stays', async () => {
  const { page, faults } = await open(browser, `${server.address}${sweep}&tasks=12`);
  await page.click('#text-part summary');
  const file = page.locator('#text');
  const original = await file.inputValue();
  await file.fill(original.replace('replications: 100', 'replicatoins: 100'));
  const mistake = page.locator('#text-part #errors button');
  assert.match(await mistake.textContent(), /^scenario\.yaml:\d+: .*replications/);
  await mistake.click();
  assert.match(await page.evaluate(() => getSelection().toString()), /^replicatoins/);
  await file.fill(original.replace('tasks: 24', 'tasks: 48'));
  await page.waitForFunction(() => document.querySelector('#control-tasks').value === '48');
  assert.equal(await text(page, 'errors'), '');
  const [download] = await Promise.all([page.waitForEvent('download'), page.click('#save')]);
  assert.equal(readFileSync(await download.path(), 'utf8'), await file.inputValue());
  assert.deepEqual(faults, []);
});

test('a saved scenario has the sliders, the settings and the faults of the page', async (context) => {
  const cwd = mkdtempSync(join(tmpdir(), 'brooks-saved-'));
  context.after(() => rmSync(cwd, { recursive: true }));
  const save = async () => {
    const [download] = await Promise.all([page.waitForEvent('download'), page.click('#save')]);
    await download.saveAs(join(cwd, 'scenario.yaml'));
  };

  const { page, faults } = await open(browser, `${server.address}#scenario=hello&tasks=12&errors=0.2&largest=3&compare=debate&seed=7&runs=5`);
  await save();
  assert.equal(run('brooks sweep scenario.yaml', { cwd, format: 'csv' }), await repeat(page, { format: 'csv' }));

  await visit(page, '#view=watch&scenario=hello&tasks=12&run-agents=3&run-architecture=preassigned&crash=1_20_60');
  await save();
  assert.equal(run('brooks run scenario.yaml', { cwd }).digest, await text(page, 'digest'));
  assert.deepEqual(faults, []);
});

test('a long answer can be stopped', async () => {
  const { page, faults } = await open(browser, `${server.address}#scenario=amdahl&runs=5`);
  await page.evaluate(() => (location.hash = '#scenario=retry-storm&runs=100000&largest=64'));
  await page.locator('#stop').click({ timeout: 30_000 });
  await page.selectOption('#preset', 'hello');
  await page.waitForFunction(() => document.getElementById('question').textContent.includes('ordinary job'));
  await finished(page);
  assert.deepEqual(faults, []);
});

test('journey: one file opens from disk', async () => {
  const [served, opened] = await Promise.all([open(browser, server.address + sweep), open(browser, `file://${dist}/brooks.html${sweep}`)]);
  assert.equal(await text(opened.page, 'digest'), await text(served.page, 'digest'));
  assert.deepEqual(opened.faults, []);
});

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

for (const [name, options] of Object.entries({
  light: { colorScheme: 'light' },
  dark: { colorScheme: 'dark' },
  phone: { colorScheme: 'light', viewport: { width: 375, height: 740 }, isMobile: true, hasTouch: true },
})) {
  for (const [view, picture, link] of [['job', '#screen-chart', '#view=job'], ['forecast', '#teams', '#view=forecast'], ['watch', '#stage', '#view=watch&crash=2_60&cut=0-4_70&t=80'], ['sweep', '#chart', sweep]]) {
    // On a phone, the job's first screen has its fields and its headline.
    const isPictureFirst = view !== 'job' || name !== 'phone';
    test(`${view} is accessible${isPictureFirst ? ' and has its picture on the first screen' : ''}: ${name}`, async () => {
      const { page, faults } = await open(browser, server.address + link, options);
      const { y, height } = await page.locator(`${picture} svg`).first().boundingBox();
      await screenshot(page, `playground-${view}-${name}`);
      assert(height > 200 && (!isPictureFirst || y + height <= page.viewportSize().height), `the picture spans ${y} to ${y + height}`);
      await page.evaluate(() => document.querySelectorAll('details').forEach((part) => (part.open = true)));
      await page.evaluate(axe);
      await finished(page);
      const { violations } = await page.evaluate(() => globalThis.axe.run(document, { resultTypes: ['violations'] }));
      const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 120)).join('; ')}`);
      assert.deepEqual(found, []);
      const width = await page.evaluate(() => document.documentElement.scrollWidth);
      assert(width <= page.viewportSize().width, `the page is ${width} pixels wide`);
      assert.deepEqual(faults, []);
      await page.close();
    });
  }
}
