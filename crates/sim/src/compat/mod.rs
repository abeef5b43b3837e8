//! Items that exist only so that programs written for earlier releases still compile, and the encodings of newer values
//! in the released types.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "each item names its replacement")]

pub(crate) mod extensions;
mod habits;
