// The pages that --html writes, opened from disk: the runs of a rehearsal, saved charts, copied tables and limits.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { binary, launch, screenshot } from './browser.js';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const inRepository = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const POOL = inRepository('traces/run.jsonl');
const JOB = ['--tasks', '16', '--latency', '30s', '--error-rate', '0.1', '--conflict-probability', '0.1', '--model', 'claude-sonnet-5'];
const QUICK = ['-n', '1,2,4,8,16', '--reps', '20', '--set', 'diagnosis.runs=0'];
const PHONE = { viewport: { width: 390, height: 800 } };
let browser;
let folder;

/** Runs a command that writes the page `name`, checks its exit code, and returns what it prints. */
function write(name, [command, ...args], exitCode = 0) {
  const result = spawnSync(binary, [command, '--html', `${name}.html`, ...args], { cwd: folder, encoding: 'utf8' });
  assert.equal(result.status, exitCode, result.stderr);
  return result.stdout;
}

/** Opens a page for `check`, and fails on any error or dialog. */
async function visit(name, check, options = {}) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
  const faults = [];
  page.on('console', (message) => faults.push(`console: ${message.text()}`));
  page.on('pageerror', (error) => faults.push(`error: ${error}`));
  page.on('dialog', (dialog) => faults.push(`dialog: ${dialog.message()}`));
  try {
    await page.goto(pathToFileURL(join(folder, `${name}.html`)).href);
    await check(page);
    await screenshot(page, `html-${name}`);
    assert.deepEqual(faults, []);
  } finally {
    await page.close();
  }
}

/** Writes a recording of a program at each size and each combination of axis values. `callsOf` returns a run's calls. */
function record(name, sizes, curves, callsOf) {
  const lines = [];
  let run = 1_800_000_000;
  for (const axes of curves) {
    for (const size of sizes) {
      run += 10_000;
      for (const [index, { start, seconds, ...call }] of callsOf(size, axes).entries()) {
        const answer = { task: `item-${index}`, status: 200, model: 'gpt-6-sol', input_tokens: 1000, output_tokens: 100, attempt: 1 };
        lines.push(JSON.stringify({ recorder: 1, start: run + start, duration_s: seconds, ...answer, ...call, run, exit_code: 0, size, axes }));
      }
    }
  }
  writeFileSync(join(folder, `${name}.jsonl`), `${lines.join('\n')}\n`);
}

/** Returns the calls of a debate. Its last agent is the slowest, each round waits for all, and a judge ends it. */
function debate(size, { rounds, pace }, judge = 'judge') {
  const longest = pace * (4 + size);
  const calls = [];
  for (let round = 0; round < rounds; round += 1) {
    for (let agent = 1; agent <= size; agent += 1) {
      calls.push({ step: 'argue', thread: agent, start: round * longest, seconds: pace * (4 + agent) });
    }
  }
  return [...calls, { step: judge, thread: 1, start: rounds * longest, seconds: 5 }];
}

const grid = (rounds, paces) => rounds.flatMap((count) => paces.map((pace) => ({ rounds: String(count), pace: String(pace) })));
const pick = (page, group, option) => page.getByRole('radiogroup', { name: group }).getByRole('radio', { name: option, exact: true }).check();
const shownRow = (page) => page.locator('#rows .row:visible');
const timeline = (page) => shownRow(page).locator('svg:visible');
const cellsOf = (table) => table.locator('tr').evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.textContent)));

/** Returns the lanes of the bars of the shown timeline that match a selector, as the tops of those bars. */
const lanesOf = (page, selector) => timeline(page).locator(`.calls ${selector}`).evaluateAll((bars) => bars.map((bar) => bar.getBBox().y));

/** Returns the lines that the clipboard gets if an element is selected and copied. */
async function copied(page, element) {
  await element.evaluate((node) => getSelection().selectAllChildren(node));
  await page.keyboard.press('ControlOrMeta+C');
  await page.evaluate(() => document.body.append(Object.assign(document.createElement('textarea'), { id: 'pasted' })));
  await page.locator('#pasted').press('ControlOrMeta+V');
  return (await page.locator('#pasted').inputValue()).trim().split('\n');
}

async function save(page, button) {
  const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
  const path = join(folder, download.suggestedFilename());
  await download.saveAs(path);
  return path;
}

/** Returns how each shape and text of a chart is painted. */
const paints = (chart) => chart.evaluate((svg) => [...svg.querySelectorAll('path, text, circle, rect')]
  .filter((shape) => shape.id !== 'cursor')
  .map((shape) => ['fill', 'stroke', 'stroke-dasharray', 'opacity', 'font-size', 'text-anchor'].map((name) => getComputedStyle(shape).getPropertyValue(name)).join()));

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brooks-pages-'));
  cpSync(inRepository('docs/guide/examples/team.replies'), join(folder, 'team.replies'));
  const team = readFileSync(inRepository('docs/guide/examples/team.py'), 'utf8');
  writeFileSync(join(folder, 'team.py'), `${team}\nif size > 8:\n    sys.exit("the team is <too> large")\n`);
  const limits = ['--deadline', '60s', '--budget', '0.2usd'];
  write('team', ['rehearse', 'team.replies', '-n', '4,8,9', '--rate-limit', 'none,10', ...limits, '--', 'python3', 'team.py', '{n}'], 1);
  write('limits', ['sweep', ...JOB, ...QUICK, '--deadline', '5m', '--budget', '0.026usd']);
  write('pool', ['sweep', POOL]);
  browser = await launch();
});

after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

test('a size or an axis value changes the headline, the timeline and the steps together', () => visit('team', async (page) => {
  const assertShows = async (size, limit) => {
    assert.match(await page.locator('header .v:visible').innerText(), new RegExp(`^rate_limit=${limit}: Use up to`));
    assert.match(await shownRow(page).locator('h2').innerText(), new RegExp(`^At size ${size}, rate_limit=${limit}, the program takes`));
    // Each reviewer speaks in three rounds, and the editor once.
    const reviews = await lanesOf(page, '.step.c0');
    assert.equal(reviews.length, 3 * size);
    assert.equal(new Set(reviews).size, size);
    assert.equal((await lanesOf(page, '.step.c2')).length, 1);
    const steps = (await cellsOf(shownRow(page).locator('table'))).slice(1).map((cells) => cells.slice(0, 2));
    assert.deepEqual(steps, [['review', String(3 * size)], ['sum_up', '1']]);
  };

  await assertShows(8, 'none');
  await pick(page, 'agents', '4');
  await assertShows(4, 'none');
  await pick(page, 'rate_limit', '10');
  await assertShows(4, '10');
  await page.reload();
  await assertShows(4, '10');
}));

test('the timeline shows each refusal of the table, its wait, and the missed deadline', () => visit('team', async (page) => {
  assert.deepEqual(await lanesOf(page, '.refused'), []);
  await pick(page, 'rate_limit', '10');

  const [head, ...rows] = await cellsOf(page.getByRole('region', { name: 'Sizes' }));
  const row = rows.find(([limit, size]) => limit === '10' && size === '8');
  const refusals = await lanesOf(page, '.refused');
  assert.ok(refusals.length > 0);
  assert.equal(refusals.length, Number(row[head.indexOf('failed')]));
  assert.deepEqual((await lanesOf(page, '.retry')).toSorted(), refusals.toSorted());

  assert.deepEqual(rows.filter((cells) => cells.includes('late')), [row]);
  assert.match(await shownRow(page).locator('h2').innerText(), /It is late\.$/);
  assert.match(await timeline(page).textContent(), /deadline 1m 00s/);
  assert.match(await page.locator('#curves svg:visible').textContent(), /deadline\s*1m\s*00s.*budget\s*\$0\.20?/s);
}));

test('a size without a result is offered with its reason, also if no size has one', async () => {
  await visit('team', async (page) => {
    await pick(page, 'agents', '9');
    assert.match(await shownRow(page).innerText(), /^There is no result at size 9, rate_limit=none\..*the team is <too> large/s);
    assert.equal(await timeline(page).count(), 0);
  });

  write('failed', ['rehearse', 'team.replies', '-n', '9', '--clock', 'virtual', '-o', 'failed.jsonl', '--', 'python3', 'team.py', '{n}'], 1);
  await visit('failed', async (page) => assert.match(await page.locator('body').innerText(), /No result at size 9.*the team is <too> large/s));
});

test('the chain passes through the slowest call of each round, and names stay text', async () => {
  const judge = '<img src=x onerror=alert(1)>';
  record('chain', [2, 4], grid([2], [1]), (size, axes) => debate(size, axes, judge));
  write('chain', ['sweep', 'chain.jsonl']);
  await visit('chain', async (page) => {
    const outlined = await timeline(page).locator('.calls').evaluate((calls) => {
      const chain = calls.querySelector('.critical');
      return [...calls.querySelectorAll('.step')].filter((bar) => chain.getAttribute('d').includes(bar.getAttribute('d'))).map((bar) => bar.textContent);
    });
    assert.deepEqual(outlined, ['argue: 0 s to 8.0 s', 'argue: 8.0 s to 16.0 s', `${judge}: 16.0 s to 21.0 s`]);
    assert.equal(await page.locator('img').count(), 0);
  });
});

test('nine curves have nine colours and symbols, and the terminal has steps beyond the first', async () => {
  record('nine', [2, 4, 8], grid([1, 2, 4], [1, 3, 5]), debate);
  const printed = write('nine', ['sweep', 'nine.jsonl']);
  assert.match(printed, /Steps at size 8, pace=1, rounds=1:.*Steps at size 8, pace=3, rounds=1:.*the steps of 6 more curves/s);

  await visit('nine', async (page) => {
    const curves = page.locator('#curves svg:visible .figure-panel').first().locator('[data-curve]');
    const marks = await curves.evaluateAll((all) => all.map((curve) => curve.querySelector('.mark')).map((mark) => [getComputedStyle(mark).fill, mark.getAttribute('d')]));
    assert.equal(new Set(marks.map(([colour]) => colour)).size, 9);
    assert.equal(new Set(marks.map(([, symbol]) => symbol)).size, 9);

    await pick(page, 'rounds', '4');
    await pick(page, 'pace', '5');
    assert.equal(await curves.and(page.locator('.chosen')).getAttribute('data-curve'), '8');
  });
});

test('a page of 100 large runs stays under 5 MB, and has a timeline for each', async () => {
  record('hundred', [2, 4, 8, 16, 24, 32, 48, 64, 96, 160], grid([2, 8], [1, 2, 3, 4, 5]), debate);
  write('hundred', ['sweep', 'hundred.jsonl']);
  assert.ok(statSync(join(folder, 'hundred.html')).size < 5_000_000);
  await visit('hundred', async (page) => {
    assert.equal(await page.locator('.row .broad .calls:has(.step)').count(), 100);
  });
});

for (const [colorScheme, width] of [['light', 1280], ['dark', 390]]) {
  test(`the ${colorScheme} page of a rehearsal fits ${width} pixels, and is accessible`, () => visit('team', async (page) => {
    await pick(page, 'rate_limit', '10');
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    await page.evaluate(axe);
    const { violations } = await page.evaluate(() => globalThis.axe.run(document, { resultTypes: ['violations'], preload: false }));
    const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
    assert.deepEqual(serious.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 200)}`), []);
    await screenshot(page, `html-team-${colorScheme}`);
  }, { colorScheme, viewport: { width, height: 800 } }));
}

test('without JavaScript, a rehearsal shows all of its rows', () => visit('team', async (page) => {
  assert.equal(await shownRow(page).count(), 6);
  assert.equal(await page.locator('header .v:visible').count(), 2);
}, { javaScriptEnabled: false }));

test('every chart is saved as an SVG that looks the same outside its page', async () => {
  write('run', ['run', 'hello', '-n', '4', '--error-rate', '0.3']);
  write('shares', ['sweep', 'hello', '-n', '4', '-r', '2']);
  const viewer = await browser.newPage();
  for (const name of ['team', 'pool', 'run', 'shares']) {
    await visit(name, async (page) => {
      await page.locator('details').evaluateAll((all) => all.forEach((part) => (part.open = true)));
      const charts = await page.locator('svg[role=img]:visible, #plot').all();
      const buttons = await page.getByRole('button', { name: 'Save SVG' }).all();
      assert.ok(charts.length > 0);
      assert.equal(buttons.length, charts.length);

      for (const [index, chart] of charts.entries()) {
        const path = await save(page, buttons[index]);
        await viewer.goto(pathToFileURL(path).href);
        assert.deepEqual(await paints(viewer.locator('svg > svg')), await paints(chart), path);
        const file = readFileSync(path, 'utf8');
        for (const [, id] of file.matchAll(/url\(#(.*?)\)/g)) assert.ok(file.includes(` id="${id}"`), `${path} lacks ${id}`);
      }
    });
  }
  await viewer.close();
});

test('a saved PNG has the colours of its chart on white paper', () => visit('team', async (page) => {
  const png = readFileSync(await save(page, shownRow(page).getByRole('button', { name: 'Save PNG' })));
  const commonest = await page.evaluate(async (base64) => {
    const image = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))]));
    const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d');
    canvas.drawImage(image, 0, 0);
    const counts = new Map();
    for (const pixel of new Uint32Array(canvas.getImageData(0, 0, image.width, image.height).data.buffer)) counts.set(pixel, (counts.get(pixel) ?? 0) + 1);
    return [...counts].toSorted((one, other) => other[1] - one[1]).slice(0, 2).map(([pixel]) => [...new Uint8Array(Uint32Array.of(pixel).buffer)]);
  }, png.toString('base64'));
  assert.deepEqual(commonest, [[255, 255, 255, 255], [11, 127, 199, 255]]);
}));

test('a copied table has no remark or sign in the cell of a number', async () => {
  await visit('pool', async (page) => {
    const rows = (await copied(page, page.locator('#curve-points'))).slice(1).map((line) => line.split('\t'));
    assert.deepEqual(rows.map(([size]) => size), ['1', '2', '3', '4', '5', '6', '7', '8', '16', '32', '60']);
    assert.equal(rows.filter((cells) => cells[1].startsWith('advised')).length, 1);
  });

  writeFileSync(join(folder, 'plan.json'), JSON.stringify(['a', 'b', 'c', 'd'].map((id) => ({ id, time: '10m' }))));
  write('plan', ['forecast', 'plan.json', '--deadline', '40m', '--budget', '10usd']);
  await visit('plan', async (page) => {
    const table = page.locator('table').first();
    assert.match(await table.innerText(), /min !.*min \*/s);
    assert.doesNotMatch((await copied(page, table)).join('\n'), /[*!]/);
    assert.match(await page.locator('.chart svg:visible').textContent(), /deadline.*budget/s);
  });
});

test('on a phone, no command is cut off', async () => {
  for (const name of ['team', 'limits', 'pool']) {
    await visit(name, async (page) => {
      const commands = page.locator('pre:visible, code:visible, td.command:visible');
      assert.ok(await commands.count() > 0);
      const cutOff = await commands.evaluateAll((all) => all
        .filter((command) => command.scrollWidth > command.offsetWidth || command.getBoundingClientRect().right > innerWidth)
        .map((command) => command.textContent));
      assert.deepEqual(cutOff, []);
    }, PHONE);
  }
});

test('a sweep opens with its deadline and its budget, and marks the rows that miss them', () => visit('limits', async (page) => {
  assert.match(await page.locator('#plot').textContent(), /^Time of a run.*deadline 5m/);
  const remarks = Object.fromEntries((await cellsOf(page.locator('#curve-points'))).map((cells) => cells.slice(0, 2)));
  assert.equal(remarks[1], 'late');
  assert.equal(remarks[16], 'over budget');
  const countOf = (remark) => Object.values(remarks).filter((other) => other === remark).length;
  assert.equal(await page.locator('#plot .late').count(), countOf('late'));
  assert.equal(await page.locator('#plot .over-budget').count(), countOf('over budget'));
  assert.match(await page.locator('#legend').innerText(), /misses the deadline of 5m.*misses the budget of \$0\.026/s);

  // One agent lies above the line, and the largest team below it.
  const line = await page.locator('#limit path').evaluate((path) => path.getBBox().y);
  const marks = await page.locator('#plot .chosen .dot').evaluateAll((dots) => dots.map((dot) => dot.transform.baseVal[0].matrix.f));
  assert.ok(marks[0] < line && line < marks.at(-1));
  await screenshot(page, 'html-limits-time');

  await pick(page, 'Show', 'Cost');
  assert.match(await page.locator('#limit').textContent(), /^budget \$0\.026$/);
}));

test('charts of savings are for one named size, and each section is named after its chart', () => visit('pool', async (page) => {
  const section = (title) => page.locator('details', { has: page.locator('summary', { hasText: title }) });
  assert.match(await section('Speedup and the laws').locator('svg').first().textContent(), /speedup/);

  // The rate limit holds 16 workers back. At the recorded 4, a faster worker would save more.
  const charts = section('What each change would save').locator('svg');
  assert.equal(await charts.count(), 2);
  for (const words of await charts.allTextContents()) assert.match(words, /Simulated with 16 workers\./);
  const [limit, worker] = (await charts.locator('desc').allTextContents()).map((bars) => Number(bars.match(/(-?[\d.]+) %/)[1]));
  assert.ok(limit > worker, `${limit} and ${worker}`);
  await section('What each change would save').locator('summary').click();
}));
