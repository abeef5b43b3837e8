// Chromium on the built page, which is served from this machine.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';

import { chromium } from 'playwright-core';

export const dist = new URL('../dist', import.meta.url).pathname;
export const binary = process.env.BROOKS_BIN || new URL('../../target/debug/brooks', import.meta.url).pathname;
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.wasm': 'application/wasm' };

/** Serves the built page on a free port. */
export async function serve() {
  const server = createServer(async ({ url }, response) => {
    const path = join('/', new URL(url, 'http://localhost').pathname);
    try {
      const body = await readFile(dist + (path === '/' ? '/index.html' : path));
      response.writeHead(200, { 'content-type': TYPES[extname(path)] ?? 'text/html' }).end(body);
    } catch {
      response.writeHead(404).end();
    }
  });
  await new Promise((ready) => server.listen(0, '127.0.0.1', ready));
  return { address: `http://127.0.0.1:${server.address().port}/`, close: () => server.close() };
}

/** Starts the browser of `CHROMIUM`, or the first on the path. */
export function launch() {
  const find = 'command -v chromium || command -v chromium-browser || command -v google-chrome';
  const executablePath = process.env.CHROMIUM || execFileSync('sh', ['-c', find]).toString().trim();
  return chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', '--disable-background-networking'] });
}

/** Opens a page that fails on any message of the console and on any request to elsewhere. */
export async function open(browser, address, options = {}) {
  const page = await browser.newPage({ viewport: { width: 1360, height: 900 }, reducedMotion: 'reduce', ...options });
  page.setDefaultTimeout(120_000);
  const faults = [];
  const folder = new URL('.', address).href;
  page.on('console', (message) => faults.push(`console: ${message.text()}`));
  page.on('pageerror', (error) => faults.push(`error: ${error}`));
  page.on('request', (request) => {
    if (![folder, 'data:', 'blob:'].some((start) => request.url().startsWith(start))) faults.push(request.url());
  });
  await page.goto(address);
  await finished(page);
  return { page, faults };
}

/** Closes all pages. Each keeps its processes and workers, which slow down the later tests on a busy machine. */
export function closePages(browser) {
  return Promise.all(browser.contexts().map((context) => context.close()));
}

/** Opens a link in a page that is already loaded, which saves compiling the module again. */
export async function visit(page, link) {
  await page.evaluate((hash) => {
    history.pushState(null, '', hash);
    dispatchEvent(new HashChangeEvent('hashchange'));
  }, link);
  await finished(page);
}

/** Saves a picture for review if `BROOKS_SHOTS` names a folder. No test reads it, and a capture can stall on a busy machine. */
export async function screenshot(page, name) {
  const folder = process.env.BROOKS_SHOTS;
  if (folder) await page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
}

export const text = (page, id) => page.locator(`#${id}`).textContent();

/** Runs the command that the page shows with the native binary, and returns what it prints. */
export async function repeat(page, options) {
  return run(await text(page, 'command'), options);
}

export function run(shown, { cwd, format = 'json', verbose = false } = {}) {
  const command = shown.replaceAll(/(?<=^|; )brooks/g, '"$0"');
  const options = { cwd, maxBuffer: 1 << 28, encoding: 'utf8' };
  const { stdout, stderr } = spawnSync('sh', ['-c', `${command} --format ${format}${verbose ? ' -v' : ''}`, binary], options);
  if (!stdout) throw new Error(`${command}: ${stderr}`);
  return format === 'json' ? JSON.parse(stdout) : stdout;
}

/** Asserts that the page has the headline, the rows and the lines on the laws that `brooks sweep` has printed. */
export async function assertScreen(page, printed) {
  const plain = (words) => words.replaceAll(/\s+/g, ' ').trim();
  assert.equal(await text(page, 'errors'), '');
  assert(plain(printed).startsWith(plain(await text(page, 'advice'))), printed);

  // A button stands for an option, and lacks its flag.
  const cellsOf = (all) => all.map((row) => [...row.querySelectorAll('td:not(:has(button))')].map((cell) => cell.textContent));
  const rows = await page.locator('#screen .wide-table tbody tr').evaluateAll(cellsOf);
  const lines = printed.split('\n').map(plain);
  assert(rows.length > 0);
  for (const cells of rows) {
    // A terminal leaves out a label that repeats, and draws a bar after the figures.
    const figures = plain(cells.slice(1).join(' '));
    assert(lines.some((line) => line.includes(figures)), `${cells}\n${printed}`);
  }
  for (const law of await page.locator('#screen dd:not(:has(button, code))').allTextContents()) assert(plain(printed).includes(law), law);
}

/** Asserts that an element is wholly inside the window, and inside every box around it that scrolls. */
export async function assertInView(locator) {
  const share = await locator.evaluate((element) => {
    return new Promise((report) => new IntersectionObserver(([entry]) => report(entry.intersectionRatio)).observe(element));
  });
  assert(share > 0.99, `${share} of ${locator} is in view`);
}

/** Waits until all runs are done. */
export function finished(page) {
  return page.waitForSelector('main[aria-busy=false]', { timeout: 240_000 });
}
