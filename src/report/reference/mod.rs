//! Reference material: the glossary and the table of mechanisms.

pub(crate) mod compatibility;
pub mod glossary;
pub(super) mod glossary_advice;
mod glossary_everyday;
mod glossary_faults;
pub(super) mod glossary_output;
mod glossary_patterns;
pub(super) mod glossary_scaling;
