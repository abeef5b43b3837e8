// What the hooks of all HTTP libraries share.
"use strict";

const { safely } = require("./calls.cjs");

/**
 * Returns a copy of a request's body, unless it is a stream or a form.
 * @param {unknown} body
 * @returns {Buffer[]}
 */
function bytesOf(body) {
  if (typeof body === "string") return [Buffer.from(body)];
  if (body instanceof ArrayBuffer) return [Buffer.from(body.slice(0))];
  if (ArrayBuffer.isView(body)) return [Buffer.from(new Uint8Array(body.buffer, body.byteOffset, body.byteLength))];
  return [];
}

/** @param {unknown} error */
function failureOf(error) {
  return error instanceof Error && error.name === "AbortError" ? "error_cancelled" : "error";
}

/**
 * Lists the headers of a request. An iterator is left alone, because the request could not use it afterwards.
 * @param {any} headers an object, a list of pairs, or an instance of `Headers`
 * @returns {[string, string][]}
 */
function headersOf(headers) {
  if (!headers || typeof headers.next === "function") return [];
  const pairs = headers[Symbol.iterator] ? [...headers] : Object.entries(headers);
  return pairs.map((pair) => [String(pair?.[0]), String(pair?.[1])]);
}

/**
 * Runs `action` with the receiver and the arguments of a method, just before that method.
 * @param {any} owner
 * @param {string} name
 * @param {(receiver: any, ...args: any[]) => void} action
 */
function before(owner, name, action) {
  const method = owner[name];
  /**
   * @this {unknown}
   * @param {unknown[]} args
   */
  function wrapper(...args) {
    safely(name, () => action(this, ...args));
    return method.apply(this, args);
  }
  Object.defineProperty(owner, name, { value: wrapper, configurable: true, writable: true });
}

/**
 * @param {string | undefined} encoding
 * @param {Buffer} raw
 */
function decompress(encoding, raw) {
  if (!encoding || encoding === "identity" || raw.length === 0) return raw;

  // The flush modes accept a stream that was cut off.
  const zlib = require("node:zlib");
  if (encoding === "br") return zlib.brotliDecompressSync(raw, { finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH });
  return zlib.unzipSync(raw, { finishFlush: zlib.constants.Z_SYNC_FLUSH });
}

/**
 * Returns true for a request of Node's `fetch`, or of that in the package undici.
 * @param {unknown} input
 * @returns {input is Request}
 */
function isRequest(input) {
  return Object(input)[Symbol.toStringTag] === "Request";
}

module.exports = { before, bytesOf, decompress, failureOf, headersOf, isRequest };
