// Notes the ports that the program serves, and the hosts that it cannot reach. sockets.py does the same for Python.
"use strict";

const { errorMonitor } = require("node:events");
const { Server, Socket } = require("node:net");
const { append, report } = require("./events.cjs");
const { localPort, refusedHost } = require("./guard.cjs");

/** A call to one of these ports may be passed on by a gateway. */
function watchServers() {
  const listen = Server.prototype.listen;

  /**
   * @this {Server}
   * @param {any[]} args
   */
  function watched(...args) {
    this.prependOnceListener("listening", () => {
      const { port } = Object(this.address());
      if (port) append({ serving: { process: process.pid, port } });
    });
    return Reflect.apply(listen, this, args);
  }
  Server.prototype.listen = watched;
}

/** A rehearsal compares these servers with those that the recorded program could not reach. */
function watchFailures() {
  const connect = Socket.prototype.connect;

  /**
   * @this {Socket}
   * @param {any[]} args
   */
  function watched(...args) {
    const host = refusedHost(args);
    const port = localPort(args);
    if (host !== undefined || port !== undefined) {
      const fail = () => (host === undefined ? append({ closed_port: port }) : report("unreachable", host));
      // Unlike a listener for `error`, a monitor does not count as handling the error.
      /** @type {import("node:events").EventEmitter} */
      const events = this;
      events.once(errorMonitor, fail).once("connect", () => {
        events.off(errorMonitor, fail);
        if (port !== undefined) append({ open_port: port });
      });
    }
    return Reflect.apply(connect, this, args);
  }
  Socket.prototype.connect = watched;
}

function watchSockets() {
  watchServers();
  if (process.env.BROOKS_REPLIES || process.env.BROOKS_STAND_IN) watchFailures();
}

module.exports = { watchSockets };
