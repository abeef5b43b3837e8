//! Measurements beside a sweep: `advice`, `columns`, `errors` and `figure` for any table, and the others for the runs of the paper.

pub(crate) mod advice;
pub(crate) mod columns;
pub(crate) mod errors;
pub(crate) mod figure;
pub(crate) mod paper_figures;
pub(crate) mod paper_words;
