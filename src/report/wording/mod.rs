//! Phrases and table cells that several reports share.

pub mod advice;
mod assumed_row;
mod assumed_table;
pub(crate) mod assumptions;
pub(crate) mod bill_check;
pub(crate) mod causes;
pub(in crate::report) mod conditions;
pub(in crate::report) mod early_stop;
pub(crate) mod ending;
pub(crate) mod explanations;
pub(crate) mod findings;
pub mod incidents;
pub(crate) mod job;
pub(crate) mod ledger;
mod limits;
pub(crate) mod logged_load;
pub(super) mod outcome;
pub(crate) mod premise;
pub(crate) mod ranking;
pub(crate) mod retries;
pub(crate) mod size_words;
pub(crate) mod streams;
pub(crate) mod team_gap;
pub(super) mod team_names;
pub(crate) mod terms;
pub(crate) mod time_uses;
pub(in crate::report) mod trade_off;
