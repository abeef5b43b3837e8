// The clocks by which calls are timed. The virtual clock replaces them with readings that never run ahead.
"use strict";

const { performance } = require("node:perf_hooks");

module.exports = {
  /** Returns milliseconds. */
  now: () => performance.now(),
  /** Returns the seconds since 1970 for such a reading. */
  dateOf: (/** @type {number} */ reading) => (performance.timeOrigin + reading) / 1000,
};
