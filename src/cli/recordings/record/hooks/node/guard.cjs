// Refuses connections beyond this machine during `brooks rehearse`. guard.py does the same for Python.
"use strict";

const { Socket } = require("node:net");
const { report } = require("./calls.cjs");

// A connection to an unspecified address stays on this machine.
const LOCAL_HOST = /^((.+\.)?localhost\.?|(::ffff:)?127(\.\d+)+|::1?|0\.0\.0\.0)$/i;
const MAX_NAME_CHARACTERS = 100;

/**
 * Returns the host in the arguments of `Socket.connect`, unless it is this machine.
 * @param {any[]} args
 * @returns {string | undefined}
 */
function remoteHost(args) {
  // `net.connect` passes its arguments as one array.
  const [first, second] = Array.isArray(args[0]) ? args[0] : args;
  const { host, path } = typeof first === "object" && first !== null ? first : { host: second, path: undefined };
  return !path && typeof host === "string" && host !== "" && !LOCAL_HOST.test(host) ? host : undefined;
}

function guardSockets() {
  const connect = Socket.prototype.connect;

  /**
   * @this {Socket}
   * @param {any[]} args
   */
  function guarded(...args) {
    const host = remoteHost(args);
    if (host === undefined) return Reflect.apply(connect, this, args);

    const name = host.slice(0, MAX_NAME_CHARACTERS);
    report("refused", name);
    const error = new Error(`brooks rehearse refused a connection to ${name}; --allow-network permits it`);
    // Writes wait while a socket connects, and the caller has yet to add its listeners.
    Object.assign(this, { connecting: true });
    setImmediate(() => this.destroy(Object.assign(error, { code: "ECONNREFUSED" })));
    return this;
  }
  Socket.prototype.connect = guarded;
}

module.exports = { guardSockets, remoteHost };
