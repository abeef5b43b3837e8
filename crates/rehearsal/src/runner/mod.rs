//! Makes the runs of a rehearsal. The hooks send each model call to a stand-in, and record it as usual.
//!
//! | job | module |
//! |---|---|
//! | what the runs are given, and what they report | `settings`, `combination`, `events`, `finished_runs` |
//! | make the runs in order, side by side if that is safe | `schedule` |
//! | one run, and the clock that it needs | `run`, `timekeeper` |
//! | one try at it, and whether it counts | `attempt`, `distrust` |
//! | whether the replies steer the program | `steering` |
//! | protect the user's files | `working_copy` |
//! | keep the program from the provider | `environment`, `proxy`, `providers` |
//! | read its output, and end its processes | `process`, `process_tree` |
//! | keep its output and its files for a search for weaknesses | `observation` |

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "processes need files, clocks and threads")]

mod attempt;
mod combination;
mod distrust;
mod environment;
mod events;
mod finished_runs;
mod observation;
mod process;
mod process_tree;
mod providers;
mod proxy;
mod run;
mod schedule;
mod settings;
mod steering;
mod timekeeper;
mod working_copy;

pub use self::combination::{Combination, SIZE};
pub use self::distrust::Distrust;
pub use self::events::{Event, News, Outcome, Remark, Run};
pub use self::finished_runs::FinishedRuns;
pub use self::observation::{ChangedFile, Ending, Observation};
pub use self::providers::{is_token_server, may_be_tool};
pub use self::proxy::{Refusals, Routes, UnsupportedProxy};
pub use self::schedule::Rehearsal;
pub use self::settings::Settings;
pub use self::steering::{Sign, Steering};
pub use self::timekeeper::ClockRemark;
pub use self::working_copy::CopyPlan;
