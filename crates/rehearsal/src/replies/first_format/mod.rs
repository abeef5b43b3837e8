//! The matching of format 1, which has no steps. Such files are still read, but no longer written, because a prompt can
//! be read back from the hashes of its phrases.

mod chooser;
mod hashes;
#[cfg(test)]
mod tests;

pub(super) use self::chooser::{Choice, Chooser};
pub(super) use self::hashes::Hashes;
