//! The virtual clock of a rehearsal. It is the real clock plus an offset, which grows whenever the whole program waits.
//!
//! The hooks add the offset to the program's clocks, and declare their waits. The [`Judge`] has the kernel confirm that
//! nothing runs, and then moves the offset to the next reply or deadline. In any other state, time passes really.
//!
//! | job | file |
//! |---|---|
//! | the time of the stand-in, and whether it is idle | `shared` |
//! | what a judge is given, and what it finds | `findings` |
//! | whether a command may read the real clock | `commands` |
//! | decide on jumps | `linux` |

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "this module is the clock")]

#[cfg(target_os = "linux")]
mod commands;
mod findings;
#[cfg(target_os = "linux")]
mod linux;
#[cfg(not(target_os = "linux"))]
mod other_platforms;
#[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only the judge for Linux moves the clock"))]
mod shared;

pub use self::findings::{Contact, Findings, Jumps, Obstacle, QueuedSeconds, Setup};
#[cfg(target_os = "linux")]
pub use self::linux::{Judge, can_jump, own_children};
#[cfg(not(target_os = "linux"))]
pub use self::other_platforms::{Judge, can_jump, own_children};
pub use self::shared::Clock;
