//! Why a protocol ends a run.

use std::fmt;

/// A fault of a protocol, in the protocol's own words.
pub enum ProtocolFault {
    BrokenInvariant(String),
    /// A handler failed, or the protocol does not say what kind of fault it is.
    Other(String),
}

impl fmt::Display for ProtocolFault {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ProtocolFault::BrokenInvariant(invariant) => write!(formatter, "invariant broken: {invariant}"),
            ProtocolFault::Other(description) => formatter.write_str(description),
        }
    }
}
