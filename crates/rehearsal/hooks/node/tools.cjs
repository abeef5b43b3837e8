// Decides which requests go to a tool whose replies are kept. tools.py does the same for Python.
"use strict";

const { report } = require("./events.cjs");

// Each is a host, which may have a port.
const TOOLS = (process.env.BROOKS_TOOL_HOSTS ?? "").split(",").filter(Boolean);
const COUNT_ENDPOINT = /(\/messages\/count_tokens|\/responses\/input_tokens|:countTokens|\/count-tokens:rawPredict)$/;

/** @type {Set<string>} */
const called = new Set();

/** @param {string} server a host, which may have a port */
function serverName(server) {
  return server.toLowerCase().replace(/:(80|443)$/, "");
}

/**
 * Returns the name of the tool that a request is for.
 * @param {string} server
 * @param {string} path
 */
function toolOf(server, path) {
  if (COUNT_ENDPOINT.test(path)) return "count_tokens";
  const name = serverName(server);
  return [name, name.replace(/:\d+$/, "")].find((candidate) => TOOLS.includes(candidate));
}

/** @param {string} server */
function noteOtherServer(server) {
  const name = serverName(server);
  if (name && !called.has(name)) report("called", name);
  called.add(name);
}

module.exports = { noteOtherServer, toolOf };
