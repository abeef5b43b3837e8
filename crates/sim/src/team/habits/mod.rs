//! Habits: the few dozen numbers from which the replies of an agent are drawn.

mod storage;
mod values;

#[doc(hidden)]
pub use values::Habits;
