// Puts the questions on stdin to the playground's module, and prints the answers. `attach` maps names to dropped files.
import { readFileSync } from 'node:fs';

import { ask, instantiate } from '../../../web/page/boundary.js';

const exports = await instantiate(await WebAssembly.compile(readFileSync(process.argv[2])));
const answers = JSON.parse(readFileSync(0, 'utf8')).map(({ attach = {}, ...question }) => {
  const parts = Object.values(attach).map((text) => new TextEncoder().encode(text));
  const files = Object.keys(attach).map((name, index) => [name, parts[index].length]);
  return JSON.parse(new TextDecoder().decode(ask(exports, { ...question, files }, parts)));
});
console.log(JSON.stringify(answers));
