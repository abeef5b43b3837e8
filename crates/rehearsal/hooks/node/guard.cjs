// Refuses connections beyond this machine during `brooks rehearse`. guard.py does the same for Python.
"use strict";

const { Socket } = require("node:net");
const { report } = require("./events.cjs");

// A connection to an unspecified address stays on this machine.
const LOCAL_HOST = /^((.+\.)?localhost\.?|(::ffff:)?127(\.\d+)+|::1?|0\.0\.0\.0)$/i;
const MAX_NAME_CHARACTERS = 253;
// Each may have one `*`. Under --allow-network, they are only the hosts of model providers.
const REFUSED_HOSTS = (process.env.BROOKS_REFUSED_HOSTS ?? "*").split(",");

/**
 * @param {string} host
 * @param {string} pattern
 */
function matches(host, pattern) {
  const [start, end] = pattern.split("*");
  return end === undefined ? host === start : host.startsWith(start) && host.slice(start.length).endsWith(end);
}

/**
 * Returns the port in the arguments of `Socket.connect`, if the server is on this machine.
 * @param {any[]} args
 */
function localPort(args) {
  const [first, second] = Array.isArray(args[0]) ? args[0] : args;
  const { host, port } = typeof first === "object" && first !== null ? first : { host: second, port: first };
  return typeof host !== "string" || LOCAL_HOST.test(host) ? Number(port) || undefined : undefined;
}

/**
 * Returns the host in the arguments of `Socket.connect`, if it must be refused.
 * @param {any[]} args
 * @returns {string | undefined}
 */
function refusedHost(args) {
  // `net.connect` passes its arguments as one array.
  const [first, second] = Array.isArray(args[0]) ? args[0] : args;
  const { host, path } = typeof first === "object" && first !== null ? first : { host: second, path: undefined };
  if (path || typeof host !== "string" || host === "" || LOCAL_HOST.test(host)) return undefined;

  const name = host.toLowerCase().replace(/\.$/, "");
  return REFUSED_HOSTS.some((pattern) => matches(name, pattern)) ? name : undefined;
}

function guardSockets() {
  const connect = Socket.prototype.connect;

  /**
   * @this {Socket}
   * @param {any[]} args
   */
  function guarded(...args) {
    const host = refusedHost(args);
    if (host === undefined) return Reflect.apply(connect, this, args);

    const name = host.slice(0, MAX_NAME_CHARACTERS);
    report("refused", name);
    const error = new Error(`brooks rehearse refused a connection to ${name}`);
    // Writes wait while a socket connects, and the caller has yet to add its listeners.
    Object.assign(this, { connecting: true });
    setImmediate(() => this.destroy(Object.assign(error, { code: "ECONNREFUSED" })));
    return this;
  }
  Socket.prototype.connect = guarded;
}

module.exports = { guardSockets, localPort, refusedHost };
