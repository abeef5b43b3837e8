//! Records the model calls of a program, and runs the program again against the recorded replies.
//!
//! [`launch`] starts a program with the hooks in the folder `hooks`, and [`recorder`] turns their events into rows.
//! [`runner`] makes the runs of a rehearsal. In each, [`stand_in`] is the server, [`replies`] decides what it answers,
//! and [`clock`] moves the program's time from one event to the next. [`faults`] makes runs in which one call goes wrong.
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]

pub mod clock;
pub mod faults;
pub mod launch;
pub mod recorder;
pub mod replies;
pub mod runner;
pub mod stand_in;

use brooks_base::{calls, engine, problem, secrets};
