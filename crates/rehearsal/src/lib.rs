//! The recorded replies of a program, and the server that answers with them in a rehearsal.
//!
//! [`replies`] decides what to answer, without input or output. [`stand_in`] is the server, and [`clock`]
//! lets time jump while the program waits for it.
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]

pub mod clock;
pub mod replies;
pub mod stand_in;

use brooks_formats::trace;
