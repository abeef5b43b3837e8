//! Time, the event queue, keyed random streams, distributions, cycles in graphs, and formats of numbers.
//! Independent of agents and tasks.
//!
//! "L0" marks the lowest layer of the project's modules.

#![expect(clippy::inline_always, reason = "the bitset operations run many times in every step of a simulation")]

pub mod cycles;
pub mod digest;
pub mod dist;
pub mod id;
mod id_vec;
pub mod idset;
pub mod inline_vec;
pub mod math;
mod normals;
pub mod number;
pub mod queue;
pub mod rng;
pub mod sampler;
pub mod time;

pub use digest::Digest;
pub use dist::Dist;
pub use id::Id;
pub use id::id;
pub use id_vec::IdVec;
pub use idset::{BitMatrix, IdSet};
pub use inline_vec::InlineVec;
pub use normals::Normals;
pub use number::ROUNDING_ERROR;
pub use queue::EventQueue;
pub use rng::{Keys, Purpose, Stream, key_of};
pub use sampler::{Sampler, Samplers};
pub use time::Time;
pub use time::{SECONDS_PER_HOUR, SECONDS_PER_MINUTE};

/// Version of this crate. The same scenario, seed and version give the same bytes.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Version of the simulation model. A release that changes the results of an unchanged scenario raises it. Stored
/// results record it, so that results of two models are never mixed.
pub const MODEL_VERSION: u32 = 17;
