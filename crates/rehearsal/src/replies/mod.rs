//! The replies that `brooks record --replies` keeps, and how `brooks rehearse` answers a program from them.
//!
//! | step | file |
//! |---|---|
//! | read a request: its settings, and its words | `request`, `shape`, `prompt`, `hash` |
//! | read what the model wrote in a reply | `output` |
//! | collect the replies of a recording | `exchange` |
//! | remove a request's text from a reply, and keep the codes of an error | `body`, `errors`, `lenient` |
//! | mask the secrets in a reply | `masking` |
//! | write and read the file | `file` |
//! | order the requests of one instant | `order` |
//! | choose a reply, or say why there is none | `chooser`, `steps`, `first_format`, `mismatch` |
//! | enforce rate limits | `limiter`, `dialect` |
//! | follow the prompt cache | `prompt_cache`, `cache_habits` |
//! | fit a reply to its call: tokens, ids, history and the times of events | `playback`, `size`, `tokens`, `ids`, `chains`, `pace` |
//! | make a call go wrong | `faults` |
//! | decide on the answer to a call | `provider` |
//! | note what the program has asked for | `conduct` |
//! | keep and choose the replies of tools | `tools` |

mod body;
mod cache_habits;
mod chains;
mod chooser;
mod conduct;
mod dialect;
mod errors;
mod exchange;
mod faults;
mod file;
mod first_format;
mod forced_tool;
mod hash;
mod ids;
mod lenient;
mod limiter;
mod masking;
mod mismatch;
mod order;
mod output;
mod pace;
mod playback;
#[cfg(test)]
mod playback_tests;
mod prompt;
mod prompt_cache;
mod provider;
mod request;
mod shape;
mod size;
mod steps;
#[cfg(test)]
mod tests;
mod tokens;
mod tools;
mod unanswered;

pub(crate) use self::conduct::Conduct;
pub use self::exchange::{Exchange, ReplyCollector};
pub use self::faults::{
    Answer, CallId, CallLog, Delivery, Fault, FaultKind, Injector, LIMIT_SECONDS, LoggedCall, Refusal, Trial,
};
pub use self::file::{ReplyFile, ReplyFileError, Run, starts_replies};
pub(crate) use self::hash::word_hash;
pub use self::limiter::TypedLimits;
pub use self::mismatch::{Difference, Mismatch};
pub use self::order::RequestOrder;
pub(crate) use self::order::is_date_or_id;
pub use self::pace::Piece;
pub use self::playback::{Fit, Playback};
pub use self::provider::{Decision, Provider, RunConditions};
pub use self::request::Request;
pub use self::tools::ToolExchange;
pub(crate) use self::tools::{DUMMY_KEY, ToolChooser, ToolRequest, estimated_count};
