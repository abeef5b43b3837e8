//! Tables of graded answers: one row for each answer of a model to a task.
//!
//! `names` lists the usual column names, `layout` decides from the contents which column is which, and `rows` reads
//! the answers.

mod attempts;
mod graded;
mod layout;
mod names;
mod rows;

pub(crate) use graded::grade;
pub use graded::{AnswerUsage, GradedAnswer};
pub use names::is_answer_table;
pub(crate) use names::is_grade_name;
pub use rows::{ColumnRoles, read};
