// Sends the model calls of `fetch`, `node:http` and `node:https` to the stand-in server of `brooks rehearse`.
//
// Only the address changes, so the program's own pools, retries and timeouts still act. These wrappers go around those
// of preload.cjs, which therefore record the new address. They swallow no error, because the call would then reach the
// provider.
"use strict";

const http = require("node:http");
const https = require("node:https");
const { syncBuiltinESMExports } = require("node:module");
const { urlToHttpOptions } = require("node:url");
const { HOST, ORIGIN, PORT, movedPath } = require("./stand_in.cjs");

/**
 * @param {Request} request
 * @param {string} url
 */
async function withAddress(request, url) {
  const { method, headers, signal } = request;
  return new Request(url, { method, headers, signal, body: await request.arrayBuffer() });
}

function redirectFetch() {
  const send = globalThis.fetch;
  if (!send) return;

  globalThis.fetch = function fetch(input, options = undefined) {
    const request = input instanceof Request ? input : undefined;
    const path = movedPath(options?.method ?? request?.method ?? "GET", request?.url ?? String(input), options?.body);
    if (!path) return send(input, options);

    // Any other dispatcher stays, because it may limit the connections.
    const isProxied = /Proxy/.test(Object(options).dispatcher?.constructor.name ?? "");
    const direct = isProxied ? { ...options, dispatcher: undefined } : options;
    if (!request) return send(ORIGIN + path, direct);
    return withAddress(request, ORIGIN + path).then((moved) => send(moved, direct));
  };
}

/** @type {WeakMap<object, http.Agent>} */
const twins = new WeakMap();

/**
 * Returns an agent without TLS or a proxy that has the same limits as the given one.
 * @param {any} agent
 */
function twinOf(agent) {
  if (!twins.has(agent)) {
    const { keepAlive, maxSockets, maxTotalSockets } = agent;
    twins.set(agent, new http.Agent({ keepAlive, maxSockets, maxTotalSockets, timeout: agent.options?.timeout }));
  }
  return twins.get(agent);
}

function redirectHttp() {
  const sendPlain = http.request;
  for (const library of [http, https]) {
    const send = library.request;

    /** @param {any[]} args a URL, options and a callback, each of which may be missing */
    function request(...args) {
      const hasUrl = typeof args[0] === "string" || args[0] instanceof URL;
      const given = args.slice(hasUrl ? 1 : 0).find((arg) => typeof arg === "object");
      const options = { ...(hasUrl ? urlToHttpOptions(new URL(args[0])) : {}), ...given };
      const server = `${library === https ? "https" : "http"}://${options.hostname ?? options.host}`;
      const path = movedPath(options.method ?? "GET", options.path ?? "/", undefined, server);
      if (!path) return Reflect.apply(send, library, args);

      const address = { protocol: "http:", host: HOST, hostname: HOST, port: PORT, path, socketPath: undefined };
      const agent = options.agent === false ? false : twinOf(options.agent ?? library.globalAgent);
      const callback = args.find((arg) => typeof arg === "function");
      return sendPlain({ ...options, ...address, agent, createConnection: undefined }, callback);
    }
    Object.assign(library, { request });
  }
  syncBuiltinESMExports();
}

module.exports = { redirectFetch, redirectHttp };
