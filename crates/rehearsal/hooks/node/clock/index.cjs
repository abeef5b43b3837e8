// Puts a Node process on the virtual clock of `brooks rehearse`. The Python package `clock` does the same for Python.
"use strict";

const { opendirSync } = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const { isMainThread } = require("node:worker_threads");
const { setSlot } = require("./board.cjs");

const HOUSEKEEPING = -1;

/** V8 has timers of its own, which would prevent all jumps. */
function exemptV8() {
  // brooks may have added this flag, and a worker would refuse it.
  process.execArgv = process.execArgv.filter((flag) => flag !== "--no-memory-reducer");
  // Without that flag, this at least prevents the timer of 8 s that V8 sets at the start.
  require("node:v8").setFlagsFromString("--no-memory-reducer-for-small-heaps");

  // The second thread runs the delayed tasks. The folder lists the threads in the order of their creation.
  const threads = opendirSync("/proc/self/task");
  threads.readSync();
  const second = threads.readSync();
  threads.closeSync();
  if (second) setSlot(Number(second.name), HOUSEKEEPING);
}

// Each of these modules keeps the functions that the ones before it have replaced.
require("./readings.cjs").shiftClocks();
require("./timers.cjs").patchTimers();
require("./schedule.cjs").openBell();
require("./contacts.cjs").watchContacts();
syncBuiltinESMExports();
if (isMainThread) exemptV8();
