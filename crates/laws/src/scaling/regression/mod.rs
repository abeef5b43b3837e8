//! The numerical parts of a fit.

pub(super) mod least_squares;
pub(super) mod near_bounds;
pub(crate) mod time_models;
pub(super) mod variance_function;
