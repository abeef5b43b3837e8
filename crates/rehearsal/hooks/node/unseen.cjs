// Notices the commands that call a model without the hooks. unseen.py does the same for Python.
"use strict";

const childProcess = require("node:child_process");
const { basename } = require("node:path");
const { report } = require("./events.cjs");

// crates/rehearsal/src/launch/unseen.rs describes the patterns.
const UNSEEN = new RegExp(process.env.BROOKS_UNSEEN ?? "^$");
const HARMLESS = new RegExp(process.env.BROOKS_HARMLESS ?? "^$");

/**
 * In a rehearsal, this throws, because the command would reach the provider.
 * @param {unknown} program
 * @param {unknown} words
 */
function beforeStart(program, words) {
  const name = basename(String(program)).replace(/\.(exe|cmd)$/, "");
  const line = [name, ...(Array.isArray(words) ? words : []), ""].join(" ").replaceAll("\n", " ");
  if (!UNSEEN.test(line) || HARMLESS.test(line)) return;

  report("unseen", name);
  if (process.env.BROOKS_STAND_IN) throw new Error(`brooks rehearse refused to start ${name}`);
}

/**
 * @param {any} owner
 * @param {string} name
 * @param {(args: any[]) => void} check
 */
function checkBefore(owner, name, check) {
  owner[name] = new Proxy(owner[name], {
    apply(start, receiver, args) {
      check(args);
      return Reflect.apply(start, receiver, args);
    },
  });
}

function watchUnseenClients() {
  checkBefore(childProcess.ChildProcess.prototype, "spawn", ([options]) => {
    beforeStart(options?.file, options?.args?.slice(1));
  });
  for (const name of ["spawnSync", "execFileSync"]) {
    checkBefore(childProcess, name, ([program, words]) => beforeStart(program, words));
  }
  require("node:module").syncBuiltinESMExports();
}

module.exports = { watchUnseenClients };
