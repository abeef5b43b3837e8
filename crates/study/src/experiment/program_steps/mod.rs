//! The calls, tokens, cost and time of each step of a recorded program.
//!
//! | job | file |
//! |---|---|
//! | add up the calls of each step | `figures` |
//! | find the step that grows fastest with the size | `growth` |
//! | find the steps behind a change between two runs | `comparison` |

mod comparison;
mod figures;
mod growth;

pub use comparison::{StepCause, StepComparison};
pub use figures::{ProgramSteps, StepFigure, StepFigures};
pub use growth::StepGrowth;
