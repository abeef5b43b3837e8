// Decides which requests go to the stand-in server of `brooks rehearse`. stand_in.py does the same for Python.
"use strict";

const { isModelCall } = require("./endpoints.cjs");

const HOST = "127.0.0.1";
const [PORT, TOKEN] = (process.env.BROOKS_STAND_IN ?? "").split("/");
const ORIGIN = `http://${HOST}:${PORT}`;
// The stand-in answers only paths that start with this secret.
const PREFIX = `/${TOKEN}/`;

/**
 * Returns the path at `ORIGIN` to which a request must go instead, without TLS or a proxy. It returns nothing outside a
 * rehearsal, for a request that is not a model call, and for one that was moved already.
 * @param {string} method
 * @param {string} url it may be only a path
 * @param {unknown} [body] if it is known
 */
function movedPath(method, url, body) {
  const [path] = url.replace(/^\w+:\/\/[^/]*/, "").split(/[?#]/);
  if (!PORT || path.startsWith(PREFIX) || !isModelCall(method, path)) return undefined;

  // MCP servers and chat services also have this path, but a model's API needs the name of a model there.
  if (/\/messages\/?$/.test(path) && typeof body === "string" && !body.includes('"model"')) return undefined;
  return PREFIX + path.replace(/^\/+/, "");
}

module.exports = { HOST, ORIGIN, PORT, movedPath };
