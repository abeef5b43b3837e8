//! Imports the trajectories of SWE-agent and mini-swe-agent.
//!
//! SWE-agent records only the duration of each tool. mini-swe-agent records either no times at all or a time stamp
//! on each message.

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, number, text};
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::formats::SWE_AGENT;
use crate::trace::import::chat::{ChatCall, ChatRun, ChatTool, time};
use crate::trace::import::spans::position::values;
use crate::trace::import::spans::{KeyShape, usage};
use crate::trace::model::{Quality, Trace};

/// Upper limit of a valid duration of a tool, in seconds.
const MAX_TOOL_SECONDS: f64 = 1e9;
pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    let is_message_list = shape.has_all(&["role", "content"]) && head.path.contains(".traj");
    let has_mini_header = shape.has("trajectory_format") || (shape.has("info") && shape.has_inner("mini_version"));
    if shape.has("trajectory") && (shape.has_inner("action") || shape.has_inner("observation")) {
        Some("a trajectory of actions and observations, as in SWE-agent")
    } else if is_message_list || has_mini_header {
        Some("messages of a trajectory, as in mini-swe-agent")
    } else {
        None
    }
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    files.iter().filter_map(|file| read_file(file, context)).collect()
}

/// Reads a file of either program.
fn read_file(file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    let mut document = Value::Null;
    values(file, context, |_, value, _| document = value);
    match at(&document, "trajectory").and_then(Value::as_array) {
        Some(steps) => read_swe_agent(&document, steps, file, context),
        None => read_mini_swe_agent(&document, file, context),
    }
}

fn read_swe_agent(document: &Value, steps: &[Value], file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    let mut run = ChatRun::new(SWE_AGENT.name, "SWE-agent", None, file);
    add_actions(&mut run, steps);

    for (key, field) in
        [("tokens_sent", "gen_ai.usage.input_tokens"), ("tokens_received", "gen_ai.usage.output_tokens")]
    {
        if let Some(total) = number(document, &format!("info.model_stats.{key}"))
            && total > 0.0
        {
            run.builder.header().totals.insert(field.to_owned(), total.into());
        }
    }

    context.remark("no-call-times", format!("{}: times of calls are not recorded, only those of tools", file.path));
    run.finish(file, Quality::Absent, context)
}

fn read_mini_swe_agent(document: &Value, file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    let messages = document.as_array().or_else(|| at(document, "messages")?.as_array());
    let mut run = ChatRun::new(SWE_AGENT.name, "mini-swe-agent", None, file);
    let has_times = add_answers(&mut run, messages.map_or(&[], Vec::as_slice));
    if !has_times {
        context.remark("no-times", format!("{}: no times are recorded, only the order of calls", file.path));
    }
    run.finish(file, if has_times { Quality::Recorded } else { Quality::Absent }, context)
}

/// Adds a call and a tool for each action.
fn add_actions(run: &mut ChatRun, steps: &[Value]) {
    let agent = run.agent("main");
    let mut now = Time::ZERO;
    for step in steps {
        run.call(agent, now, &ChatCall::default());
        mark_order(run);

        let command = text(step, "action").unwrap_or_default();
        if command.trim().is_empty() {
            continue;
        }
        let duration = number(step, "execution_time")
            .filter(|seconds| (0.0..MAX_TOOL_SECONDS).contains(seconds))
            .map(Time::from_secs);
        let start = now;
        now = start + duration.unwrap_or(Time::ZERO);
        run.tool(agent, (start, now), &ChatTool { name: tool_name(command), ..ChatTool::default() });
        mark_order(run);
    }
}

/// Returns the first word of a command if it is a plain name, and `shell` for anything else, such as `./run.sh`.
fn tool_name(command: &str) -> &str {
    let is_plain = |word: &&str| word.chars().all(|c| c.is_alphanumeric() || "_-".contains(c));
    command.split_whitespace().next().filter(is_plain).unwrap_or("shell")
}

/// Adds a call for each answer. Returns true if messages have times.
fn add_answers(run: &mut ChatRun, messages: &[Value]) -> bool {
    let agent = run.agent("main");
    let mut has_times = false;
    for message in messages {
        let now = time(message, "extra.timestamp").or_else(|| time(message, "timestamp"));
        has_times |= now.is_some();
        if !matches!(text(message, "role"), Some("assistant")) {
            if let Some(now) = now {
                run.goes_on(agent, now);
            }
            continue;
        }

        let model = text(message, "extra.response.model");
        let reported = at(message, "extra.response.usage");
        let (usage, billing) =
            reported.map_or_default(|counts| usage::response_usage(counts, model.unwrap_or_default()));
        let end = now.or(run.until(agent)).unwrap_or(Time::ZERO);
        run.call(
            agent,
            end,
            &ChatCall {
                model,
                usage,
                cache_write_1h: billing.cache_write_1h,
                reasoning: billing.reasoning,
                ..ChatCall::default()
            },
        );
        mark_order(run);
    }
    has_times
}

/// Numbers the latest step, so that steps with equal times keep their order.
fn mark_order(run: &mut ChatRun) {
    let number = run.builder.steps().len();
    if let Some(step) = run.builder.steps().last_mut() {
        step.more_mut().extra.set("x.order", number);
    }
}
