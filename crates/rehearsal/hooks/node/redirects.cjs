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
const { forStandIn } = require("./dispatchers.cjs");
const { isForOtherService } = require("./endpoints.cjs");
const { HOST, ORIGIN, PORT, movedPath } = require("./stand_in.cjs");
const { isRequest } = require("./taps.cjs");

const STAND_IN = { protocol: "http:", host: HOST, hostname: HOST, port: PORT, socketPath: undefined };

/** @param {{ fetch: typeof fetch }} owner */
function redirectFetch(owner = globalThis) {
  const send = owner.fetch;
  if (!send) return;

  /**
   * @param {Request} request
   * @param {RequestInit | undefined} options
   * @param {(body: unknown) => string | undefined} pathFor returns the path at the stand-in
   */
  async function sendRequest(request, options, pathFor) {
    const { method, headers, signal } = request;
    const body = options?.body ?? (request.body && (await request.clone().arrayBuffer()));
    const path = pathFor(body);
    if (!path) return send(request, options);
    return send(ORIGIN + path, { method, headers, signal, ...forStandIn(options), body });
  }

  owner.fetch = function fetch(input, options = undefined) {
    const request = isRequest(input) ? input : undefined;
    const [method, url] = [options?.method ?? request?.method ?? "GET", request?.url ?? String(input)];
    const path = movedPath(method, url, options?.body);
    if (!path) return send(input, options);
    // Only now does the stack hold the program's frames, so a model call keeps this path.
    const pathFor = (/** @type {unknown} */ body) => {
      return isForOtherService(path, body) ? movedPath(method, url, body) : path;
    };
    return request ? sendRequest(request, options, pathFor) : send(ORIGIN + path, forStandIn(options));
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

/**
 * Returns an agent that gives its request no connection until the start of the body shows whether it is a model call.
 * @param {any} agent the agent of the request
 * @param {(body: unknown) => string | undefined} pathFor returns the path at the stand-in
 */
function waitingAgent(agent, pathFor) {
  /**
   * @param {any} request
   * @param {object} options
   */
  function addRequest(request, options) {
    let isConnecting = false;

    /** @param {unknown} [body] */
    function connect(body) {
      if (isConnecting) return;
      isConnecting = true;
      const path = pathFor(body);
      request.agent = path ? twinOf(agent) : agent;
      request.path = path ?? request.path;
      request.agent.addRequest(request, path ? { ...options, ...STAND_IN } : options);
    }

    for (const name of ["write", "end", "flushHeaders"]) {
      const method = request[name];
      request[name] = (/** @type {unknown[]} */ ...args) => {
        connect(args[0]);
        return method.apply(request, args);
      };
    }
    // The program may wait for the connection before it writes.
    setImmediate(connect);
  }
  return Object.create(agent, { addRequest: { value: addRequest } });
}

/**
 * Returns true if the path of a request can still be changed when its body is written.
 * @param {any} options
 */
function canWaitForBody({ headers, createConnection }) {
  const hasExpect = Object.keys(headers ?? {}).some((name) => name.toLowerCase() === "expect");
  return !Array.isArray(headers) && !hasExpect && !createConnection;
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
      const port = options.port ? `:${options.port}` : "";
      const server = `${library === https ? "https" : "http"}://${options.hostname ?? options.host}${port}`;
      const pathFor = (/** @type {unknown} */ body) => {
        return movedPath(options.method ?? "GET", options.path ?? "/", body, server);
      };
      const path = pathFor(undefined);
      if (!path) return Reflect.apply(send, library, args);

      const agent = options.agent === false ? new library.Agent() : (options.agent ?? library.globalAgent);
      const callback = args.find((arg) => typeof arg === "function");
      if (canWaitForBody(options)) return send({ ...options, agent: waitingAgent(agent, pathFor) }, callback);
      return sendPlain({ ...options, ...STAND_IN, path, agent: twinOf(agent), createConnection: undefined }, callback);
    }
    // The original `get` would call the original `request`.
    const get = (/** @type {any[]} */ ...args) => request(...args).end();
    Object.assign(library, { get, request });
  }
  syncBuiltinESMExports();
}

module.exports = { redirectFetch, redirectHttp };
