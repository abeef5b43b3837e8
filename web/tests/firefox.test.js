// The main journeys in Firefox, against the native binary. Playwright needs its own build of Firefox, and Puppeteer does not.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, before, test } from 'node:test';

import { launch } from 'puppeteer-core';

import { finished, run, screenshot, serve, visit } from './browser.js';

const TRACES = new URL('../../traces/', import.meta.url).pathname;
const faults = [];
let server;
let browser;
let page;

before(async () => {
  const executablePath = process.env.FIREFOX || execFileSync('sh', ['-c', 'command -v firefox-esr || command -v firefox']).toString().trim();
  [server, browser] = await Promise.all([serve(), launch({ browser: 'firefox', executablePath, timeout: 120_000 })]);
  page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => faults.push(String(error)));
  await page.setViewport({ width: 1360, height: 900 });
  await page.goto(server.address);
  await finished(page);
});

after(async () => {
  await browser?.close();
  server?.close();
  assert.deepEqual(faults, []);
});

const texts = (selector) => page.$$eval(selector, (all) => all.map(({ textContent }) => textContent));
const text = async (id) => (await texts(`#${id}`))[0];
const plain = (words) => words.replaceAll(/\s+/g, ' ').trim();

/** Waits for the answer to a command with these words, and compares its headline with that of the terminal. */
async function assertAnswer(words) {
  await page.waitForFunction((wanted) => document.getElementById('command').textContent.includes(wanted), {}, words);
  await finished(page);
  const [advice, printed] = [await text('advice'), run(await text('command'), { cwd: TRACES, format: 'table' })];
  assert.match(advice, /^Use /);
  assert(plain(printed).startsWith(plain(advice)), printed);
}

test('a typed job gets the answer of the terminal', async () => {
  await page.locator('#job-tasks').fill('24');
  await assertAnswer('--tasks 24');
  await screenshot(page, 'firefox-job');
});

test('a chosen log gets the answer of the terminal', async () => {
  await visit(page, '#view=forecast');
  await (await page.$('#picker')).uploadFile(`${TRACES}pool.csv`);
  await assertAnswer('pool.csv');
});

test('a lesson goes from the guess to the end of its race', async () => {
  await visit(page, '#lesson=stragglers');
  await page.locator('#guess-c').click();
  await page.waitForSelector('#team-b canvas');
  await finished(page);
  await page.locator('#race-end').click();
  await page.waitForSelector('#race[aria-busy=false]');
  assert.match(await text('race-sentence'), /^A wins this run/);
  assert.match(await text('luck'), /^No\. A was faster in all 60 runs/);
  await screenshot(page, 'firefox-race');
});

test('a run and a sweep have the digests of the terminal', async () => {
  await visit(page, '#view=watch&scenario=conflicts');
  assert(JSON.stringify(run(await text('command'))).includes(`"${await text('digest')}"`));

  await visit(page, '#scenario=conflicts&runs=10&largest=4');
  const { rows } = run(await text('command'));
  assert.deepEqual(await texts('#points >>> tbody td:last-child'), rows.map(({ digest }) => digest));
});
