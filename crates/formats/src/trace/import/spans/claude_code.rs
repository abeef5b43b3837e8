//! Translates the spans that Claude Code exports into the `GenAI` conventions.

use std::collections::BTreeMap;

use serde_json::json;

use super::dialects::SpanField;
use super::span::Span;

const TOOL: &str = "claude_code.tool";
/// Rank below every recorded attribute.
const FALLBACK: u32 = u32::MAX - 1;

/// Sets the operation and the agent of each span of Claude Code, and separates permission prompts from their tools.
pub(super) fn translate(spans: &mut [Span]) {
    let tools = spans.iter().enumerate().filter(|(_, span)| span.name == TOOL);
    let tools: BTreeMap<String, usize> = tools.map(|(index, span)| (span.id.clone(), index)).collect();

    // The name of each subagent, by the id of the tool that started it. Older versions of Claude Code have no
    // `agent_id`, and some have it on requests only.
    let mut subagents: BTreeMap<String, String> = BTreeMap::new();
    for span in spans.iter().filter(|span| span.name == "claude_code.llm_request" && tools.contains_key(&span.parent)) {
        let numbered = format!("subagent-{}", subagents.len() + 1);
        let name = span.facts.name(SpanField::Agent).map_or(numbered, str::to_owned);
        subagents.entry(span.parent.clone()).or_insert(name);
    }

    for index in 0..spans.len() {
        let span = &mut spans[index];
        let is_question = matches!(span.facts.text(SpanField::Tool), Some("AskUserQuestion" | "ExitPlanMode"));
        let operation = match span.name.as_str() {
            "claude_code.llm_request" => "chat",
            TOOL if is_question => "x.human_wait",
            TOOL => "execute_tool",
            "claude_code.tool.blocked_on_user" => {
                if let Some(&tool) = tools.get(&span.parent) {
                    move_before_tool(spans, index, tool);
                }
                continue;
            }
            _ => continue,
        };

        span.facts.put(SpanField::Operation, FALLBACK, &json!(operation));
        span.facts.put(SpanField::Disjoint, FALLBACK, &json!(true));
        let agent = subagents.get(&span.parent).map_or("main", String::as_str);
        span.facts.put(SpanField::Agent, FALLBACK, &json!(agent));
    }
}

/// Turns the permission prompt `wait` into a wait for a person, and delays the start of its tool until the person has
/// decided. The wait inherits the tool's agent.
fn move_before_tool(spans: &mut [Span], wait: usize, tool: usize) {
    spans[wait].facts.put(SpanField::Operation, FALLBACK, &json!("x.human_wait"));

    let Some(decided) = spans[wait].end else { return };
    let tool = &mut spans[tool];
    if decided.at > tool.start.at {
        // The start must not move past the tool's end.
        tool.start = match tool.end {
            Some(end) if end.at < decided.at => end,
            _ => decided,
        };
    }
}
