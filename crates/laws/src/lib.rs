//! The laws of Amdahl, Gustafson and Gunther, and the statistics that compare measurements with them.
//!
//! Start with [`scaling::ScalingLaw`]. [`scaling::Study`] fits the laws to a sample and judges them.
//!
//! This crate is a part of `brooks`. Only the items that `brooks` documents are promised to stay compatible.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "CI requires docs for the items that `brooks` exports")]
#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests compare with the standard library"))]

pub mod scaling;

use brooks_base::{engine, problem};
