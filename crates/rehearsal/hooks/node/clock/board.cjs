// The files that are shared with the judge. crates/rehearsal/src/clock/linux/board.rs describes them.
"use strict";

const { appendFileSync, constants, openSync, readSync, readlinkSync, rmSync, writeSync } = require("node:fs");
const { basename, join } = require("node:path");

const HOOKS = join(__dirname, "..", "..");
const FOLDER = join(HOOKS, "clock");
const THREAD = Number(basename(readlinkSync("/proc/thread-self")));
const HEADER_SLOTS = 7;

const board = openSync(join(FOLDER, "board"), "r+");
const header = new Float64Array(HEADER_SLOTS);

const realHrtime = process.hrtime.bigint;

/** Returns the time of a standing clock in microseconds, or 0 once it flows. */
function standing() {
  readSync(board, header, 0, header.byteLength, 0);
  return header[0];
}

/** Returns the time that all threads share, in microseconds. */
function now() {
  return standing() || Number(realHrtime() / 1000n) + header[1];
}

standing();
const [, , DATE_OFFSET, STARTED, STAND_IN_PORT, REFUSING_PORT, STOPS_AT_CONTACT] = header;

/**
 * @param {number} thread
 * @param {number} value
 */
function setSlot(thread, value) {
  const slot = Float64Array.of(value);
  writeSync(board, slot, 0, slot.byteLength, slot.byteLength * (HEADER_SLOTS + thread));
}

/**
 * Appends a line of JSON to the reports, or else deletes them, which needs no descriptor and no space.
 * @param {object | string} line
 */
function report(line) {
  const path = join(FOLDER, "reports");
  try {
    const flag = /** @type {any} */ (constants.O_WRONLY | constants.O_APPEND);
    appendFileSync(path, `${JSON.stringify(line)}\n`, { flag });
  } catch {
    rmSync(path, { force: true });
  }
}

module.exports = {
  DATE_OFFSET, FOLDER, HOOKS, REFUSING_PORT, STAND_IN_PORT, STARTED, STOPS_AT_CONTACT, THREAD,
  now, report, setSlot, standing,
};
