//! The shape of a measured curve, and which law describes it.

pub(crate) mod contest;
#[doc(hidden)]
pub mod judgement;
#[doc(hidden)]
pub mod power_law;
pub(crate) mod saturation;
#[doc(hidden)]
pub mod trend;
