//! The shape of a measured curve, and which law describes it.

#[doc(hidden)]
pub mod closeness;
pub(crate) mod contest;
#[doc(hidden)]
pub mod judgement;
pub(crate) mod power;
#[doc(hidden)]
pub mod power_law;
pub(crate) mod saturation;
#[doc(hidden)]
pub mod trend;
