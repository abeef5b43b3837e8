// The pages that the command line writes (--html), and the built book, as a browser shows them from disk.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { launch, screenshot } from './browser.js';

const binary = process.env.BROOKS_BIN || new URL('../../target/debug/brooks', import.meta.url).pathname;
const book = new URL('../../target/book', import.meta.url).pathname;
const plan = new URL('../../scenarios/plans/web-shop.md', import.meta.url).pathname;
const trace = (name) => new URL(`../../traces/${name}.steps.jsonl`, import.meta.url).pathname;
/** The part of a phone's screen that its browser leaves for the page. */
const PHONE = { width: 390, height: 664 };
const TABLE = 'agents,seconds\n1,1250\n2,702\n4,402\n8,260\n16,190\n';
const SCHEMES = ['light', 'dark'];
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
let browser;
let folder;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brooks-pages-'));
  browser = await launch();
});

after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Opens a file from disk; returns what the browser complains of, and every request to elsewhere. */
async function visit(path, colorScheme) {
  const page = await browser.newPage({ viewport: { width: 1100, height: 900 }, colorScheme });
  const faults = [];
  page.on('console', (message) => message.type() === 'error' && faults.push(`console: ${message.text()}`));
  page.on('pageerror', (error) => faults.push(`error: ${error}`));
  page.on('request', (request) => /^(file|data|blob):/.test(request.url()) || faults.push(request.url()));
  await page.goto(pathToFileURL(path).href);
  return { page, faults };
}

const brooks = (args) => execFileSync(binary, args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });

/** Asserts that the page shows the answer, one chart and then its tables, and that a phone shows the chart at once. */
async function assertLayout(page, name) {
  await page.setViewportSize(PHONE);
  const charts = page.locator('svg[role=img]:visible, #plot');
  assert.equal(await charts.count(), 1, name);

  const answer = await page.locator('header .v').first().boundingBox();
  const chart = await charts.boundingBox();
  assert.ok(answer.y < chart.y && chart.y + Math.min(chart.height, 200) < PHONE.height, `${name}: the chart starts at ${chart.y}`);
  for (const table of await page.locator('table:visible').all()) assert.ok((await table.boundingBox()).y > chart.y, name);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.width, name);
}

test('every page of an answer has one chart, sends nothing, and is accessible', { skip: !existsSync(binary) && `no ${binary}` }, async () => {
  writeFileSync(join(folder, 'times.csv'), TABLE);
  mkdirSync(join(folder, 'runs'));
  for (const agents of ['1', '2']) {
    brooks(['run', 'hello', '-n', agents, '--trace-out', `runs/${agents}.steps.jsonl`]);
  }
  brooks(['calibrate', 'runs', '-o', 'mine.yaml']);
  brooks(['new', 'pool.yaml', '--from', 'pool']);
  const commands = {
    forecast: ['forecast', plan, '--reps', '20'],
    plan: ['plan', plan],
    run: ['run', 'hello', '-n', '4'],
    sweep: ['sweep', 'hello', '--reps', '20'],
    compare: ['compare', 'hello', '-n', '4', '--reps', '20', '-a', 'self_claim,lead_dynamic'],
    optimal: ['optimal', 'hello', '--max-agents', '3'],
    diff: ['diff', 'hello', '-n', '4', '--between', 'consistency=lock,consistency=optimistic'],
    fit: ['fit', 'times.csv'],
    replay: ['replay', 'runs/2.steps.jsonl'],
    analyze: ['analyze', 'runs'],
    validate: ['validate', 'mine.yaml', 'runs'],
    curve: ['sweep', '--tasks', '20', '--serial', '10%', '--latency', '30s', '--error-rate', '0.1', '--reps', '5', '--set', 'name=one curve'],
    conditions: ['sweep', 'hello', '-n', '1,2,4', '--error-rate', '0,0.2', '--reps', '4'],
    recording: ['sweep', trace('centralized'), '--reps', '5'],
    workflow: ['sweep', trace('research'), '--reps', '5'],
    load: ['sweep', 'pool.yaml', '--reps', '2'],
  };
  for (const [index, [name, command]] of Object.entries(commands).entries()) {
    brooks([...command, '--html', `${name}.html`]);
    // The pages share one style sheet, so they take turns. The sweep's page has the most kinds of figures, and gets both.
    for (const scheme of name === 'sweep' ? SCHEMES : [SCHEMES[index % SCHEMES.length]]) {
      const { page, faults } = await visit(join(folder, `${name}.html`), scheme);
      assert.ok((await page.locator('h1').textContent()).length > 3, name);
      const desktop = page.viewportSize();
      await assertLayout(page, name);

      // The folded parts must be accessible too.
      await page.setViewportSize(desktop);
      await page.locator('details').evaluateAll((parts) => parts.forEach((part) => (part.open = true)));
      await page.evaluate(axe);
      const { violations } = await page.evaluate(() => globalThis.axe.run(document, { resultTypes: ['violations'] }));
      const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
      assert.deepEqual(serious.map(({ id, nodes }) => `${name} ${scheme}: ${id} ${nodes[0].html.slice(0, 200)}`), []);
      await screenshot(page, `${name}-${scheme}`);
      assert.deepEqual(faults, [], `${name}, ${scheme}`);
      await page.close();
    }
  }
});

test('the chapters of the built book open from disk', { skip: !existsSync(book) && 'the book is not built' }, async () => {
  const lessons = readdirSync(join(book, 'lessons')).filter((name) => name.endsWith('.html'));
  assert.ok(lessons.length > 20);
  for (const name of ['../guide/README.html', ...lessons]) {
    const { page, faults } = await visit(join(book, 'lessons', name), 'light');
    assert.ok((await page.locator('main h1').first().textContent()).length > 3, name);
    const missing = await page.evaluate(() => [...document.images].filter((image) => image.complete && !image.naturalWidth).length);
    assert.deepEqual([...faults, missing], [0], name);
    await page.close();
  }
});
