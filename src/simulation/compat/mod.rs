//! Adapters between the kernel and the frozen types of released versions.

mod extended;
