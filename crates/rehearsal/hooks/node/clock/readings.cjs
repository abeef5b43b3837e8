// Makes the clocks that JavaScript can read show the virtual time.
"use strict";

const os = require("node:os");
const { performance } = require("node:perf_hooks");
const stopwatch = require("../stopwatch.cjs");
const { DATE_OFFSET, now, report, standing } = require("./board.cjs");
const { shiftRealms } = require("./realms.cjs");

const NANOSECONDS = 1_000_000_000n;
// The readings run ahead of a standing clock by at most this many microseconds.
const MAX_LEAD = 100_000;
// A program that reads a standing clock this often is waiting for it.
const BUSY_WAIT_READINGS = 150_000;

const origin = now();
let last = origin;
// The standing time of the latest reading, and the number of readings at that time.
let instant = 0;
let count = 0;

/** Returns microseconds. While the clock stands, each reading is one later than the last, so that no duration is zero. */
function read() {
  const time = standing();
  if (!time) return (last = Math.max(last, now()));

  count = time === instant ? count + 1 : 1;
  instant = time;
  if (count === BUSY_WAIT_READINGS) report("busy_wait");
  return (last = Math.min(Math.max(time, last + 1), time + MAX_LEAD));
}

/** Returns the latest reading, which may be ahead of the shared time. */
function lastReading() {
  return last;
}

/**
 * Makes the next reading show that a whole delay has passed, even if the readings were ahead when its timer was set.
 * @param {number} time
 */
function advanceTo(time) {
  if (standing()) last = Math.max(last, time);
}

function shiftHrtime() {
  const bigint = () => BigInt(read()) * 1000n;

  /** @returns {[number, number]} */
  function hrtime([seconds, nanoseconds] = [0, 0]) {
    const passed = bigint() - BigInt(seconds) * NANOSECONDS - BigInt(nanoseconds);
    return [Number(passed / NANOSECONDS), Number(passed % NANOSECONDS)];
  }
  process.hrtime = Object.assign(hrtime, { bigint });
}

/** Marks and measures read the clock internally, unless they are given their times. */
function shiftPerformance() {
  const elapsed = () => (read() - origin) / 1000;
  const mark = performance.mark.bind(performance);
  const measure = /** @type {(...args: any[]) => any} */ (performance.measure.bind(performance));
  Object.defineProperty(performance, "timeOrigin", { value: (origin + DATE_OFFSET) / 1000, configurable: true });

  performance.now = elapsed;
  performance.mark = (name, options) => mark(name, { ...options, startTime: options?.startTime ?? elapsed() });
  performance.measure = (/** @type {string} */ name, /** @type {any} */ first, /** @type {unknown} */ end) => {
    const options = typeof first === "string" ? { start: first } : { ...first };
    if (options.duration === undefined) options.end ??= end ?? elapsed();
    return measure(name, options);
  };
}

function shiftClocks() {
  shiftRealms(() => read() + DATE_OFFSET);
  shiftHrtime();
  shiftPerformance();
  process.uptime = () => (read() - origin) / 1e6;
  Object.assign(os, { uptime: () => read() / 1e6 });

  stopwatch.now = () => (now() - origin) / 1000;
  stopwatch.dateOf = (reading) => (origin + Math.round(reading * 1000) + DATE_OFFSET) / 1e6;
}

module.exports = { advanceTo, lastReading, shiftClocks };
