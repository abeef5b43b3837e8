// The explorer of a sweep's page, opened from disk. What it shows is compared with points.csv.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { binary, launch, screenshot, text } from './browser.js';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const QUICK = ['--reps', '4', '--set', 'diagnosis.runs=0'];
const GRID = ['hello', '-a', 'self_claim,lead_dynamic', '-n', '1,2,3,4,8', '--error-rate', '0,0.2', '--conflict-probability', '0,0.1,0.3'];
const MARKUP = `</script><img src=x onerror=alert(1)><!-- it's "$(touch pwned)" &amp;`;
let browser;
let folder;

const sweep = (...args) => execFileSync(binary, ['sweep', ...args], { cwd: folder, stdio: 'pipe' });
/** Runs a command of the page in a shell, and saves its results. */
const rerun = (command, output) =>
  execFileSync('sh', ['-c', `${command.replace(/^brooks/, '"$0"')} -o ${output}`, binary], { cwd: folder, stdio: 'pipe' });

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brooks-explorer-'));
  sweep(...GRID, ...QUICK, '-o', 'grid');
  browser = await launch();
});

after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Opens the page of a sweep for `check`, and fails on any error, dialog or request for something else. */
async function visit(name, options, check) {
  const { hash = '', ...settings } = options;
  const page = await browser.newPage({ viewport: { width: 1360, height: 900 }, ...settings });
  const address = pathToFileURL(join(folder, name, 'report.html')).href;
  const faults = [];
  page.on('console', (message) => faults.push(`console: ${message.text()}`));
  page.on('pageerror', (error) => faults.push(`error: ${error}`));
  page.on('dialog', (dialog) => faults.push(`dialog: ${dialog.message()}`));
  page.on('request', (request) => request.url().startsWith(address) || faults.push(request.url()));
  try {
    await page.goto(address + hash);
    await check(page);
    assert.deepEqual(faults, []);
  } finally {
    await page.close();
  }
}

/** Reads points.csv, whose cells must not need quotes. Architectures lose their parameters, as on the page. */
function points(name) {
  const table = readFileSync(join(folder, name, 'points.csv'), 'utf8').replaceAll(/ \(.*?\)/g, '');
  const [head, ...rows] = table.trim().split('\n').map((line) => line.split(','));
  return rows.map((row) => Object.fromEntries(head.map((key, column) => [key, row[column]])));
}

const where = (rows, values) => rows.filter((row) => Object.entries(values).every(([key, value]) => row[key] === value));

/** Reads a time such as `12m 05s`. */
function seconds(time) {
  const parts = [...time.matchAll(/([\d.]+) ?([hms])/g)];
  return parts.reduce((sum, [, count, unit]) => sum + count * { h: 3600, m: 60, s: 1 }[unit], 0);
}

/** Asserts that the table and the chart show the curve of points.csv that has these values. */
async function assertShows(page, values) {
  const expected = where(points('grid'), values);
  const [head, ...rows] = await page.locator('#curve-points tr').evaluateAll((all) => all.map((row) => [...row.cells].map((cell) => cell.textContent)));
  assert.equal(await text(page, 'curve-name'), values.architecture);
  assert.equal(rows.length, 5);
  assert.equal(expected.length, 5);

  for (const [step, point] of expected.entries()) {
    const cell = (title) => rows[step][head.indexOf(title)];
    const assertNear = (shown, key, rounding) => assert.ok(Math.abs(shown - point[key]) <= rounding + 1e-6, `${key}: ${shown}, not ${point[key]}`);
    assertNear(parseInt(cell('Agents')), 'agents', 0);
    assertNear(seconds(cell('Time')), 'time_s', 0.5);
    assertNear(Number(cell('Cost').slice(1)), 'cost', 0.005);
    assertNear(parseFloat(cell('Speedup')), 'speedup', 0.05);
    if (cell("Gunther's fit")) assertNear(parseFloat(cell("Gunther's fit")), 'gunther_fitted', 0.05);
    if (cell('Prediction')) assertNear(parseFloat(cell('Prediction')), 'gunther_predicted', 0.05);
  }

  // The marks stand as high above the axis as the speedups are large.
  const axis = Number((await page.locator('#plot path.base[d*=H]').getAttribute('d')).match(/ ([\d.]+)H/)[1]);
  const heights = await page.locator('#plot .chosen .dot').evaluateAll((dots) => dots.map((dot) => dot.transform.baseVal[0].matrix.f));
  const pixelsPerUnit = (axis - heights.at(-1)) / expected.at(-1).speedup;
  for (const [step, { speedup }] of expected.entries()) assert.ok(Math.abs(axis - heights[step] - speedup * pixelsPerUnit) < 1, `mark ${step}`);
}

const tile = (page, title) => page.locator(`.tile[aria-label^="${title}:"]`);
const pick = (page, group, option) => page.getByRole('radiogroup', { name: group }).getByRole('radio', { name: option, exact: true }).check();

test('two clicks reach any curve, and its command reruns the condition', () => visit('grid', {}, async (page) => {
  assert.equal(await page.locator('.tile').count(), 6);
  await tile(page, 'Error rate 20 % · conflict probability 30 %').click();
  await pick(page, 'Curve', 'lead_dynamic');
  const condition = { error_rate: '0.2', conflict_probability: '0.3' };
  await assertShows(page, { ...condition, architecture: 'lead_dynamic' });

  // The tile, the sentence and the answer of the rerun agree on the advice.
  const advice = await text(page, 'advice');
  const size = parseInt(await page.locator('.tile[aria-pressed=true]').textContent());
  assert.match(advice, new RegExp(`^Use ${size} agents?\\b`));
  assert.equal(rerun(await text(page, 'command'), 'again').toString().replaceAll('\n', ' ').slice(0, advice.length), advice);
  const times = (rows) => rows.map((row) => row.time_s);
  assert.deepEqual(times(points('again')), times(where(points('grid'), condition)));

  await pick(page, 'Error rate', '0 %');
  await assertShows(page, { error_rate: '0', conflict_probability: '0.3', architecture: 'lead_dynamic' });
}));

test('the keyboard moves between tiles, curves and sizes', () => visit('grid', {}, async (page) => {
  await page.locator('.tile[tabindex="0"]').focus();
  for (const key of ['ArrowUp', 'ArrowUp', 'ArrowLeft', 'ArrowLeft']) await page.keyboard.press(key);
  assert.equal(await text(page, 'where'), 'Error rate 0 % · conflict probability 0 %');
  for (const key of ['ArrowDown', 'ArrowDown', 'ArrowRight', 'ArrowRight']) await page.keyboard.press(key);
  assert.match(await page.locator('.tile:focus').getAttribute('aria-label'), /^Error rate 20 % · conflict probability 30 %/);

  // The controls of the curve and of the metric lie between the tiles and the chart.
  for (const key of ['Tab', 'Tab', 'Tab', 'ArrowUp', 'ArrowDown', ...Array(4).fill('ArrowRight')]) await page.keyboard.press(key);
  const curve = { error_rate: '0.2', conflict_probability: '0.3', architecture: 'lead_dynamic' };
  await assertShows(page, curve);
  const [largest] = where(points('grid'), { ...curve, agents: '8' });
  assert.match(await text(page, 'tip'), new RegExp(`^8 agents.*lead_dynamic${Number(largest.speedup).toFixed(1)}x`));
}));

test('the address keeps the selection, and an unknown value falls back', async () => {
  const hash = '#team.profile.error_rate=0&team.profile.conflict_probability=0.3&curve=lead_dynamic';
  await visit('grid', { hash }, async (page) => {
    await assertShows(page, { error_rate: '0', conflict_probability: '0.3', architecture: 'lead_dynamic' });

    await pick(page, 'Conflict probability', '0 %');
    await pick(page, 'Show', 'Cost');
    await page.reload();
    assert.equal(await text(page, 'where'), 'Error rate 0 % · conflict probability 0 %');
    assert.match(await text(page, 'plot'), /^Cost of a run/);

    await page.evaluate(() => (location.hash = 'team.profile.error_rate=0.2&team.profile.conflict_probability=7&curve=self_claim'));
    await page.getByText('Error rate 20 % · conflict probability 10 %').waitFor();
    await assertShows(page, { error_rate: '0.2', conflict_probability: '0.1', architecture: 'self_claim' });
  });
});

for (const [colorScheme, width] of [['light', 1360], ['dark', 390]]) {
  test(`the ${colorScheme} page fits ${width} pixels, and is accessible`, () => visit('grid', { colorScheme, viewport: { width, height: 900 } }, async (page) => {
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    const chart = await page.locator('#plot').boundingBox();
    assert.ok(chart.width > 300 && chart.x + chart.width <= width);
    const paper = await page.locator(width > 700 ? '#explorer' : '#main').evaluate((card) => getComputedStyle(card).backgroundColor);
    assert.equal(paper, colorScheme === 'dark' ? 'rgb(20, 24, 31)' : 'rgb(255, 255, 255)');

    await page.evaluate(axe);
    const { violations } = await page.evaluate(() => globalThis.axe.run(document, { resultTypes: ['violations'], preload: false }));
    const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
    assert.deepEqual(serious.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 200)}`), []);
    await screenshot(page, `explorer-${colorScheme}`);
  }));
}

test('without JavaScript, the page has the answer, the figure and the table', () => visit('grid', { javaScriptEnabled: false }, async (page) => {
  assert.match(await page.locator('header .v').innerText(), /agents/);
  assert.ok(await page.locator('.broad svg').first().isVisible());
  assert.ok(await page.locator('noscript table').first().isVisible());
  assert.ok(await page.locator('#explorer').isHidden());
}));

test('the static figure is folded until its heading is clicked', () => visit('grid', {}, async (page) => {
  const figure = page.locator('#figure .broad svg');
  assert.ok(await figure.isHidden());
  await page.click('#figure summary');
  assert.ok(await figure.isVisible());
}));

test('the tables of six architectures are not clipped on a laptop', async () => {
  const architectures = 'self_claim,preassigned,lead_dynamic,hierarchical,work_stealing,contract_net';
  sweep('hello', '-a', architectures, '-n', '1,2,3,4,8', ...QUICK, '-o', 'six');
  await visit('six', { viewport: { width: 1280, height: 800 } }, async (page) => {
    const laws = page.locator('details', { has: page.locator('summary', { hasText: /^The laws$/ }) });
    await laws.locator('summary').click();
    for (const [region, columns] of [[page.locator('header .wide'), 3], [laws.locator('.wide'), 7]]) {
      assert.equal(await region.locator('th[scope=col]').count(), columns);
      assert.equal(await region.evaluate((node) => node.scrollWidth - node.clientWidth), 0);
    }
  });
});

test('in print, the figure precedes the explorer', () => visit('grid', {}, async (page) => {
  await page.emulateMedia({ media: 'print' });
  const [answer, figure, chart] = await Promise.all(['header .v', '.broad svg', '#plot'].map((part) => page.locator(part).first().boundingBox()));
  assert.ok(answer.y < figure.y && figure.y < chart.y);
}));

test('markup in names stays text, on the page and in the command', async () => {
  const names = [`${MARKUP} 1`, `${MARKUP} 2`].map((name) => JSON.stringify(name));
  const profiles = `team.profile={name: ${names[0]}, latency: 10s},{name: ${names[1]}, latency: 20s}`;
  const origins = `team.profile.origin=${names.join(',')}`;
  sweep('hello', '-a', 'self_claim', '-n', '1,2', '--set', `name=${names[0]}`, '--axis', profiles, '--axis', origins, ...QUICK, '-o', 'markup');

  await visit('markup', {}, async (page) => {
    await page.locator('.tile').last().click();
    assert.equal(await page.locator('h1').textContent(), `${MARKUP} 1`);
    assert.equal(await text(page, 'where'), `Origin ${MARKUP} 2`);
    assert.ok((await text(page, 'curve-name')).includes(MARKUP));
    assert.equal(await page.locator('img').count(), 0);
    assert.equal(await page.locator('script').count(), 3);

    rerun(await text(page, 'command'), 'markup-again');
    const saved = readFileSync(join(folder, 'markup-again', 'points.csv'), 'utf8').trim().split('\n').slice(1);
    assert.equal(saved.length, 4);
    assert.ok(saved.every((row) => row.includes(`"${MARKUP.replaceAll('"', '""')} 2"`)), saved[0]);
  });
});

test('a condition of a flag with a list is rerun alone', async () => {
  for (const [flag, values] of [['--rate-limit', '6,60'], ['--input-tokens', '1k,2k']]) {
    sweep('--tasks', '16', flag, values, '-n', '1,4', ...QUICK, '-o', `list${flag}`);
    await visit(`list${flag}`, {}, async (page) => {
      await page.locator('.tile').first().click();
      rerun(await text(page, 'command'), `alone${flag}`);
      const figures = (rows) => rows.map(({ agents, time_s, input_tokens }) => [agents, time_s, input_tokens]);
      assert.deepEqual(figures(points(`alone${flag}`)), figures(points(`list${flag}`).filter(({ curve_id }) => curve_id === '0')));
    });
  }
});

test('both tables of a recording say what a faster step saves at the same size', async () => {
  sweep(new URL('../../traces/run.jsonl', import.meta.url).pathname, '-o', 'recording');
  await visit('recording', {}, async (page) => {
    const seconds = async (row, cell) => Number.parseFloat(await page.locator('tr', { hasText: row }).locator('td, th').nth(cell).textContent());
    const [saved, left] = await Promise.all([seconds(/^\s*worker\s*model/, 5), seconds('worker twice as fast', 1)]);
    assert(Math.abs(saved + left - 47.7) < 0.2, `${saved} and ${left}`);
  });
});
