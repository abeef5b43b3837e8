// Writes the events for brooks. crates/rehearsal/src/recorder/event.rs describes them.
"use strict";

const { appendFileSync, openSync, renameSync, unlinkSync } = require("node:fs");
const { join } = require("node:path");
const { threadId } = require("node:worker_threads");

const FOLDER = join(__dirname, "..");
const FILE = join(FOLDER, `${process.pid}-${threadId}.jsonl`);
// brooks creates this file, and warns of lost events if it is gone. Renaming it needs no descriptor and no space.
const INTACT = join(FOLDER, "intact");

/** @type {number | undefined} */
let descriptor;

/**
 * Appends a line of JSON, or else tells brooks that an event is lost. It never throws.
 * @param {object} event
 */
function append(event) {
  try {
    // The file stays open, because the program may use up all other descriptors.
    descriptor ??= openSync(FILE, "a", 0o600);
    appendFileSync(descriptor, `${JSON.stringify(event)}\n`);
  } catch (error) {
    markLoss(/** @type {NodeJS.ErrnoException} */ (error).code ?? "");
  }
}

/** @param {string} code */
function markLoss(code) {
  try {
    try {
      renameSync(INTACT, join(FOLDER, `lost-${code}`));
    } catch {
      unlinkSync(INTACT);
    }
  } catch {
    // A loss is marked already, or this process has outlived the recorded command and its folder.
  }
}

/**
 * Writes an event that only has a name.
 * @param {"loaded" | "unhooked" | "failed" | "skipped" | "unrecorded" | "refused"
 *   | "unreachable" | "unseen" | "called"} kind
 * @param {string} subject
 */
function report(kind, subject) {
  append({ [kind]: subject });
}

module.exports = { append, report };
