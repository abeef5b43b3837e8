//! The server that answers a program's model calls in place of the provider.
//!
//! | job | file |
//! |---|---|
//! | accept connections on the loopback address | `local_server` |
//! | read and write HTTP | `wire` |
//! | answer the calls of one run | `server` |
//! | answer its requests to tools | `tools` |

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a server needs a clock and threads")]

pub mod local_server;
mod server;
mod tools;
pub mod wire;

pub use self::server::{Replies, StandIn, Stop};
