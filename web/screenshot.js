// Redraws the screenshots of the README: `node screenshot.js [explorer] [rehearsal] [playground]`.
// The explorer and the rehearsal need the CLI, and the playground needs its build.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { binary, dist, launch, open } from './tests/browser.js';

/** Under this condition of `teams`, the curves of the architectures lie apart. Under the typical one, they overlap. */
const CONDITION = {
  scaling: 'scaled',
  'team.profile.latency.task': '480s',
  'team.profile.error_rate': '0',
  'team.profile.conflict_probability': '0.15',
};

/** Saves the top of a page, down to `margin` pixels below an element. */
async function saveDownTo(page, selector, path, margin = 0) {
  const { y, height } = await page.locator(selector).boundingBox();
  await page.screenshot({ path, clip: { x: 0, y: 0, width: page.viewportSize().width, height: Math.floor(y + height + margin) } });
}

/** Draws the answer, the tiles and the chart of `brooks sweep teams`. */
async function explorer(browser, path) {
  const folder = mkdtempSync(join(tmpdir(), 'brooks-screenshot-'));
  try {
    const file = join(folder, 'teams.html');
    execFileSync(binary, ['sweep', 'teams', '--html', file], { stdio: ['ignore', 'ignore', 'inherit'] });
    const page = await browser.newPage({ viewport: { width: 1360, height: 1400 }, deviceScaleFactor: 1.5, colorScheme: 'light' });
    await page.goto(`${pathToFileURL(file).href}#${new URLSearchParams(CONDITION)}`);

    // The page would replace an unknown value with the typical one.
    const { axes } = JSON.parse(await page.locator('#sweep').textContent());
    const unmatched = axes.find((axis) => !axis.values.some((value) => value.id === CONDITION[axis.id]));
    if (unmatched) throw new Error(`CONDITION needs one of the values of ${unmatched.id}`);
    await saveDownTo(page, '#main', path);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Draws the page of a rehearsal of the README's team, at a size that a rate limit holds back. */
async function rehearsal(browser, path) {
  const folder = mkdtempSync(join(tmpdir(), 'brooks-screenshot-'));
  try {
    for (const name of ['team.py', 'team.replies']) cpSync(new URL(`../docs/guide/examples/${name}`, import.meta.url), join(folder, name));
    const options = ['-n', '2,4,8,16', '--rate-limit', 'none,10', '--deadline', '60s', '--budget', '0.25usd', '--html', 'team.html'];
    execFileSync(binary, ['rehearse', 'team.replies', ...options, '--', 'python3', 'team.py', '{n}'], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });

    const page = await browser.newPage({ viewport: { width: 1020, height: 1400 }, deviceScaleFactor: 1.5, colorScheme: 'light' });
    await page.goto(`${pathToFileURL(join(folder, 'team.html')).href}#agents=8&rate_limit=10`);
    await saveDownTo(page, '#rows', path, 10);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Draws the race of the lesson on stragglers. */
async function playground(browser, path) {
  const file = join(dist, 'brooks.html');
  if (!existsSync(file)) throw new Error(`${file} is missing: run web/build first`);

  const options = { viewport: { width: 1100, height: 1400 }, colorScheme: 'light' };
  const { page } = await open(browser, `${pathToFileURL(file).href}#lesson=stragglers&guess=c`, options);
  await page.click('#race-end');
  await page.getByText('A wins this run').waitFor();
  await saveDownTo(page, '#team-b', path, 12);
}

const PICTURES = { explorer, rehearsal, playground };
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PICTURES);
const unknown = names.find((name) => !Object.hasOwn(PICTURES, name));
if (unknown) throw new Error(`no picture is called ${unknown}; expected ${Object.keys(PICTURES).join(' or ')}`);

const browser = await launch();
try {
  for (const name of names) {
    const folder = name === 'playground' ? 'lessons/playground' : 'guide/pictures';
    const path = fileURLToPath(new URL(`../docs/${folder}/${name}.png`, import.meta.url));
    await PICTURES[name](browser, path);
    console.log(`wrote ${path}`);
  }
} finally {
  await browser.close();
}
