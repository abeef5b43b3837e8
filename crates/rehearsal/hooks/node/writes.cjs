// Keeps the writes of a rehearsed program inside its copy. writes.py does the same for Python.
//
// The copy has links to real files. Before a write through such a link, the link is pointed at a *shadow*: a private
// copy of a file, or a private folder of links. Any other write outside the copy is refused.
"use strict";

const fs = require("node:fs");
const { basename, delimiter, dirname, isAbsolute, join, sep } = require("node:path");
const { fileURLToPath } = require("node:url");
const { append } = require("./events.cjs");

// The functions as they were before they were guarded.
const real = { ...fs };

const SANDBOX = String(process.env.BROOKS_SANDBOX);
const WRITABLE = [dirname(__dirname), ...String(process.env.BROOKS_WRITABLE).split(delimiter)];
// New entries of this folder may be written. Each is noted in CLAIMS, and brooks deletes it after the run.
const SHARED_TEMPORARY = process.env.BROOKS_SHARED_TEMPORARY;
const CLAIMS = join(SANDBOX, ".brooks-claims");
const SHADOWS = join(SANDBOX, ".brooks-shadows");
const { O_CREAT, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants;

/**
 * @param {string} path
 * @param {string} folder
 */
function isWithin(path, folder) {
  return join(path, sep).startsWith(join(folder, sep));
}

/** @param {string} path */
function exists(path) {
  try {
    return Boolean(real.lstatSync(path));
  } catch {
    return false;
  }
}

/** @param {string} path without links */
function isWritable(path) {
  if (WRITABLE.some((folder) => isWithin(path, folder))) return true;
  if (!SHARED_TEMPORARY || !path.startsWith(SHARED_TEMPORARY + sep)) return false;

  const [name] = path.slice(SHARED_TEMPORARY.length + 1).split(sep);
  if (!exists(join(SHARED_TEMPORARY, name))) real.mkdirSync(join(CLAIMS, name), { recursive: true });
  return exists(join(CLAIMS, name));
}

/**
 * Resolves the links in a full path, which need not exist.
 * @param {string} path
 * @returns {string}
 */
function resolve(path, followsLink = true) {
  try {
    if (followsLink) return real.realpathSync.native(path);
  } catch {
    // Its folder may exist.
  }
  return dirname(path) === path ? path : join(resolve(dirname(path)), basename(path));
}

/**
 * Returns the shadow. Each change is one rename, because other processes may use the link meanwhile.
 * @param {string} link
 * @param {string} original
 */
function pointAtShadow(link, original) {
  const status = real.statSync(original, { bigint: true });
  const holder = join(SHADOWS, `${status.dev}-${status.ino}`);
  real.mkdirSync(SHADOWS, { recursive: true });
  const draft = real.mkdtempSync(join(SHADOWS, "draft-"));
  if (!exists(holder)) {
    const copy = join(draft, basename(original));
    if (status.isDirectory()) {
      real.mkdirSync(copy);
      for (const name of real.readdirSync(original)) real.symlinkSync(join(original, name), join(copy, name));
    } else {
      real.copyFileSync(original, copy);
    }
    try {
      real.renameSync(draft, holder);
    } catch {
      // Another process was faster.
    }
  }

  const shadow = join(holder, basename(original));
  real.symlinkSync(shadow, `${draft}-link`);
  real.renameSync(`${draft}-link`, link);
  return shadow;
}

/**
 * Points each link of the copy that this full path passes at a shadow.
 * @param {string} path
 * @param {boolean} followsLink
 */
function shadowLinks(path, followsLink) {
  const names = path.split(sep).filter(Boolean);
  /** @type {string} */
  let place = sep;
  for (const name of followsLink ? names : names.slice(0, -1)) {
    const link = join(place, name);
    place = resolve(link);
    if (isWithin(link, SANDBOX) && !isWithin(place, SANDBOX)) place = pointAtShadow(link, place);
  }
}

/**
 * Makes a write to a path private, or throws.
 * @param {unknown} given a path, or a file that is open already
 * @param {boolean} followsLink
 */
function beforeWrite(given, followsLink) {
  const text = given instanceof URL ? fileURLToPath(given) : Buffer.isBuffer(given) ? String(given) : given;
  if (typeof text !== "string" || text.startsWith("/dev/")) return;
  const path = isAbsolute(text) ? text : process.cwd() + sep + text;
  if (isWritable(resolve(path, followsLink))) return;
  if (process.platform !== "win32") shadowLinks(path, followsLink);
  if (isWritable(resolve(path, followsLink))) return;

  append({ refused_write: resolve(path, followsLink) });
  const error = new Error(`EACCES: brooks rehearse refused a write outside its copy, '${path}'`);
  throw Object.assign(error, { code: "EACCES", path });
}

/** @param {any[]} args */
function onOpen([path, flags]) {
  const writes = typeof flags === "string" ? /[wa+]/.test(flags) : flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC);
  if (writes) beforeWrite(path, true);
}

/** @param {any[]} args */
function onChange([path]) {
  beforeWrite(path, true);
}

/** @param {any[]} args */
function onCreate([path]) {
  if (!exists(path)) beforeWrite(path, false);
}

/** @param {any[]} args */
function onRemove([path]) {
  if (exists(path)) beforeWrite(path, false);
}

/** @param {any[]} args */
function onRename([source, target]) {
  onRemove([source]);
  beforeWrite(target, false);
}

/** @type {Record<string, (args: any[]) => void>} */
const CHECKS = {
  appendFile: onChange,
  chmod: onChange,
  chown: onChange,
  copyFile: ([, target]) => onChange([target]),
  cp: ([, target]) => onChange([target]),
  link: onRename,
  mkdir: onCreate,
  mkdtemp: ([prefix]) => onCreate([`${prefix}XXXXXX`]),
  open: onOpen,
  rename: onRename,
  rm: onRemove,
  rmdir: onRemove,
  symlink: ([, path]) => onCreate([path]),
  truncate: onChange,
  unlink: onRemove,
  utimes: onChange,
  writeFile: onChange,
};

/**
 * @param {any} owner
 * @param {string} name
 * @param {(args: any[]) => void} check
 * @param {(error: unknown, args: any[]) => unknown} fail reports an error as the function would
 */
function guard(owner, name, check, fail) {
  owner[name] = new Proxy(owner[name], {
    apply(write, receiver, args) {
      try {
        check(args);
      } catch (error) {
        return fail(error, args);
      }
      return Reflect.apply(write, receiver, args);
    },
  });
}

/** @param {unknown} error */
function rethrow(error) {
  throw error;
}

function guardWrites() {
  for (const [name, check] of Object.entries(CHECKS)) {
    guard(fs, `${name}Sync`, check, rethrow);
    guard(fs, name, check, (error, args) => process.nextTick(args.at(-1), error));
    guard(fs.promises, name, check, (error) => Promise.reject(error));
  }
  require("node:module").syncBuiltinESMExports();
}

module.exports = { guardWrites };
