//! A pilot in the place of a scenario: a few graded answers of each model to each task.
//!
//! `answers` holds the data, `fit` estimates the parameters of a team from it, `document` turns those into scenario
//! keys, `question` reads back which teams a scenario asks about, and `seats` pools and draws a team's answers.
//! `retries` reads a log of attempts until success.

mod answers;
mod document;
mod fit;
mod question;
mod retries;
mod seats;

pub use answers::Pilot;
pub(crate) use fit::{TeamAnswers, TeamFit};
pub(crate) use question::PilotQuestion;
pub(crate) use retries::RetryLog;
