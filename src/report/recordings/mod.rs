//! Recorded runs, and what is learned or predicted from them.

pub(crate) mod analyze;
pub(crate) mod application;
pub mod calibrate;
pub(crate) mod import;
pub mod paper;
pub(crate) mod program_steps;
pub(crate) mod rates;
pub(crate) mod read_summary;
pub(crate) mod real_run;
pub(crate) mod replay;
pub(crate) mod reproduction;
pub(crate) mod session;
pub(crate) mod session_chart;
pub(crate) mod similar_job;
pub(crate) mod validate;
pub(crate) mod validate_page;
pub(crate) mod what_if;
pub(crate) mod workflow;
