//! Format 2 groups the calls into *steps*, and chooses a reply within a step. The choice does not depend on the wording.
//!
//! | job | file |
//! |---|---|
//! | what the file keeps of a step, and how it is built | `recorded`, `collector` |
//! | match the calls of a rehearsal with the recorded steps | `groups` |
//! | choose a reply within a step | `chooser`, `rotation` |
//! | rule out a reply that picks something which the request lacks | `offer` |
//! | find the replies that a request quotes | `quotes` |
//! | notice that the prompts of a step have changed | `wording` |

pub(super) mod chooser;
pub(super) mod collector;
mod groups;
mod offer;
mod quotes;
pub(super) mod recorded;
mod rotation;
#[cfg(test)]
mod tests;
mod wording;
