//! Choosing among teams: `brooks compare` and `brooks optimal`.

pub mod compare;
pub(crate) mod compare_report;
pub mod front_picture;
pub mod optimal;
pub mod optimal_table;
pub mod refused;
