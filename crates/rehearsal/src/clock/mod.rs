//! The virtual clock of a rehearsal. It stands still while anything runs, and then moves to the next event.
//!
//! The hooks show this time on the program's clocks, and declare their waits. The [`Judge`] has the kernel confirm that
//! nothing runs, and then delivers one reply or ends one wait. Such a run is *exact*.
//!
//! If the program computes so much that leaving it out would be wrong, the clock *flows* for the rest of the run. It is
//! then the real clock plus an offset, which grows whenever the whole program waits.
//!
//! | job | file |
//! |---|---|
//! | the time of the stand-in, and whether it is idle | `shared` |
//! | what a judge is given, and what it finds | `findings` |
//! | add up what a standing clock leaves out | `left_out` |
//! | whether a command may read the real clock | `commands` |
//! | move the clock | `linux` |

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "this module is the clock")]

#[cfg(target_os = "linux")]
mod commands;
mod findings;
#[cfg(target_os = "linux")]
mod left_out;
#[cfg(target_os = "linux")]
mod linux;
#[cfg(not(target_os = "linux"))]
mod other_platforms;
#[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only the judge for Linux moves the clock"))]
mod shared;

pub use self::findings::{
    Contact, Findings, FlowCause, Jumps, Obstacle, Place, QueuedSeconds, QuietLimit, Setup, Stall,
};
#[cfg(target_os = "linux")]
pub use self::linux::{Judge, can_jump};
#[cfg(not(target_os = "linux"))]
pub use self::other_platforms::{Judge, can_jump};
pub use self::shared::Clock;
