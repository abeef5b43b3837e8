//! Starts a program with the hooks, for both a recording and a rehearsal.
//!
//! | job | file |
//! |---|---|
//! | build the command, and time its run | `command` |
//! | install the hooks, and read their events | `hook_folder` |
//! | run a recorded program, and pass signals on to it | `child` |
//! | receive its replies | `reply_receiver` |
//! | notice the commands that call a model without the hooks | `unseen` |
//! | the variables that hold the keys of providers | `keys` |

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "processes need files, clocks and threads")]

pub mod child;
pub mod command;
mod hook_folder;
mod keys;
mod reply_receiver;
mod unseen;

use std::io::Error as IoError;
use std::path::PathBuf;

pub use self::hook_folder::HookFolder;
pub(crate) use self::hook_folder::private_folder;
pub use self::keys::KEY_VARIABLES;
pub(crate) use self::keys::NEW_IN_FORMAT_3;
pub use self::reply_receiver::{Received, ReplyReceiver};
use crate::calls::UsageReader;

/// What the crates above this one know about providers.
#[derive(Clone, Copy)]
pub struct Catalogue {
    pub read_usage: UsageReader,
    /// Takes the model that answered and the requested one. Returns true if the first has other prices.
    pub has_own_price: fn(&str, &str) -> bool,
}

/// Why a run could not be made.
#[derive(Debug)]
pub enum LaunchError {
    Io {
        path: PathBuf,
        error: IoError,
    },
    CannotStart {
        program: PathBuf,
        error: IoError,
    },
    /// A file could not be put into the copy of the working folder.
    CannotCopy {
        path: PathBuf,
        error: IoError,
    },
    /// The line of `--prepare` has a full path into the project, which cannot be pointed at the copy.
    PathInPreparation,
}

impl LaunchError {
    pub(crate) fn cannot_listen(error: IoError) -> LaunchError {
        LaunchError::Io { path: "127.0.0.1".into(), error }
    }
}
