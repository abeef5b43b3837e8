//! Deprecated names that released programs use. Nothing in this crate depends on them.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "each item names its replacement")]

mod methods;
pub(crate) mod paths;
