// Reads the dispatchers of undici, through which `fetch` sends its requests. They keep their settings under symbols.
"use strict";

// Node's own undici decides which global dispatcher `fetch` uses. Version 8, in Node 26, has a new one.
const GLOBAL_DISPATCHER = Symbol.for(`undici.globalDispatcher.${parseInt(process.versions.undici ?? "") >= 8 ? 2 : 1}`);

/** @type {WeakMap<object, unknown>} */
const twins = new WeakMap();

/**
 * Returns the dispatcher of a request, or undefined if Node has yet to create the default one.
 * @param {RequestInit | undefined} options
 * @returns {any}
 */
function dispatcherOf(options) {
  return Object(options).dispatcher ?? Reflect.get(globalThis, GLOBAL_DISPATCHER);
}

/**
 * @param {any} dispatcher
 * @param {string} name the description of a symbol
 * @returns {any}
 */
function member(dispatcher, name) {
  const symbol = Object.getOwnPropertySymbols(dispatcher ?? {}).find((key) => key.description === name);
  return symbol && dispatcher[symbol];
}

/**
 * Returns options under which `onConnection` is called when the request leaves the queue of a limited pool.
 * @param {RequestInit | undefined} options
 * @param {() => void} onConnection
 * @returns {RequestInit | undefined}
 */
function watchingQueue(options, onConnection) {
  const pool = dispatcherOf(options);
  if (!options || !(member(pool, "options")?.connections ?? member(pool, "connections"))) return options;

  let isRedirect = false;
  /**
   * @param {unknown} request
   * @param {any} handler
   */
  function dispatch(request, handler) {
    const name = handler.onRequestStart ? "onRequestStart" : "onConnect";
    const start = handler[name];
    if (!isRedirect) {
      handler[name] = (/** @type {unknown[]} */ ...args) => {
        onConnection();
        return start.apply(handler, args);
      };
    }
    isRedirect = true;
    return pool.dispatch(request, handler);
  }
  return Object.assign({}, options, { dispatcher: /** @type {any} */ ({ dispatch }) });
}

/**
 * Returns options for the stand-in, which needs no proxy and cannot share a connection between calls as HTTP/2 does.
 * Any other dispatcher stays, because its limit of connections acts on real calls too.
 * @param {RequestInit | undefined} options
 * @returns {RequestInit | undefined}
 */
function forStandIn(options) {
  const given = dispatcherOf(options);
  const isProxy = /Proxy/.test(given?.constructor.name ?? "");
  const settings = member(given, "options");
  if (!isProxy && !(settings?.allowH2 && settings.pipelining > 1)) return options;

  if (!twins.has(given)) {
    const plain = isProxy ? (member(given, "proxy agent") ?? member(given, "no proxy agent")) : given;
    twins.set(given, plain && new plain.constructor());
  }
  return Object.assign({}, options, { dispatcher: /** @type {any} */ (twins.get(given)) });
}

module.exports = { forStandIn, watchingQueue };
