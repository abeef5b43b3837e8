// Keeps the program's timers out of the event loop, and declares the earliest to the judge, who rings when it is due.
//
// A wait of the event loop that has a timeout therefore belongs to some other timer, and passes in real time.
"use strict";

const { AsyncResource } = require("node:async_hooks");
const { constants, openSync } = require("node:fs");
const { Socket } = require("node:net");
const { join } = require("node:path");
const { clearTimeout: realClear, setImmediate, setTimeout: realTimeout } = require("node:timers");
const { FOLDER, THREAD, now, report, setSlot, standing } = require("./board.cjs");
const { advanceTo, lastReading } = require("./readings.cjs");

// Under a flowing clock, the judge may not look before a closer deadline, so that gets a real timer.
const NEAR_MS = 10;
const MAX_DELAY_MS = 2 ** 31 - 1;

// A real timer would keep the context of the code that sets it.
const outside = new AsyncResource("BrooksClock");

/**
 * The timers that are set, the earliest first.
 * @type {Timeout[]}
 */
const pending = [];
let referenced = 0;
let lastId = 0;
/** @type {Socket | undefined} */
let bell;
/** @type {NodeJS.Timeout | undefined} */
let realTimer;
/** @type {number | undefined} */
let declaredDue;

/** @param {number} due */
function firstAfter(due) {
  let low = 0;
  let high = pending.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (pending[middle].due <= due) low = middle + 1;
    else high = middle;
  }
  return low;
}

function declare() {
  const due = pending[0]?.due ?? Infinity;
  if (due !== declaredDue) {
    declaredDue = due;
    const remaining = (due - now()) / 1000;
    realClear(realTimer);
    realTimer = undefined;
    if (due < Infinity && (!bell || (remaining < NEAR_MS && !standing()))) {
      realTimer = outside.runInAsyncScope(() => realTimeout(fire, Math.max(1, Math.ceil(remaining))));
    }
    if (bell) setSlot(THREAD, due);
  }
  for (const handle of [bell, realTimer]) handle?.[referenced > 0 ? "ref" : "unref"]();
}

/** Runs the timers that are due. Promises settle between them, and before the immediates that they have set. */
function fire() {
  const moment = now();
  declaredDue = undefined;
  const due = pending.slice(0, firstAfter(moment));
  for (const timer of due) setImmediate(() => timer.runIfDue(moment));
  if (due.length === 0) declare();
  else setImmediate(declare);
}

/** Has the members of Node's own `Timeout`, including those that its sockets use. */
class Timeout {
  /** In microseconds, on the shared clock and by the readings of this thread. */
  due = 0;
  #ownDue = 0;
  _destroyed = false;
  #id = ++lastId;
  #isPending = false;
  #isReferenced = true;
  #isCleared = false;
  #context = new AsyncResource("Timeout");
  #args;

  /**
   * @param {Function} callback
   * @param {unknown} delay
   * @param {unknown[]} args
   * @param {boolean} repeats
   */
  constructor(callback, delay, args, repeats) {
    const milliseconds = Number(delay);
    this._idleTimeout = milliseconds >= 1 && milliseconds <= MAX_DELAY_MS ? Math.trunc(milliseconds) : 1;
    this._repeat = repeats ? this._idleTimeout : null;
    /** @type {Function | null} */
    this._onTimeout = callback;
    this.#args = args;
    this.refresh();
  }

  /** @param {unknown} id */
  static find(id) {
    return pending.find((timer) => timer.#id === Number(id));
  }

  #remove() {
    if (!this.#isPending) return;
    pending.splice(pending.lastIndexOf(this, firstAfter(this.due) - 1), 1);
    this.#isPending = false;
    if (this.#isReferenced) referenced -= 1;
  }

  /** @param {boolean} isReferenced */
  #setReferenced(isReferenced) {
    if (this.#isPending) referenced += Number(isReferenced) - Number(this.#isReferenced);
    this.#isReferenced = isReferenced;
    declare();
    return this;
  }

  /** @param {number} moment */
  runIfDue(moment) {
    if (!this.#isPending || this.due > moment) return;
    // Node's own `clearTimeout` only removes the callback.
    const callback = this._onTimeout;
    advanceTo(this.#ownDue);
    this.#remove();
    if (callback && this._repeat) this.refresh();
    try {
      if (callback) this.#context.runInAsyncScope(/** @type {any} */ (callback), this, ...this.#args);
    } finally {
      this._destroyed = !this.#isPending;
    }
  }

  refresh() {
    if (this.#isCleared) return this;
    this.#remove();
    this.due = now() + this._idleTimeout * 1000;
    this.#ownDue = lastReading() + this._idleTimeout * 1000;
    pending.splice(firstAfter(this.due), 0, this);
    this.#isPending = true;
    this._destroyed = false;
    if (this.#isReferenced) referenced += 1;
    declare();
    return this;
  }

  close() {
    this.#remove();
    this.#isCleared = this._destroyed = true;
    declare();
    return this;
  }

  ref() {
    return this.#setReferenced(true);
  }

  unref() {
    return this.#setReferenced(false);
  }

  hasRef() {
    return this.#isReferenced;
  }

  [Symbol.toPrimitive]() {
    return this.#id;
  }

  [Symbol.dispose]() {
    this.close();
  }
}

/**
 * Runs an action that blocks the event loop. No timer can fire meanwhile, so none may hold the clock back.
 * @template T
 * @param {() => T} action
 */
function withoutTimers(action) {
  if (bell) setSlot(THREAD, Infinity);
  try {
    return action();
  } finally {
    declaredDue = undefined;
    declare();
  }
}

/** Without a bell, all timers are real, and the judge takes the process for one without hooks. */
function openBell() {
  const path = join(FOLDER, String(THREAD));
  try {
    const env = { PATH: `/usr/bin:/bin:${process.env.PATH}` };
    require("node:child_process").spawnSync("mkfifo", [path], { env, stdio: "ignore" });
    bell = new Socket({ fd: openSync(path, constants.O_RDWR), writable: false });
  } catch {
    return;
  }

  bell.on("data", fire);
  report({ event_loop: THREAD });
  declaredDue = undefined;
  declare();
}

module.exports = { MAX_DELAY_MS, Timeout, openBell, withoutTimers };
