//! L3: plans that people hand to coding agents, read into one neutral [`Plan`].
//!
//! Each format has a small reader that fills a `Draft` with the entries of the file. `resolve` then does what all formats
//! share: it replaces containers by their tasks, leaves out finished work and checks the dependencies.
//!
//! ```
//! use brooks::plan::{Plan, ReadOptions};
//!
//! let text = "id,depends_on,status\nschema,,done\napi,schema,open\nui,api,open\n";
//! let plan = Plan::parse("plan.csv", text.as_bytes(), ReadOptions::default())?;
//! assert_eq!(plan.tasks().len(), 2);
//! assert_eq!(plan.tasks()[1].depends_on, [0]);
//! # Ok::<(), brooks::problem::Problems>(())
//! ```

mod annotations;
mod backlog;
mod beads;
mod checklist;
mod discover;
mod draft;
mod fields;
mod format;
mod gsd;
mod history;
mod markdown;
mod model;
mod ralph;
mod read;
mod resolve;
mod size_notes;
mod task_master;
mod task_table;
mod tree;

pub use discover::{ReadFile, discover};
pub use format::{PlanFormat, ReadOptions, Reading};
pub use history::RepoHistory;
pub use model::{Plan, PlanTask};
pub(crate) use read::{is_paper_file, is_plan};
