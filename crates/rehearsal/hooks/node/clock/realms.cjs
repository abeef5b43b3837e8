// Replaces the clocks of the language itself. Each context of `node:vm`, such as that of a test in Jest, has its own.
"use strict";

const vm = require("node:vm");

/**
 * The source of this function runs in other contexts, so it must not use anything else in this file.
 * @param {any} realm The global object.
 * @param {() => number} readDate Returns the microseconds since 1970.
 * @param {() => number} random
 * @param {string[]} given The names that the program has put into the context, which stay.
 */
function shiftRealm(realm, readDate, random, given) {
  const now = () => Math.floor(readDate() / 1000);
  if (!given.includes("Math")) realm.Math.random = random;

  if (!given.includes("Date")) {
    const RealDate = realm.Date;
    const value = new Proxy(RealDate, {
      apply: () => new RealDate(now()).toString(),
      construct: (_, args, target) => Reflect.construct(RealDate, args.length > 0 ? args : [now()], target),
    });
    RealDate.now = now;
    RealDate.prototype.constructor = value;
    Object.defineProperty(realm, "Date", { value, configurable: true, writable: true });
  }

  if (realm.Temporal && !given.includes("Temporal")) {
    const { Instant, Now } = realm.Temporal;
    Now.instant = () => new Instant(BigInt(readDate()) * 1000n);
    Now.zonedDateTimeISO = (zone = Now.timeZoneId()) => Now.instant().toZonedDateTimeISO(zone);
    for (const kind of ["Date", "DateTime", "Time"]) {
      Now[`plain${kind}ISO`] = (/** @type {unknown} */ zone) => Now.zonedDateTimeISO(zone)[`toPlain${kind}`]();
    }
  }

  // Without a date, these format the present.
  if (realm.Intl && !given.includes("Intl")) {
    const { prototype } = realm.Intl.DateTimeFormat;
    const { formatToParts } = prototype;
    const boundFormat = /** @type {Function} */ (Object.getOwnPropertyDescriptor(prototype, "format")?.get);
    Object.defineProperty(prototype, "format", {
      get() {
        const format = boundFormat.call(this);
        return (date = now()) => format(date);
      },
    });
    prototype.formatToParts = function (date = now()) {
      return formatToParts.call(this, date);
    };
  }
}

/** @param {() => number} readDate Returns the microseconds since 1970. */
function shiftRealms(readDate) {
  const { random } = Math;
  shiftRealm(globalThis, readDate, random, []);

  const shifted = new WeakSet();
  const { createContext } = vm;
  const { runInContext } = vm.Script.prototype;

  /** @param {vm.Context} context */
  function shiftContext(context) {
    if (vm.isContext(context) && !shifted.has(context)) {
      shifted.add(context);
      const script = new vm.Script(`"use strict"; (${shiftRealm}).bind(undefined, this)`);
      runInContext.call(script, context)(readDate, random, Object.keys(context));
    }
    return context;
  }

  Object.assign(vm, { createContext: (/** @type {any[]} */ ...args) => shiftContext(createContext(...args)) });
  // The functions that create a context internally all end here.
  vm.Script.prototype.runInContext = function (context, options) {
    return runInContext.call(this, shiftContext(context), options);
  };
}

module.exports = { shiftRealms };
