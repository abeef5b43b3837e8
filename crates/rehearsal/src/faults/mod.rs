//! Finds out what a program does when one call goes wrong. Each run has one fault, and is compared with a clean run.
//!
//! | job | file |
//! |---|---|
//! | make the clean runs, the faulty ones, and the repeats | `search` |
//! | choose the call that gets each fault | `plan` |
//! | judge a run | `judge`, `verdict` |
//! | compare two outputs | `output`, `words` |
//! | collect the problems | `findings` |
//!
//! `replies::faults` applies a fault. A false alarm is worse than a miss, so a rule in doubt reports nothing.

mod findings;
mod judge;
mod output;
mod plan;
mod search;
#[cfg(test)]
mod tests;
mod verdict;
mod words;

pub use self::findings::{CleanRun, FaultyRun, Findings, Problem, Skip};
pub use self::plan::Selection;
pub use self::search::{Host, Stage, search};
pub use self::verdict::{Behaviour, ChangedLine, ProblemKind, Symptom, Untested, Verdict};
