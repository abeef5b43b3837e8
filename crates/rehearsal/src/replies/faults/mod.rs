//! Makes one call of a run go wrong, in the way that a provider would.
//!
//! | job | file |
//! |---|---|
//! | the kinds of faults, and the call that gets one | `fault` |
//! | apply a fault, and log the calls of the run | `injector` |
//! | the errors of each API | `refusal` |
//! | cut, truncate or empty a reply | `damage` |

mod damage;
mod fault;
mod injector;
mod refusal;
#[cfg(test)]
mod tests;

pub use self::fault::{CallId, Fault, FaultKind, LIMIT_SECONDS, Trial};
pub(super) use self::injector::Effect;
pub use self::injector::{Answer, CallLog, Delivery, Injector, LoggedCall};
pub use self::refusal::Refusal;
