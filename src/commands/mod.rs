//! L11: what the command line, Python and the playground have in common. It does no I/O.

mod changes;
mod pilot;
mod workflow;

pub use changes::Changes;
pub use pilot::sweep_pilot;
pub use workflow::workflow_answer;
