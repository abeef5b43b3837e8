//! The names for models and their calls that the simulator, the readers and the recorder share.

mod counted_tokens;
pub mod maker;
pub mod model_name;
mod program;
mod usage;

pub use self::counted_tokens::CountedTokens;
pub use self::program::{Axes, ClockKind, MAX_SIZE, PROGRAM_PREFIX, StepChange, left_out_allowance};
pub use self::usage::{BillingDetails, ServiceTier, Usage, UsageReader, is_default};
