//! Recorded runs, and what is learned or predicted from them.

pub mod analyze;
pub(crate) mod application;
pub mod calibrate;
pub mod import;
pub mod paper;
pub(crate) mod rates;
pub(crate) mod read_summary;
pub(crate) mod real_run;
pub mod replay;
pub(crate) mod reproduction;
pub(crate) mod session;
pub(crate) mod session_chart;
pub(crate) mod similar_job;
pub mod validate;
pub mod validate_page;
pub mod what_if;
pub(crate) mod workflow;
