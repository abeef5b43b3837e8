// Replaces the functions that set timers with those that follow the virtual clock.
"use strict";

const { Socket } = require("node:net");
const timers = require("node:timers");
const promises = require("node:timers/promises");
const { promisify } = require("node:util");
const { MAX_DELAY_MS, Timeout } = require("./schedule.cjs");

// A timer stays in the event loop until it is due, even after it is cleared.
const HOLD_MS = 5;

const real = { ...timers };

/** @typedef {{ signal?: AbortSignal, ref?: boolean }} PauseOptions */

/** @param {boolean} repeats */
function setter(repeats) {
  return (/** @type {any} */ callback, /** @type {unknown} */ delay, /** @type {unknown[]} */ ...args) =>
    // The real function throws the usual error.
    typeof callback === "function" ? new Timeout(callback, delay, args, repeats) : real.setTimeout(callback);
}

/** @param {any} timer */
function clear(timer) {
  const isId = typeof timer === "number" || typeof timer === "string";
  const own = isId ? Timeout.find(timer) : timer;
  if (own instanceof Timeout) own.close();
  else real.clearTimeout(timer);
}

/**
 * @param {number} [delay]
 * @param {unknown} [value]
 * @param {PauseOptions} [options]
 */
function pause(delay, value, { signal, ref = true } = {}) {
  return new Promise((resolve, reject) => {
    function abort() {
      timer.close();
      reject(abortError(signal));
    }
    function finish() {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    }

    const timer = new Timeout(finish, delay, [], false);
    if (!ref) timer.unref();
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}

/**
 * @param {number} [delay]
 * @param {unknown} [value]
 * @param {PauseOptions} [options]
 */
async function* ticks(delay, value, { signal, ref = true } = {}) {
  let due = 0;
  let wake = () => {};
  const timer = new Timeout(() => {
    due += 1;
    wake();
  }, delay, [], true);
  const onAbort = () => wake();
  if (!ref) timer.unref();
  signal?.addEventListener("abort", onAbort);

  try {
    while (!signal?.aborted) {
      if (due === 0) await new Promise((resolve) => (wake = () => resolve(undefined)));
      for (; due > 0; due--) yield value;
    }
    throw abortError(signal);
  } finally {
    timer.close();
    signal?.removeEventListener("abort", onAbort);
  }
}

/** @param {AbortSignal} [signal] */
function abortError(signal) {
  const error = new Error("The operation was aborted", { cause: signal?.reason });
  return Object.assign(error, { name: "AbortError", code: "ABORT_ERR" });
}

/** @param {number} delay */
function timeoutSignal(delay) {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  new Timeout(abort, delay, [], false).unref();
  return controller.signal;
}

/** A socket creates its timer internally, and `node:http` sets one for every connection. */
function patchSocketTimeouts() {
  const realSetTimeout = Socket.prototype.setTimeout;

  /** @this {any} */
  Socket.prototype.setTimeout = function setTimeout(delay, callback) {
    const key = Object.getOwnPropertySymbols(this).find((symbol) => symbol.description === "timeout");
    if (key === undefined || this.destroyed) return realSetTimeout.call(this, delay, callback);
    clear(this[key]);
    if (!Number.isFinite(delay) || delay <= 0) return realSetTimeout.call(this, delay, callback);

    // A real timer would stay in the event loop even if it were cleared at once.
    this.timeout = delay;
    this[key] = new Timeout(this._onTimeout.bind(this), Math.min(delay, MAX_DELAY_MS), [], false).unref();
    if (callback) this.once("timeout", callback);
    return this;
  };
}

function patchTimers() {
  const setTimeout = Object.assign(setter(false), { [promisify.custom]: pause });
  const functions = { setTimeout, setInterval: setter(true), clearTimeout: clear, clearInterval: clear };
  Object.assign(globalThis, functions);
  Object.assign(timers, functions);
  Object.assign(promises, { setTimeout: pause, setInterval: ticks });
  promises.scheduler.wait = (delay, options) => pause(delay, undefined, options);
  AbortSignal.timeout = timeoutSignal;
  patchSocketTimeouts();
}

/**
 * Makes real time pass until the returned function is called, because the event loop then has a timeout.
 * @returns {() => void}
 */
function holdRealTime() {
  const timer = real.setInterval(() => {}, HOLD_MS).unref();
  return () => real.clearInterval(timer);
}

module.exports = { holdRealTime, patchTimers };
