//! `brooks` without a command: a short introduction.

use crate::cli::console::{CommandResult, Console};

/// The four ways in, which the help also starts with. Each command runs in any folder.
pub(super) const WAYS_IN: &str = "  \
  brooks sweep teams                            Sweep teams: which is best under which conditions
  brooks sweep traces/research.steps.jsonl      Predict from a trace: an example LangGraph workflow
  brooks forecast scenarios/plans/web-shop.md   Forecast a plan: an example job for coding agents
  brooks lesson stragglers                      Take a lesson: guess the answer, then see it run
";

pub(super) fn tour(console: &Console) -> CommandResult {
    console.print(&format!(
        "brooks answers how many LLM agents should work on a job, how to organise them, and what it will cost.\n\
         It simulates the teams and calls no model.\n\n\
         Start here:\n{WAYS_IN}\n\
         Replace an example with your own trace or plan, or describe a job with `brooks new mine.yaml`.\n\
         `brooks --help` lists all commands, and `brooks explain WORD` defines a term.\n"
    ));
    Ok(())
}
