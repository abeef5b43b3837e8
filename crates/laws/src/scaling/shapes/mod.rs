//! The shape of a measured curve, and which law describes it.

pub mod closeness;
pub(crate) mod contest;
pub mod judgement;
pub(crate) mod power;
pub mod power_law;
pub(crate) mod saturation;
pub mod trend;
