// Passes each request and its reply to brooks, for `brooks record --replies`. They go through a connection to
// 127.0.0.1, so that no request's text is ever in a file. replies.py does the same for Python.
"use strict";

const [PORT, TOKEN] = (process.env.BROOKS_REPLIES ?? "").split("/");

/** @type {import("node:net").Socket | undefined} */
let connection;

/** Connects when a call starts. Its reply can then be sent at once, even if the program exits right afterwards. */
function prepare() {
  if (!PORT || connection) return;
  connection = require("node:net").connect(Number(PORT), "127.0.0.1").setNoDelay().unref();
  // brooks counts the replies that it lacks.
  connection.on("error", () => {});
  connection.write(`${TOKEN}\n`);
}

/** @param {object} exchange */
function send(exchange) {
  if (!connection) return;
  // brooks masks the secrets of the environment in the replies.
  connection.write(`${JSON.stringify({ ...exchange, environment: process.env })}\n`);
}

module.exports = { IS_WANTED: Boolean(PORT), prepare, send };
