// Adds the offset to the clocks that JavaScript can read.
"use strict";

const os = require("node:os");
const { performance } = require("node:perf_hooks");
const { offset } = require("./board.cjs");

const NANOSECONDS = 1_000_000_000n;

function shiftDate() {
  const RealDate = Date;
  const realNow = Date.now;
  const now = () => realNow() + Math.round(offset());
  RealDate.now = now;
  globalThis.Date = new Proxy(RealDate, {
    apply: () => new RealDate(now()).toString(),
    construct: (_, args, target) => Reflect.construct(RealDate, args.length > 0 ? args : [now()], target),
  });
  RealDate.prototype.constructor = Date;
}

function shiftHrtime() {
  const realBigint = process.hrtime.bigint;
  const bigint = () => realBigint() + BigInt(Math.round(offset() * 1e6));

  /** @returns {[number, number]} */
  function hrtime([seconds, nanoseconds] = [0, 0]) {
    const passed = bigint() - BigInt(seconds) * NANOSECONDS - BigInt(nanoseconds);
    return [Number(passed / NANOSECONDS), Number(passed % NANOSECONDS)];
  }
  process.hrtime = Object.assign(hrtime, { bigint });
}

function shiftClocks() {
  shiftDate();
  shiftHrtime();

  const realNow = performance.now.bind(performance);
  performance.now = () => realNow() + offset();
  for (const owner of [process, os]) {
    const realUptime = owner.uptime;
    Object.assign(owner, { uptime: () => realUptime() + offset() / 1000 });
  }
}

module.exports = { shiftClocks };
