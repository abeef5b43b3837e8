//! The merged graph as text, as in `planner → [2–6 × worker] → (writer → critic) 1–3 times`.
//!
//! The merged graph combines the steps of all recorded requests. Square brackets hold steps that run side by side, and
//! braces hold alternatives with their shares.

use crate::problem::{one_line, plural};
use crate::report::render::chart::svg::cut;
use crate::report::render::number;
use crate::trace::workflow::{CountRange, MergedBranch, MergedGraph};

/// The maximum length of a line.
const MAX_COLUMNS: usize = 400;
/// The maximum number of lines for branches. The HTML page shows more.
const MAX_BRANCHES: usize = 12;

/// Returns the graph with a line for each of the main branches, and a key to its brackets.
pub(super) fn lines(graph: &MergedGraph, runs: usize) -> Vec<String> {
    let mut lines = Vec::new();
    // The consecutive stages that will share the next line.
    let mut stretch = Vec::new();
    let mut branch_lines_left = MAX_BRANCHES;
    let mut has_inline_choice = false;

    for stage in graph.stages() {
        if let MergedGraph::Choice(branches) = stage
            && branch_lines_left > 1
            && branches_with_steps(branches).count() > 1
        {
            lines.extend(flush(&mut stretch));
            // If the branches do not all fit, the last free line counts the rest.
            let shown_count = if branches.len() > branch_lines_left { branch_lines_left - 1 } else { branches.len() };
            let (shown, hidden) = branches.split_at(shown_count);
            lines.extend(branch_lines(shown, hidden));
            has_inline_choice |= shown.iter().any(|branch| has_choice(&branch.graph));
            branch_lines_left = branch_lines_left.saturating_sub(branches.len());
        } else {
            has_inline_choice |= has_choice(stage);
            stretch.push(inline(stage));
        }
    }
    lines.extend(flush(&mut stretch));

    let mut output = with_title(&format!("Workflow of {}:", plural(runs, "request")), &lines);
    if has_inline_choice {
        output.push("Parts in { } ran only in that share of the cases.".to_owned());
    }
    output
}

/// Returns a line for each shown branch, and one more line that sums up the hidden branches.
fn branch_lines(shown: &[MergedBranch], hidden: &[MergedBranch]) -> Vec<String> {
    let mut lines: Vec<String> = shown.iter().map(|branch| branch_line(branch.share, &inline(&branch.graph))).collect();
    if !hidden.is_empty() {
        let share = hidden.iter().map(|branch| branch.share).sum();
        lines.push(branch_line(share, &format!("{} more branches", hidden.len())));
    }
    lines
}

/// Puts a single line beside the title, and several lines indented below it.
fn with_title(title: &str, lines: &[String]) -> Vec<String> {
    if let [only] = lines {
        return vec![format!("{title} {}", shortened(only))];
    }
    let mut output = vec![title.to_owned()];
    output.extend(lines.iter().map(|line| format!("  {}", shortened(line))));
    output
}

/// Joins a stretch of consecutive stages into one line, and empties the stretch.
fn flush(stretch: &mut Vec<String>) -> Option<String> {
    (!stretch.is_empty()).then(|| std::mem::take(stretch).join(" → "))
}

fn branch_line(share: f64, text: &str) -> String {
    format!("  {:>5}  {text}", number::percent(share))
}

fn shortened(line: &str) -> String {
    cut(&one_line(line), MAX_COLUMNS)
}

fn joined(parts: impl Iterator<Item = String>, separator: &str) -> String {
    parts.collect::<Vec<_>>().join(separator)
}

fn has_choice(graph: &MergedGraph) -> bool {
    let mut found = false;
    graph.visit(&mut |part| found |= matches!(part, MergedGraph::Choice(_)));
    found
}

/// Returns the branches that have steps.
fn branches_with_steps(branches: &[MergedBranch]) -> impl Iterator<Item = &MergedBranch> {
    branches.iter().filter(|branch| !branch.graph.stages().is_empty())
}

/// Writes a graph on one line.
pub(super) fn inline(graph: &MergedGraph) -> String {
    match graph {
        MergedGraph::Step(step) => step.name.clone(),
        MergedGraph::Sequence(parts) if parts.is_empty() => "none of these".to_owned(),
        MergedGraph::Sequence(parts) => joined(parts.iter().map(inline), " → "),
        MergedGraph::Choice(branches) => {
            let options = branches_with_steps(branches)
                .map(|branch| format!("{} {}", number::percent(branch.share), inline(&branch.graph)));
            format!("{{{}}}", joined(options, " | "))
        }
        MergedGraph::Loop(rounds, round) => format!("{} {rounds} times", grouped(round)),
        MergedGraph::FanOut(kinds) => {
            let branches = kinds.iter().map(|(count, branch)| match count {
                CountRange(1, 1) => inline(branch),
                _ => format!("{count} × {}", grouped(branch)),
            });
            format!("[{}]", joined(branches, " | "))
        }
    }
}

/// Writes a graph on one line, in parentheses if it is a sequence or a loop.
fn grouped(graph: &MergedGraph) -> String {
    match graph {
        MergedGraph::Sequence(_) | MergedGraph::Loop(..) => format!("({})", inline(graph)),
        _ => inline(graph),
    }
}
