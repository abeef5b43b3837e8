// Puts a Node process on the virtual clock of `brooks rehearse`. The Python package `clock` does the same for Python.
"use strict";

const { opendirSync } = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const { isMainThread } = require("node:worker_threads");
const { setSlot } = require("./board.cjs");

const HOUSEKEEPING = -1;
// The judge takes a timeout of this length for none.
const NEVER_MS = 2_000_000_000;

/** V8 has timers of its own, which would take real time. It sets the first one as soon as the heap grows. */
function exemptV8() {
  const { setFlagsFromString } = require("node:v8");
  setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${NEVER_MS}`);
  setFlagsFromString(`--memory-reducer-delay-ms=${NEVER_MS}`);

  // The second thread runs the delayed tasks. The folder lists the threads in the order of their creation.
  const threads = opendirSync("/proc/self/task");
  threads.readSync();
  const second = threads.readSync();
  threads.closeSync();
  if (second) setSlot(Number(second.name), HOUSEKEEPING);
}

if (isMainThread) exemptV8();
// Each of these modules keeps the functions that the ones before it have replaced.
require("./readings.cjs").shiftClocks();
require("./timers.cjs").patchTimers();
require("./schedule.cjs").openBell();
require("./contacts.cjs").watchContacts();
require("./children.cjs").orderChildren();
syncBuiltinESMExports();
