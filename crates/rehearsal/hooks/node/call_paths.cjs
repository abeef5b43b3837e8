// Finds the frames of the program's own code that lead to a call. call_paths.py does the same for Python.
"use strict";

const { findSourceMap } = require("node:module");

const MAX_FRAMES = 20;
// The frames of libraries count towards this.
const STACK_LIMIT = 100;

/** @typedef {[file: string, name: string, line: number]} Frame */

/**
 * The latest path that began with each list of frames.
 *
 * A function loses its callers at its first `await`, and V8 then names the code that awaits it. Without this, the first
 * call of a worker's loop and its later calls would be different steps.
 * @type {Map<string, Frame[]>}
 */
const pathsByStart = new Map();

/** @returns {any[]} the call sites of V8 */
function callSites() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  // `Reflect.set` does not throw if the program has frozen `Error`.
  Reflect.set(Error, "prepareStackTrace", (/** @type {unknown} */ _, /** @type {unknown} */ sites) => sites);
  Reflect.set(Error, "stackTraceLimit", STACK_LIMIT);
  const { stack } = new Error();
  Reflect.set(Error, "prepareStackTrace", prepareStackTrace);
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  return Array.isArray(stack) ? stack : [];
}

/** @param {any} site */
function isOwn(site) {
  const path = site.getFileName() ?? "";
  return /[\\/]/.test(path) && !path.startsWith("node:") && !path.startsWith(__dirname) && !/node_modules/.test(path);
}

/**
 * @param {any} site
 * @returns {Frame}
 */
function frameOf(site) {
  const file = site.getFileName().replace(/.*[\\/]|\?.*/g, "");
  const line = site.getLineNumber() ?? 0;
  // tsx compiles a file to a single line.
  const origin = findSourceMap(site.getFileName())?.findOrigin(line, site.getColumnNumber() ?? 0);
  return [file, site.getFunctionName() || "<anonymous>", origin && "lineNumber" in origin ? origin.lineNumber : line];
}

/** Returns the frames, innermost first. */
function callPath() {
  const sites = callSites().filter(isOwn);
  const running = sites.filter((site) => !site.isAsync()).map(frameOf);
  // Recursion counts once.
  const distinct = new Map(sites.map(frameOf).map((frame) => [String(frame), frame]));
  const path = pathsByStart.get(String(running)) ?? [...distinct.values()].slice(0, MAX_FRAMES);

  for (let length = 1; length < running.length; length++) {
    pathsByStart.set(String(running.slice(0, length)), path);
  }
  return path;
}

module.exports = { callPath };
