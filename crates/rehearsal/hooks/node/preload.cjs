// Notes each HTTP attempt at a model, for `brooks record`. It hooks `fetch`, undici, and `node:http` with `node:https`.
"use strict";

if (process.env.BROOKS_CHANCE) require("./chance.cjs").seedChance();
startVirtualClock();

const { IS_REHEARSAL, begin, finishOpenCalls, report, safely } = require("./calls.cjs");
const { watchingQueue } = require("./dispatchers.cjs");
const { watchSockets } = require("./sockets.cjs");
const { before, bytesOf, decompress, failureOf, headersOf, isRequest } = require("./taps.cjs");
const { hookUndici } = require("./undici.cjs");
const { watchUnseenClients } = require("./unseen.cjs");

/** @typedef {NonNullable<ReturnType<typeof begin>>} Call */
/** @typedef {import("node:http").ClientRequest} ClientRequest */
/** @typedef {import("node:http").IncomingMessage} IncomingMessage */

// A body is read this far ahead of the program, so that a call ends when its last chunk arrives.
const READ_AHEAD_BYTES = 1 << 20;

/**
 * @param {string | URL | Request} input
 * @param {RequestInit} [options]
 */
function beginFetch(input, options) {
  const request = isRequest(input) ? input : undefined;
  let url;
  try {
    url = new URL(request?.url ?? String(input));
  } catch {
    // `fetch` reports an invalid URL itself.
    return undefined;
  }

  const call = begin(options?.method ?? request?.method ?? "GET", url.host, url.pathname);
  if (!call) return undefined;

  call.address = url.href;
  call.port = Number(url.port) || null;
  call.headers = headersOf(options?.headers ?? request?.headers);
  const kind = Object(options?.body)[Symbol.toStringTag];
  if (kind === "FormData" || kind === "URLSearchParams") {
    // No model takes a form, so this marks the request as one to a tool.
    call.request = bytesOf((kind === "URLSearchParams" && String(options?.body)) || "form=");
  } else if (options?.body) {
    call.request = bytesOf(options.body);
  } else if (request && !request.bodyUsed) {
    // The copy is complete once the body has been sent, and so before the call ends.
    request.clone().arrayBuffer().then((body) => (call.request = bytesOf(body)), () => {});
  }
  return call;
}

/**
 * Returns a stream that passes a body through to the program. `Response.clone` would keep a cancelled stream running.
 * @param {Call} call
 * @param {ReadableStream<Uint8Array>} body
 */
function tapped(call, body) {
  const reader = body.getReader();
  let isCancelled = false;

  async function nextChunk() {
    try {
      // A stream of bytes accepts no empty chunk.
      for (;;) {
        const { done, value } = await reader.read();
        if (done || value.length > 0) return value;
      }
    } catch (error) {
      call.finish(failureOf(error));
      throw error;
    }
  }

  /** @param {ReadableByteStreamController} controller */
  async function pull(controller) {
    const chunk = await nextChunk();
    if (isCancelled) return;
    if (chunk) {
      call.receive(chunk);
      controller.enqueue(new Uint8Array(chunk));
    } else {
      call.end();
      controller.close();
      controller.byobRequest?.respond(0);
    }
  }

  /** @param {unknown} reason */
  function cancel(reason) {
    isCancelled = true;
    call.finish();
    return reader.cancel(reason);
  }

  return new ReadableStream({ type: "bytes", pull, cancel }, { highWaterMark: READ_AHEAD_BYTES });
}

/**
 * Gives a response the properties of the original that its constructor cannot set. Its clones get them too.
 * @param {Response} copy
 * @param {Response} original
 * @returns {Response}
 */
function resembling(copy, original) {
  const { url, redirected, type, headers } = original;
  const clone = () => resembling(Object.getPrototypeOf(copy).clone.call(copy), original);
  for (const [name, value] of Object.entries({ url, redirected, type, headers, clone })) {
    Object.defineProperty(copy, name, { value, configurable: true, writable: true });
  }
  return copy;
}

/**
 * @param {Call} call
 * @param {Response} response
 */
function watchFetch(call, response) {
  call.answer(response.status, [...response.headers]);
  // `Response` cannot be constructed with a higher status.
  if (!response.body || response.status > 599) {
    call.finish();
    return response;
  }
  const SameResponse = /** @type {typeof Response} */ (response.constructor);
  return resembling(new SameResponse(tapped(call, response.body), response), response);
}

/** @param {{ fetch: typeof fetch }} owner */
function patchFetch(owner = globalThis) {
  const original = owner.fetch;
  // Node has had `fetch` since version 18.
  if (!original) return;

  owner.fetch = function fetch(input, options = undefined) {
    const call = safely("fetch", () => beginFetch(input, options));
    if (!call) return original(input, options);

    // A wait for a free connection is the client's own queue.
    const watched = safely("fetch", () => watchingQueue(options, () => call.restart()));
    return original(input, watched ?? options).then(
      (response) => safely("fetch", () => watchFetch(call, response)) ?? response,
      (error) => {
        call.finish(failureOf(error));
        throw error;
      },
    );
  };
}

/**
 * @param {Call} call
 * @param {IncomingMessage} response
 */
function watchResponse(call, response) {
  call.answer(response.statusCode ?? 0, Object.entries(response.headers));
  // axios deletes this header when it decompresses the body.
  const encoding = response.headers["content-encoding"];
  call.decode = (raw) => decompress(encoding, raw);
  // A listener for `data` would start the flow before the program is ready.
  before(response, "push", (_, chunk) => (chunk === null ? call.end() : call.receive(chunk)));
}

/**
 * Follows the events of a request. A listener would change how Node treats an event that the program does not handle.
 * @param {Call} call
 * @param {ClientRequest} request
 */
function watchRequest(call, request) {
  let isAbandoned = false;
  before(request, "destroy", (_, error) => (isAbandoned ||= !error));
  before(request, "emit", (_, event, value) => {
    if (event === "socket") {
      // A wait for a free connection is the client's own queue.
      call.restart();
    } else if (event === "response") {
      call.port = value.socket?.remotePort ?? null;
      watchResponse(call, value);
      before(value, "destroy", (response, error) => (isAbandoned ||= !error && !response.aborted));
    } else if (event === "error") {
      call.finish(isAbandoned ? "error_cancelled" : failureOf(value));
    } else if (event === "close") {
      call.finish(isAbandoned ? undefined : "error");
    }
  });
}

function patchHttp() {
  const { prototype } = require("node:http").ClientRequest;
  /** @type {WeakMap<ClientRequest, Call | undefined>} */
  const calls = new WeakMap();

  /**
   * @param {ClientRequest} request
   * @param {unknown} chunk
   */
  function send(request, chunk) {
    if (!calls.has(request)) {
      const call = begin(request.method, String(request.getHeader("host") ?? request.host), request.path);
      calls.set(request, call);
      if (call) {
        call.address = request.path;
        call.headers = headersOf(request.getHeaders());
        watchRequest(call, request);
      }
    }
    calls.get(request)?.request.push(...bytesOf(chunk));
  }

  before(prototype, "write", send);
  before(prototype, "end", send);
}

/** Notices a connection of Node's own `WebSocket` to a model, which cannot be recorded. */
function watchWebSockets() {
  require("node:diagnostics_channel").subscribe?.("undici:request:create", (/** @type {any} */ { request }) => {
    if (request?.upgrade) safely("WebSocket", () => begin("GET", "", request.path));
  });
}

function startVirtualClock() {
  const { existsSync, rmSync } = require("node:fs");
  const folder = require("node:path").join(__dirname, "..", "clock");
  try {
    if (existsSync(folder)) require("./clock/index.cjs");
  } catch {
    // The calls must still be redirected. Without this file, the judge uses real time.
    rmSync(`${folder}/reports`, { force: true });
  }
}

if (process.env.BROOKS_SANDBOX) require("./writes.cjs").guardWrites();
const PATCHES = {
  fetch: patchFetch,
  "node:child_process": watchUnseenClients,
  "node:http": patchHttp,
  "node:net": watchSockets,
  undici: () => hookUndici(patchFetch),
  WebSocket: watchWebSockets,
};
for (const [name, patch] of Object.entries(PATCHES)) {
  try {
    patch();
  } catch {
    report("unhooked", name);
  }
}
if (IS_REHEARSAL) {
  const { redirectFetch, redirectHttp } = require("./redirects.cjs");
  redirectFetch();
  redirectHttp();
}
if (process.env.BROOKS_REFUSED_HOSTS) require("./guard.cjs").guardSockets();
process.on("exit", finishOpenCalls);
report("loaded", "node");
