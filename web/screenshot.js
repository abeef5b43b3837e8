// Makes the first picture of the README: the top of the page of `brooks sweep teams`.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { binary, launch } from './tests/browser.js';

const PICTURE = fileURLToPath(new URL('../docs/pictures/explorer.png', import.meta.url));
const WIDTH = 1360;

const folder = mkdtempSync(join(tmpdir(), 'brooks-screenshot-'));
const file = join(folder, 'teams.html');
execFileSync(binary, ['sweep', 'teams', '--html', file], { stdio: ['ignore', 'ignore', 'inherit'] });

const browser = await launch();
try {
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 1400 }, deviceScaleFactor: 1.5, colorScheme: 'light' });
  await page.goto(pathToFileURL(file).href);
  // The picture ends below the tiles and the chart.
  const chart = await page.locator('#main').boundingBox();
  await page.screenshot({ path: PICTURE, clip: { x: 0, y: 0, width: WIDTH, height: Math.floor(chart.y + chart.height) } });
  console.log(`wrote ${PICTURE}`);
} finally {
  await browser.close();
  rmSync(folder, { recursive: true, force: true });
}
