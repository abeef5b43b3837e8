//! The answer to a pilot: how many votes of which model or mix to use, with accuracy and cost.

mod chart;
mod report;
mod tables;
mod words;

pub(crate) use report::PilotReport;
