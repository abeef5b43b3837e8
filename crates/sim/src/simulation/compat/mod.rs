//! Adapters between the kernel and the frozen types of released versions.

mod borrowed;
mod conversion;
pub(super) mod disturbance;
mod extended;

pub(super) use borrowed::Borrowed;
