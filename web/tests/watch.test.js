// The Watch view in Chromium, against the native binary.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { closePages, finished, launch, open, repeat, serve, text } from './browser.js';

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

async function click(page, selector) {
  await page.click(selector);
  await finished(page);
}

const now = async (page) => (await text(page, 'clock')).split(' of ')[0];

test('journey: a crash and a cut are reproduced by the link and by the CLI', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=watch&t=40`);
  const digests = [await text(page, 'digest')];
  await click(page, '#pick-2');
  assert.match(await text(page, 'command'), /failure\.crashes=\[\{agent: 2, at: 40s, recovery: never\}\]/);
  assert(await page.locator('#pick-2.down').isVisible());
  assert.equal(await now(page), '40.0 s');
  // Cut a link, restart the agent, repair the link.
  for (const [position, target] of [['300', '#pick-0-1'], ['400', '#pick-2'], ['600', '#pick-0-1']]) {
    digests.push(await text(page, 'digest'));
    assert.equal((await repeat(page)).digest, digests.at(-1));
    await page.fill('#scrub', position);
    await click(page, target);
  }
  assert.equal(new Set(digests).size, 4);
  assert.equal(await page.locator('#stage :is(.agent.down, .cut)').count(), 0);
  assert.equal((await repeat(page)).digest, await text(page, 'digest'));
  await page.waitForURL(/crash=2_40_.*cut=0-1_[\d.]+_/);
  const again = await open(browser, page.url());
  for (const id of ['digest', 'command', 'clock', 'faults']) assert.equal(await text(again.page, id), await text(page, id));
  await click(page, '#faults li:last-child button');
  await click(page, '#faults button');
  assert.equal(await text(page, 'digest'), digests[0]);
  assert.deepEqual([...faults, ...again.faults], []);
});

test('a run plays, pauses, steps and scrubs', async () => {
  const { page, faults } = await open(browser, `${server.address}#view=watch`, { reducedMotion: 'no-preference' });
  await page.waitForFunction(() => document.querySelector('.messages').textContent.includes('assignment'));
  await page.getByRole('button', { name: 'Pause' }).click();
  await page.fill('#scrub', '1000');
  assert.equal(await page.locator('.task.done').count(), 16);
  await click(page, '#pick-1');
  assert.match(await text(page, 'hint'), /The run is over/);
  await page.click('#back');
  assert.equal(await page.locator('.task.done').count(), 15);
  await page.fill('#scrub', '0');
  assert.equal(await page.locator('.task.done').count(), 0);
  assert.deepEqual(faults, []);
});

test('another agent takes over when the lead is crashed from the keyboard', async () => {
  const { page } = await open(browser, `${server.address}#view=watch&t=40`);
  await page.getByRole('button', { name: 'Crash agent 1' }).press('Enter');
  await finished(page);
  assert.equal(await page.evaluate(() => document.activeElement.id), 'pick-0');
  await page.fill('#scrub', '900');
  assert.deepEqual(await page.locator('.agent .role').allTextContents(), ['', 'lead', '', '', '']);
});

test('a failing run of a broken protocol can be found', async () => {
  const { page } = await open(browser, `${server.address}#view=watch&scenario=lessons/chat`);
  await click(page, '#run-failing');
  const native = await repeat(page);
  assert.equal(native.digest, await text(page, 'digest'));
  assert.equal(native.ending, 'stalled');
});
