//! The replies that `brooks record --replies` keeps, and how `brooks rehearse` answers a program from them.
//!
//! | step | file |
//! |---|---|
//! | reduce a request to salted hashes | `request` |
//! | collect the replies of a recording | `exchange` |
//! | remove a request's text from a reply, and fit a reply to another request | `body` |
//! | mask the secrets in a reply | `masking` |
//! | write and read the file | `file` |
//! | choose a reply | `chooser` |
//! | enforce rate limits | `limiter` |
//! | decide on the answer to a call | `provider` |

mod body;
mod chooser;
mod exchange;
mod file;
mod limiter;
mod masking;
mod provider;
mod request;
#[cfg(test)]
mod tests;

pub use self::exchange::{Exchange, ReplyCollector};
pub use self::file::{ReplyFile, ReplyFileError, starts_replies};
pub use self::limiter::TypedLimits;
pub use self::provider::{Decision, Provider};
pub use self::request::Request;
