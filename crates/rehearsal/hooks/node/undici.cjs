// Hooks the package undici: its `fetch`, and the dispatchers through which `request`, `stream` and `Client` send.
"use strict";

const Module = require("node:module");
const { IS_REHEARSAL, begin, report, safely } = require("./calls.cjs");
const { before, bytesOf, decompress, failureOf, headersOf } = require("./taps.cjs");

/** @typedef {NonNullable<ReturnType<typeof begin>>} Call */

const MAIN_FILE = /[\\/]undici[\\/]index\.js$/;
// Marks the options of a request, which an agent passes on to a pool, and a pool to a client.
const IS_SEEN = Symbol("seen by brooks");

const hookedClasses = new WeakSet();

/**
 * Returns the pairs of an object, or of a list in which names and values alternate.
 * @param {unknown} headers
 * @returns {[string, string][]}
 */
function pairsOf(headers) {
  if (!Array.isArray(headers)) return headersOf(headers);
  const texts = headers.flat().map(String);
  return headersOf(texts.flatMap((name, index) => (index % 2 ? [] : [[name, texts[index + 1]]])));
}

/**
 * Passes the events of a reply to its call. undici 7 has renamed them, and has put a controller first.
 * @param {Call} call
 * @param {any} handler
 */
function watchHandler(call, handler) {
  /**
   * @param {number} status
   * @param {unknown} headers
   */
  function answer(status, headers) {
    if (status < 200) return;
    const pairs = headersOf(pairsOf(headers).map(([name, value]) => [name.toLowerCase(), value]));
    call.answer(status, pairs);
    call.decode = (raw) => decompress(new Map(pairs).get("content-encoding"), raw);
  }

  /** @type {[string, string, (...args: any[]) => void][]} */
  const events = [
    ["onRequestStart", "onConnect", () => call.restart()],
    ["onResponseStart", "onHeaders", answer],
    ["onResponseData", "onData", (chunk) => call.receive(chunk)],
    ["onResponseEnd", "onComplete", () => call.end()],
    ["onResponseError", "onError", (error) => call.finish(failureOf(error))],
  ];
  for (const [name, oldName, action] of events) {
    if (handler[name]) before(handler, name, (_, _controller, ...args) => action(...args));
    else if (handler[oldName]) before(handler, oldName, (_, ...args) => action(...args));
  }
}

/**
 * @param {string} origin
 * @param {any} options
 * @param {any} handler
 */
function watchRequest(origin, options, handler) {
  const url = new URL(origin);
  const call = begin(options.method, url.host, options.path);
  if (!call) return;
  const query = options.query ? `?${new URLSearchParams(options.query)}` : "";
  call.address = url.origin + options.path + query;
  call.port = Number(url.port) || null;
  call.headers = pairsOf(options.headers);
  call.request = bytesOf(options.body);
  watchHandler(call, handler);
}

/**
 * Hooks the class from which a dispatcher has its method `dispatch`.
 * @param {any} undici
 * @param {any} dispatcher
 */
function hookDispatcher(undici, dispatcher) {
  let base = dispatcher;
  while (!Object.hasOwn(base, "dispatch")) base = Object.getPrototypeOf(base);
  if (hookedClasses.has(base)) return;
  hookedClasses.add(base);

  const dispatch = base.dispatch;
  /** @type {WeakMap<object, any>} */
  const twins = new WeakMap();

  /**
   * @this {any}
   * @param {any} given
   * @param {any} handler
   */
  function hooked(given, handler) {
    // `fetch` has its own hook. Its handler is a plain object, and its body is a generator.
    const isFetch = handler?.constructor === Object || given?.body?.[Symbol.toStringTag] === "AsyncGenerator";
    const symbols = Object.getOwnPropertySymbols(this);
    const own = this[symbols.find((symbol) => symbol.description === "url") ?? ""];
    const origin = String(own ?? given?.origin ?? "");
    if (isFetch || !given?.path || given[IS_SEEN] || !URL.canParse(origin)) return dispatch.call(this, given, handler);

    const options = { ...given, [IS_SEEN]: true };
    const standIn = IS_REHEARSAL ? require("./stand_in.cjs") : undefined;
    const path = standIn?.movedPath(options.method, options.path, options.body, origin);
    if (!standIn || !path) {
      safely("undici", () => watchRequest(origin, options, handler));
      return dispatch.call(this, options, handler);
    }

    // A client, a pool and a proxy are bound to their own server. Their twin has the same number of connections.
    if (!twins.has(this)) {
      const limit = this[symbols.find((symbol) => symbol.description === "connections") ?? ""];
      const connections = this instanceof undici.Client ? 1 : limit;
      twins.set(this, this.constructor === undici.Agent ? this : new undici.Agent({ connections }));
    }
    Object.assign(options, { origin: standIn.ORIGIN, path });
    safely("undici", () => watchRequest(standIn.ORIGIN, options, handler));
    return twins.get(this).dispatch(options, handler);
  }
  base.dispatch = hooked;
}

/**
 * Hooks each copy of the package as soon as it has been loaded.
 * @param {(owner: { fetch: typeof fetch }) => void} patchFetch
 */
function hookUndici(patchFetch) {
  const { prototype } = /** @type {any} */ (Module);
  const load = prototype.load;

  /**
   * @this {{ exports: any }}
   * @param {any[]} args
   */
  function loadAndHook(...args) {
    const result = Reflect.apply(load, this, args);
    if (!MAIN_FILE.test(args[0])) return result;
    try {
      patchFetch(this.exports);
      if (IS_REHEARSAL) require("./redirects.cjs").redirectFetch(this.exports);
      const undici = this.exports;
      hookDispatcher(undici, undici.Agent.prototype);
      // The global dispatcher may come from the copy of undici inside Node.
      for (const name of ["pipeline", "request", "stream"]) {
        before(undici, name, () => hookDispatcher(undici, undici.getGlobalDispatcher()));
      }
    } catch {
      report("unhooked", "undici");
    }
    return result;
  }
  prototype.load = loadAndHook;
}

module.exports = { hookUndici };
