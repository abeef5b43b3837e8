// Seeds `Math.random` in a rehearsal, because clients draw the pauses before their retries from it.
//
// Each process and worker gets a stream of its own, whose name does not depend on ids or on timing. chance.py does the
// same for Python.
"use strict";

const { mkdirSync } = require("node:fs");
const { join } = require("node:path");

// A process adds this to the seed, so that those it starts know that they are not the program itself.
const CHILD_MARK = "+";
// The names of these folders differ from run to run.
const FOLDER_VARIABLES = ["BROOKS_SANDBOX", "TMPDIR"];

const seed = String(process.env.BROOKS_CHANCE);
// A child is known by its arguments. Those of the program are left out, so that all sizes share their random numbers.
const words = seed.endsWith(CHILD_MARK) ? process.argv.slice(1).join(" ") : "";

/** @param {string} text */
function digest(text) {
  return require("node:crypto").createHash("sha256").update(text).digest();
}

/** Returns a name that no other process of the run has. Processes with equal arguments are numbered. */
function claimStream() {
  let name = words;
  for (const variable of FOLDER_VARIABLES) name = name.replaceAll(process.env[variable] ?? "", "");
  const key = digest(name).toString("hex");

  for (let number = 0; ; number++) {
    try {
      mkdirSync(join(__dirname, "..", `chance-${key}-${number}`));
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code === "EEXIST") continue;
    }
    return `${seed} ${key} ${number}`;
  }
}

/** @type {Uint32Array | undefined} */
let state;

/** Returns 32 bits from Chris Doty-Humphrey's generator SFC32. */
function nextWord() {
  state ??= new Uint32Array(Uint8Array.from(digest(claimStream())).buffer, 0, 4);
  const [a, b, c, counter] = state;
  const word = (a + b + counter) >>> 0;
  state.set([b ^ (b >>> 9), c + (c << 3), ((c << 21) | (c >>> 11)) + word, counter + 1]);
  return word;
}

function random() {
  return ((nextWord() >>> 11) * 2 ** 32 + nextWord()) / 2 ** 53;
}

function seedChance() {
  if (!seed.endsWith(CHILD_MARK)) process.env.BROOKS_CHANCE = seed + CHILD_MARK;
  Math.random = random;
}

module.exports = { seedChance };
