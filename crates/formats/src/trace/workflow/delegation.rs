//! Finds agents that were run by a tool, but whose spans were recorded beside the tool's span instead of inside it.
//!
//! Since the tree of spans does not show the delegation, it is inferred from the times: the agent's span must lie
//! within the tool's time, and usually fill most of it.

use std::collections::BTreeSet;

use super::step::role_stem;

/// Microseconds by which a span may stick out of its tool.
const SLACK_US: i64 = 2_000;
/// Microseconds within which two spans may have been started side by side.
const SIDE_BY_SIDE_US: i64 = 100_000;
/// Microseconds that a wrapper needs to close after the work inside it.
const CLOSING_US: i64 = 25_000;
/// Number of tools that are tried for a span: those that started last before it.
const CANDIDATES: usize = 32;
/// Percentage of a tool's time that a span must fill, if the span is marked as an agent or no calls of the run overlap.
const LEAST_FILL_WITH_EVIDENCE: i64 = 50;
/// Percentage of a tool's time that a span must fill, if nothing but the times suggests that the tool ran the span.
const LEAST_FILL_BY_TIMES_ALONE: i64 = 80;
/// A tool that a model asked for may need its duration divided by this number to close.
const CLOSING_DIVISOR: i64 = 4;

/// The facts about a span from which a delegation is inferred.
#[derive(Clone, Copy, Default)]
pub(super) struct SpanFacts<'a> {
    pub(super) parent: Option<usize>,
    /// Start and end in microseconds.
    pub(super) times: (i64, i64),
    /// The role of the first call inside the span; `None` without a call.
    pub(super) call_role: Option<&'a str>,
    /// For a tool, the role that used the tool; `None` for any other span.
    pub(super) tool_user_role: Option<&'a str>,
    pub(super) tool_name: Option<&'a str>,
    pub(super) is_agent: bool,
    pub(super) is_graph_node: bool,
}

impl SpanFacts<'_> {
    fn is_tool(&self) -> bool {
        self.tool_user_role.is_some()
    }

    fn has_call(&self) -> bool {
        self.call_role.is_some()
    }

    fn start(&self) -> i64 {
        self.times.0
    }

    fn end(&self) -> i64 {
        self.times.1
    }

    fn length(&self) -> i64 {
        self.end() - self.start()
    }
}

/// Finds the spans that contain calls and were run by a tool. Returns pairs of indices into `spans`: `(span, tool)`.
///
/// Two kinds of span count as a parallel branch instead:
///
/// - a span whose calls have the same role that used the tool, if any calls of the run overlapped;
/// - a sibling that starts together with the tool and ends well before the tool does.
pub(super) fn delegated(spans: &[SpanFacts<'_>], is_sequential: bool) -> Vec<(usize, usize)> {
    let search = ToolSearch::new(spans, is_sequential);
    (0..spans.len()).filter_map(|span| Some((span, search.tool_around(span)?))).collect()
}

/// Finds the tool that ran a span. Spans and tools are indices into `spans`.
struct ToolSearch<'a> {
    spans: &'a [SpanFacts<'a>],
    /// True if no two calls of the run overlapped.
    is_sequential: bool,
    /// The tools without a call inside, by start.
    tools: Vec<usize>,
    /// The roles that make calls, without their numbers.
    callers: BTreeSet<&'a str>,
    /// The parent and the end of each span with a call.
    ends: BTreeSet<(Option<usize>, i64)>,
}

impl<'a> ToolSearch<'a> {
    fn new(spans: &'a [SpanFacts<'a>], is_sequential: bool) -> ToolSearch<'a> {
        let mut tools: Vec<usize> =
            (0..spans.len()).filter(|&index| spans[index].is_tool() && !spans[index].has_call()).collect();
        tools.sort_by_key(|&tool| spans[tool].start());

        let callers = spans.iter().filter_map(|span| span.call_role).map(role_stem).collect();
        let ends = spans.iter().filter(|span| span.has_call()).map(|span| (span.parent, span.end())).collect();
        ToolSearch { spans, is_sequential, tools, callers, ends }
    }

    /// Returns the shortest tool that can have run a span.
    fn tool_around(&self, index: usize) -> Option<usize> {
        let span = &self.spans[index];
        if span.is_graph_node || span.is_tool() {
            return None;
        }
        let caller = role_stem(span.call_role?);

        let started_tools = self.tools.partition_point(|&tool| self.spans[tool].start() <= span.start() + SLACK_US);
        let candidates = self.tools[..started_tools].iter().copied().rev().take(CANDIDATES);
        candidates.filter(|&tool| self.can_have_run(tool, index, caller)).min_by_key(|&tool| self.spans[tool].length())
    }

    /// Returns true if a tool, which started in time, can have run a span. `caller` is the role of the span's calls.
    fn can_have_run(&self, tool_index: usize, span_index: usize, caller: &str) -> bool {
        let tool = &self.spans[tool_index];
        let span = &self.spans[span_index];

        let ends_in_time = span.end() <= tool.end() + SLACK_US;
        let fills_enough = span.length() >= tool.length() / 100 * self.least_fill(tool, span);
        let may_be_branch_of_same_role = !self.is_sequential && tool.tool_user_role.map(role_stem) == Some(caller);
        ends_in_time
            && fills_enough
            && !may_be_branch_of_same_role
            && self.shares_parent_with(tool_index, span_index)
            && !self.is_parallel_branch(tool, span, caller)
    }

    /// Returns the percentage of a tool's time that a span must fill. The less the tree shows, the better the times
    /// have to agree.
    fn least_fill(&self, tool: &SpanFacts<'_>, span: &SpanFacts<'_>) -> i64 {
        let starts_later = self.is_sequential && span.start() > tool.start() + SIDE_BY_SIDE_US;
        let is_sibling_agent = span.is_agent && tool.parent == span.parent;
        if starts_later || is_sibling_agent {
            // The evidence is strong enough, so a span of any length counts.
            0
        } else if span.is_agent || self.is_sequential {
            LEAST_FILL_WITH_EVIDENCE
        } else {
            LEAST_FILL_BY_TIMES_ALONE
        }
    }

    /// Returns true if the tool is a sibling of the span, or lies inside a sibling of the span.
    fn shares_parent_with(&self, tool: usize, span: usize) -> bool {
        let mut tool_and_ancestors = std::iter::successors(Some(tool), |&inner| self.spans[inner].parent);
        let on_same_level = tool_and_ancestors.find(|&outer| self.spans[outer].parent == self.spans[span].parent);
        on_same_level.is_some_and(|sibling| sibling != span)
    }

    /// Returns true if a span merely ran alongside a sibling tool, and was not run by that tool.
    fn is_parallel_branch(&self, tool: &SpanFacts<'_>, span: &SpanFacts<'_>, caller: &str) -> bool {
        let are_siblings = span.parent.is_some() && tool.parent == span.parent;
        let start_together = span.start() <= tool.start() + SIDE_BY_SIDE_US;
        if !are_siblings || !start_together {
            return false;
        }

        // A tool such as `ask_researcher` is likely to run the role `researcher`.
        let is_named_after_caller =
            tool.tool_name.is_some_and(|name| name.to_lowercase().contains(&caller.to_lowercase()));
        !is_named_after_caller && self.outlasts_siblings(tool)
    }

    /// Returns true if no sibling with a call ends shortly before the tool does. If the tool had run its siblings, the
    /// last sibling would end at that time.
    fn outlasts_siblings(&self, tool: &SpanFacts<'_>) -> bool {
        let is_asked_for = tool.tool_user_role.is_some_and(|role| self.callers.contains(role_stem(role)));
        let closing_us = if is_asked_for { CLOSING_US.max(tool.length() / CLOSING_DIVISOR) } else { CLOSING_US };

        let earliest = (tool.parent, tool.end() - closing_us);
        let latest = (tool.parent, tool.end() + SLACK_US);
        self.ends.range(earliest..=latest).next().is_none()
    }
}
