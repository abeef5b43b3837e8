//! Time, random streams, distributions and error reports, which every other part of brooks uses.
//!
//! Start with [`engine::Time`] and [`engine::Keys`]. Errors in input files are [`problem::Problems`].
//!
//! This crate is a part of `brooks`. Items that are hidden from these pages are not promised to stay compatible.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests compare with the standard library"))]

pub mod engine;
pub mod problem;
