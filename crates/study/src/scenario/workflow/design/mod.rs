//! A workflow that a scenario describes by hand: a tree of steps and groups. See docs/annex/patterns.md.
//!
//! | file | job |
//! |---|---|
//! | `tree` | the types, and what can be read off them |
//! | `read` | from the document to the tree, with its checks |
//! | `size` | how many steps a request has, and how many run at once |
//! | `expect` | how often each step runs, and what it reads, on average |
//! | `failure` | how often a fallback runs, roughly |
//! | `unroll` | from the tree to the tasks of one request |
//! | `context` | the tokens that the calls of a branch read, and their cached prompts |
//! | `align` | the same random numbers for the parts that two designs share |
//! | `notes` | settings that do less than they seem to |

mod align;
mod context;
mod expect;
mod failure;
mod notes;
mod read;
mod size;
mod tree;
mod unroll;

pub(super) use align::KnownDraws;
pub(super) use notes::notes;
pub(super) use size::Counts;
pub(super) use tree::{Design, Per};
pub(super) use unroll::Course;
