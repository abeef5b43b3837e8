// Decides which requests go to the stand-in server of `brooks rehearse`. stand_in.py does the same for Python.
"use strict";

const { callPath } = require("./call_paths.cjs");
const { isForOtherService, isModelCall } = require("./endpoints.cjs");
const { toolOf } = require("./tools.cjs");

const HOST = "127.0.0.1";
const [PORT, TOKEN] = (process.env.BROOKS_STAND_IN ?? "").split("/");
const ORIGIN = `http://${HOST}:${PORT}`;
// The stand-in answers only paths that start with this secret.
const PREFIX = `/${TOKEN}/`;
// The path also names the host that the call was meant for, to which brooks then refuses other requests.
const HTTPS_HOST = /^https:\/\/(?:[^/@]*@)?([\w.-]+)/;
const ORIGIN_IN_URL = /^\w+:\/\/(?:[^/@]*@)?([^/?#]*)/;

/**
 * Returns the path at `ORIGIN` to which a request must go instead, without TLS or a proxy. It returns nothing outside a
 * rehearsal, for a request to neither a model nor a tool, and for one that was moved already.
 * @param {string} method
 * @param {string} url it may be only a path
 * @param {unknown} [body] if it is known
 * @param {string} [server] its URL, if `url` is only a path
 */
function movedPath(method, url, body, server = "") {
  const [target] = url.replace(ORIGIN_IN_URL, "").split("#");
  const [path] = target.split("?");
  if (!PORT || path.startsWith(PREFIX)) return undefined;

  const origin = url.startsWith("/") ? server : url;
  if (!isModelCall(method, path) || isForOtherService(path, body)) {
    const tool = toolOf(origin.match(ORIGIN_IN_URL)?.[1] ?? "", path);
    return tool && `${PREFIX}tool@${tool}/${target.replace(/^\/+/, "")}`;
  }

  const provider = origin.match(HTTPS_HOST)?.[1] ?? "";
  // The stand-in groups the calls into steps by their call paths.
  const code = Buffer.from(JSON.stringify(callPath())).toString("hex");
  return `${PREFIX}${code}@${provider}/${path.replace(/^\/+/, "")}`;
}

module.exports = { HOST, ORIGIN, PORT, movedPath };
