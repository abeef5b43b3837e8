//! Shows measurements beside a sweep. The `paper_` modules are for the runs of the paper, and the others work for any
//! table.

pub(crate) mod advice;
pub(crate) mod chart;
pub(crate) mod columns;
pub(crate) mod errors;
pub(crate) mod paper_charts;
pub(crate) mod paper_gap;
pub(crate) mod paper_words;
