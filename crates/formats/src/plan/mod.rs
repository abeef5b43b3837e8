//! Plans that people hand to coding agents, read into one neutral [`Plan`].
//!
//! Each format has a row in `registry` and a small reader that fills a `Draft` with the entries of the file. `resolve`
//! then does the work that all formats share: it replaces containers by their tasks, leaves out finished work and
//! checks the dependencies.
//!
//! ```
//! use brooks_formats::plan::{Plan, ReadOptions};
//!
//! let text = "id,depends_on,status\nschema,,done\napi,schema,open\nui,api,open\n";
//! let plan = Plan::parse("plan.csv", text.as_bytes(), ReadOptions::default())?;
//! assert_eq!(plan.tasks().len(), 2);
//! assert_eq!(plan.tasks()[1].depends_on, [0]);
//! # Ok::<(), brooks_base::problem::Problems>(())
//! ```

mod agent_os;
mod backlog;
mod beads;
mod bmad;
mod ccpm;
mod checklist;
mod claude_code;
mod cursor;
mod discover;
mod draft;
mod durations;
mod fields;
mod file_names;
mod finished;
mod format;
mod github;
mod gsd;
mod history;
mod input;
mod issue_body;
mod issue_text;
mod jira;
mod jira_text;
mod lanes;
mod limits;
mod linear;
mod listing;
mod logs;
mod markdown;
mod model;
pub mod paper_file;
mod question;
mod ralph;
mod read;
mod registry;
mod resolve;
mod size_notes;
mod task_master;
mod task_table;
mod tree;

pub use discover::discover;
pub use draft::ParallelHint;
pub use finished::FinishedTasks;
pub use format::ONLY_FOR_PLANS;
pub use format::{PlanEstimates, PlanFormat, PlanTag, ReadOptions, Reading};
pub use history::RepoHistory;
pub use listing::ReadFile;
pub use logs::{has_no_plan_format, is_log};
pub use model::{Plan, PlanTask};
pub use read::{is_paper_file, is_plan};
