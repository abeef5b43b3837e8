//! Faults that `brooks explore` and `brooks anomalies` find.

pub(crate) mod anomalies;
pub mod explore;
pub(super) mod guided;
mod premises;
pub(crate) mod stall;
