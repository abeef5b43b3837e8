//! The server that answers a program's model calls in place of the provider.
//!
//! | job | file |
//! |---|---|
//! | accept connections on the loopback address | `local_server` |
//! | read and write HTTP | `wire` |
//! | answer the calls of one run | `server`, `open_replies`, `stop` |
//! | answer its requests to tools | `tools` |

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a server needs a clock and threads")]

pub mod local_server;
mod open_replies;
mod server;
mod stop;
mod tools;
pub mod wire;

pub use self::open_replies::Replies;
pub use self::server::StandIn;
pub use self::stop::Stop;
