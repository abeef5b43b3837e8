//! Time, random streams, distributions and error reports, which every other part of brooks uses.
//!
//! Start with [`engine::Time`] and [`engine::Keys`]. Errors in input files are [`problem::Problems`].
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]
#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests compare with the standard library"))]

pub mod calls;
pub mod engine;
pub mod problem;
pub mod secrets;
