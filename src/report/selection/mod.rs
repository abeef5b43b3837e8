//! Choosing among teams: `brooks compare` and `brooks optimal`.

pub(crate) mod compare;
pub(crate) mod compare_report;
pub(crate) mod compared_conditions;
pub(crate) mod concurrency;
pub(crate) mod designs;
mod front_panel;
pub(crate) mod front_picture;
pub(crate) mod optimal;
pub(in crate::report) mod optimal_answer;
pub(crate) mod optimal_report;
pub(crate) mod optimal_table;
pub(crate) mod refused;
pub(crate) mod response_search;
mod team_lines;
