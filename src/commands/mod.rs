//! L11: what the command line, Python and the playground have in common. It does no I/O.

mod changes;

pub use changes::Changes;
