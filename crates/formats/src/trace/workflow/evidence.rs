//! Decides whether a recording is a workflow, or a coding agent's log, a task board or a simulation.

use std::collections::BTreeSet;

use crate::trace::formats::RecordedProgram;
use crate::trace::model::{Operation, Trace};

/// Beginnings of the names under which coding agents export spans.
const CODING_SERVICES: [&str; 8] =
    ["claude-code", "claude_code", "codex", "github-copilot", "copilot-chat", "gemini-cli", "opencode", "qwen-code"];
/// Tools with which coding agents edit files.
const EDITORS: [&str; 7] = [
    "Edit",
    "MultiEdit",
    "NotebookEdit",
    "apply_patch",
    "replace_in_file",
    "str_replace_editor",
    "str_replace_based_edit_tool",
];

/// Returns true for a recording of an application with a model call, or an attempt at one.
pub fn is_workflow(trace: &Trace) -> bool {
    is_of_application(trace)
        && !shows_coding(trace)
        && trace.steps.iter().any(|step| step.is_call() || step.is_failed_attempt())
}

/// Returns true for the spans of another program, and for a table of an application's calls.
pub(crate) fn is_of_application(trace: &Trace) -> bool {
    let source = &trace.header.source;
    let is_framework = trace.header.source_format().program == RecordedProgram::Framework;
    let is_traced = is_framework && source.producer != "brooks" && trace.header.tasks.is_empty();
    is_traced || trace.header.is_application()
}

/// Returns true for a tool with which coding agents edit files.
pub(crate) fn is_editor(tool: &str) -> bool {
    EDITORS.contains(&tool)
}

/// Returns true if files were edited, or a known coding agent used a tool for anything but starting a subagent. Any
/// other tool call proves nothing.
fn shows_coding(trace: &Trace) -> bool {
    let is_coding_agent = CODING_SERVICES.iter().any(|name| trace.header.source.producer.starts_with(name));
    let spawns: BTreeSet<&str> = trace.header.agents.iter().filter_map(|agent| agent.spawned_by.as_deref()).collect();
    trace.steps.iter().any(|step| {
        let is_ordinary_tool = step.operation == Operation::ExecuteTool && !spawns.contains(&*step.id);
        let edits = step.more().tool.is_some_and(|tool| is_editor(trace.name(tool)));
        !step.writes.is_empty() || edits || (is_coding_agent && is_ordinary_tool)
    })
}
