// Reports each contact with a clock that cannot be shifted. The run then starts again in real time.
"use strict";

const childProcess = require("node:child_process");
const fs = require("node:fs");
const { Server, Socket } = require("node:net");
const { basename } = require("node:path");
const { HOOKS, REFUSING_PORT, STAND_IN_PORT, STARTED, STOPS_AT_CONTACT, report } = require("./board.cjs");
const { withoutTimers } = require("./schedule.cjs");
const { holdRealTime } = require("./timers.cjs");

const FILE_TIMES = ["atime", "mtime", "ctime", "birthtime"].flatMap((name) => [name, `${name}Ms`, `${name}Ns`]);
// The kernel takes the times of files from a clock that lags by up to one tick.
const TICK_MS = 10;
// These databases have date functions in native code.
const NATIVE_CLOCK = /sqlite|duckdb|libsql/i;
// brooks ends the run long before this.
const UNTIL_STOPPED_MS = 60_000;

// The processes of tsx talk to each other here, in the temporary folder of the run.
const OWN_SOCKETS = `${process.env.TMPDIR}/tsx-`;

const reported = new Set();

/** @param {string | { library: string }} contact */
function reportContact(contact) {
  const key = JSON.stringify(contact);
  if (!reported.has(key)) report({ contact });
  reported.add(key);
}

/**
 * Replaces a method with a wrapper, which gets a function that calls the real one, the arguments and the receiver.
 * @param {any} owner
 * @param {string} name
 * @param {(call: (...args: any[]) => any, args: any[], receiver: any) => any} wrapper
 */
function wrap(owner, name, wrapper) {
  owner[name] = new Proxy(owner[name], {
    apply: (real, receiver, args) => wrapper((...given) => Reflect.apply(real, receiver, given), args, receiver),
  });
}

/** The server must not get a request from a run that is made again. */
function reportConnection() {
  reportContact("server");
  if (STOPS_AT_CONTACT) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, UNTIL_STOPPED_MS);
}

/** @param {any} address a path, a port or an object of options */
function isOwnSocket(address) {
  const path = typeof address === "string" ? address : address?.path;
  return typeof path === "string" && path.startsWith(OWN_SOCKETS);
}

function watchSockets() {
  wrap(Socket.prototype, "connect", (call, args, socket) => {
    // `net.connect` passes its arguments as one array.
    const [first, second] = args.flat();
    const { host, port } = typeof first === "object" && first !== null ? first : { host: second, port: first };
    const ownPort = host === "127.0.0.1" ? Number(port) : undefined;
    if (ownPort !== STAND_IN_PORT && !isOwnSocket(first)) {
      if (ownPort !== REFUSING_PORT) reportConnection();
      socket.once("close", holdRealTime());
    }
    return call(...args);
  });

  wrap(Server.prototype, "listen", (call, args, server) => {
    if (!isOwnSocket(args[0])) {
      reportContact("server");
      server.once("close", holdRealTime());
    }
    return call(...args);
  });
  require("node:diagnostics_channel").subscribe("udp.socket", () => reportContact("server"));
}

/**
 * @param {unknown[]} words
 * @param {Record<string, unknown>} variables
 */
function reportCommand(words, variables) {
  const hasHooks = ["PYTHONPATH", "NODE_OPTIONS"].every((name) => String(variables[name]).includes(basename(HOOKS)));
  report({ command: { words: words.map(String), has_hooks: hasHooks } });
}

function watchCommands() {
  wrap(childProcess.ChildProcess.prototype, "spawn", (call, [options]) => {
    const pairs = (options.envPairs ?? []).map((/** @type {string} */ pair) => pair.split(/=(.*)/s));
    reportCommand([options.file, ...(options.args ?? []).slice(1)], Object.fromEntries(pairs));
    return call(options);
  });

  for (const name of ["spawnSync", "execFileSync", "execSync"]) {
    wrap(childProcess, name, (call, args) => {
      const words = [args[0], ...(Array.isArray(args[1]) ? args[1] : [])];
      const options = args.slice(1).find((arg) => arg && !Array.isArray(arg)) ?? {};
      const isLine = name === "execSync" || options.shell;
      reportCommand(isLine ? ["sh", "-c", words.join(" ")] : words, options.env ?? process.env);
      return withoutTimers(() => call(...args));
    });
  }
}

/**
 * Reading a time counts, and `stat` itself does not, because it is mostly called for other reasons.
 * @param {any} status
 */
function watchTimes(status) {
  if (!(Number(status?.mtimeMs) >= STARTED * 1000 - TICK_MS)) return status;

  const values = FILE_TIMES.filter((name) => name in status).map((name) => [name, status[name]]);
  for (let [name, value] of values) {
    function get() {
      reportContact("file_time");
      return value;
    }
    const set = (/** @type {unknown} */ other) => (value = other);
    Object.defineProperty(status, name, { get, set, configurable: true, enumerable: true });
  }
  return status;
}

function watchFileTimes() {
  /** @type {Parameters<typeof wrap>[2]} */
  const afterPromise = (call, args) => call(...args).then(watchTimes);

  for (const name of ["stat", "lstat", "fstat"]) {
    wrap(fs, `${name}Sync`, (call, args) => watchTimes(call(...args)));
    wrap(fs, name, (call, args) => {
      const callback = args.at(-1);
      if (typeof callback !== "function") return call(...args);
      const watched = (/** @type {unknown} */ error, /** @type {unknown} */ status) => callback(error, watchTimes(status));
      return call(...args.slice(0, -1), watched);
    });
  }
  wrap(fs.promises, "stat", afterPromise);
  wrap(fs.promises, "lstat", afterPromise);
  wrap(fs.promises, "open", async (call, args) => {
    const handle = await call(...args);
    wrap(handle, "stat", afterPromise);
    return handle;
  });
}

function watchLibraries() {
  wrap(process, "dlopen", (call, args) => {
    const [library] = String(args[1]).match(NATIVE_CLOCK) ?? [];
    if (library) reportContact({ library });
    return call(...args);
  });
  process.on("exit", () => {
    const loaded = /** @type {any} */ (process).moduleLoadList ?? [];
    if (loaded.includes("NativeModule sqlite")) reportContact({ library: "node:sqlite" });
  });
}

function watchContacts() {
  watchSockets();
  watchCommands();
  watchFileTimes();
  watchLibraries();
}

module.exports = { watchContacts };
