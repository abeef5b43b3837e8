//! Scaling laws fitted to measurements.

pub mod fit;
mod fit_caption;
mod fit_json;
mod fit_law_lines;
#[cfg(feature = "cli")]
pub(crate) mod fit_of_sweep;
mod fit_overview;
mod fit_parameters;
pub(crate) mod fit_picture;
pub(super) mod fit_predict;
mod fit_reading;
pub mod fit_screen;
mod fit_verdict;
pub(super) mod fit_words;
pub(crate) mod growth;
pub(crate) mod infer_p;
