// Children that run side by side end in any order. Under a standing clock, the program learns of their ends once all of
// them have ended or wait, and in the order in which it has started them.
"use strict";

const { AsyncResource } = require("node:async_hooks");
const { ChildProcess } = require("node:child_process");
const { standing } = require("./board.cjs");
const { Timeout } = require("./schedule.cjs");

const END_EVENTS = new Set(["exit", "close"]);

/** @type {{ number: number, emit: () => void }[]} */
const held = [];
let started = 0;

function release() {
  for (const { emit } of held.splice(0).sort((one, other) => one.number - other.number)) emit();
}

function orderChildren() {
  const prototype = /** @type {any} */ (ChildProcess.prototype);
  const { spawn, emit } = prototype;
  /** @type {WeakMap<object, number>} */
  const numbers = new WeakMap();

  prototype.spawn = function (/** @type {unknown[]} */ ...args) {
    numbers.set(this, ++started);
    return spawn.apply(this, args);
  };
  prototype.emit = function (/** @type {string} */ name, /** @type {unknown[]} */ ...args) {
    if (!END_EVENTS.has(name) || (held.length === 0 && !standing())) return emit.call(this, name, ...args);

    if (held.length === 0) new Timeout(release, 1, [], false).ref();
    held.push({ number: numbers.get(this) ?? 0, emit: AsyncResource.bind(() => emit.call(this, name, ...args)) });
    return true;
  };
}

module.exports = { orderChildren };
