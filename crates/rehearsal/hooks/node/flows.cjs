// Tells calls that the program awaited one after another from calls that were waiting in a queue.
//
// A *stretch* is the code that runs between two replies, together with the promises that it creates. A call continues
// the flow of a finished call if it descends from that call's stretch. Only one call can do so: if 4 calls start
// together and 36 wait for a semaphore, the last 32 get flows of their own.
"use strict";

/**
 * @typedef {object} Stretch
 * @property {Stretch | undefined} parent the nearest earlier stretch that made calls
 * @property {number} replies the number of calls that had finished when it began
 * @property {boolean} hasCalls
 * @property {number[]} finished the flows of its finished calls that no call has continued
 */

/** @type {Stretch} */
const FIRST = { parent: undefined, replies: 0, hasCalls: true, finished: [] };
/** @type {WeakMap<Promise<unknown>, Stretch>} */
const creators = new WeakMap();
let active = FIRST;
let replies = 0;
let flowCount = 0;

function current() {
  if (active.replies !== replies) {
    active = { parent: active.hasCalls ? active : active.parent, replies, hasCalls: false, finished: [] };
  }
  return active;
}

/** Promises become slower, so this waits for the first call. All earlier promises belong to the first stretch. */
function watchPromises() {
  require("node:v8").promiseHooks?.createHook({
    init: (promise) => void creators.set(promise, current()),
    before: (promise) => void (active = creators.get(promise) ?? FIRST),
    after: () => void (active = FIRST),
  });
}

/** Returns the number of the flow of a call that starts now, and a function to call when it has finished. */
function begin() {
  if (flowCount === 0) watchPromises();
  const stretch = current();
  stretch.hasCalls = true;

  let earlier = stretch.parent;
  while (earlier && earlier.finished.length === 0) earlier = earlier.parent;
  const number = earlier?.finished.shift() ?? ++flowCount;

  function finish() {
    stretch.finished.push(number);
    replies += 1;
  }
  return { number, finish };
}

module.exports = { begin };
