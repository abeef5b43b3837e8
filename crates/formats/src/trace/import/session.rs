//! Common parts of the importers of coding agents: names and ids, failed calls, subagents, and test runs in a shell.
//!
//! The time of a call is *lost* if the call gave the agent nothing to use. Such a step gets the class `Wait`, so that
//! its time does not count as work. The functions whose names start with `lose_` mark such calls.

use std::collections::BTreeMap;

use compact_str::CompactString;

use crate::engine::{Digest, Time};
use crate::problem::{Note, plural};
use crate::team::AgentId;
use crate::trace::activity::COMPACTION;
use crate::trace::builder::Builder;
use crate::trace::call_totals::API_ERROR;
use crate::trace::model::{Class, Header, Name, Operation, Quality, TaskNote, TaskNoteKind, TraceStep, Usage};
use crate::workload::TaskId;

/// Longest name of a tool, a model, an agent or an error, in bytes.
const MAX_IDENTIFIER: usize = 200;
/// Longest path of a file, in bytes.
const MAX_PATH: usize = 4096;
/// Longest shell command that is examined for a test run, in bytes.
const MAX_TEST_COMMAND: usize = 2000;

/// Returns trimmed text that can be the name of a tool, a model, an agent or an error, and `None` for prose.
pub(super) fn identifier(text: &str) -> Option<&str> {
    let text = text.trim();
    let is_name = !text.is_empty() && text.len() <= MAX_IDENTIFIER && is_one_word(text);
    is_name.then_some(text)
}

fn is_one_word(text: &str) -> bool {
    // The test of bytes is a fast path for ASCII.
    text.bytes().all(|byte| byte.is_ascii_graphic()) || text.chars().all(|c| !c.is_whitespace() && !c.is_control())
}

/// Returns text that can be the path of a file.
pub(super) fn path(text: &str) -> Option<&str> {
    (!text.trim().is_empty() && text.len() <= MAX_PATH && !text.contains(char::is_control)).then_some(text)
}

/// Converts a number of characters to the `u32` that steps store, saturating at the maximum.
pub(super) fn length(chars: Option<u64>) -> Option<u32> {
    chars.map(|chars| chars.min(u64::from(u32::MAX)) as u32)
}

/// Counts the characters of a text.
pub(super) fn chars(text: &str) -> u64 {
    text.chars().count() as u64
}

/// Returns the file name without folders, and without `.jsonl` and all that follows.
pub(super) fn stem(path: &str) -> &str {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    name.split(".jsonl").next().unwrap_or(name)
}

/// Returns the folder of a file.
pub(super) fn folder(path: &str) -> &str {
    path.rfind(['/', '\\']).and_then(|end| path.get(..end)).unwrap_or("")
}

/// Allocator of unique step ids.
#[derive(Default)]
pub(super) struct Ids {
    /// For each id that is taken, the highest number that has been appended to it, or 1 if none has.
    use_counts: BTreeMap<String, usize>,
    /// For each kind of steps, the latest number that `numbered` has given out.
    numbers: BTreeMap<&'static str, usize>,
}

impl Ids {
    /// Returns the next id for a kind of steps that have none in the log.
    pub(super) fn numbered(&mut self, kind: &'static str) -> CompactString {
        let number = self.numbers.entry(kind).or_insert(0);
        *number += 1;
        let id = format!("{kind}-{number}");
        self.unique(&id)
    }

    /// Returns an id, with a number appended if it is taken.
    pub(super) fn unique(&mut self, wanted: &str) -> CompactString {
        let uses = self.use_counts.entry(wanted.to_owned()).or_insert(0);
        *uses += 1;
        if *uses == 1 {
            return wanted.into();
        }

        let mut number = *uses;
        let id = loop {
            let id = format!("{wanted}#{number}");
            if !self.use_counts.contains_key(&id) {
                break id;
            }
            number += 1;
        };

        self.use_counts.insert(id.clone(), 1);
        self.use_counts.insert(wanted.to_owned(), number);
        id.into()
    }
}

/// A member of a session's team: the main agent or a subagent, with its steps.
pub(super) struct Member {
    /// The id of the agent in the trace.
    pub(super) number: AgentId,
    /// Name of its only task.
    pub(super) task: String,
    /// Role in the team.
    pub(super) role: String,
    /// Type of agent, as named in the log.
    pub(super) kind: Option<String>,
    /// The id of the step that started the agent, and a flag that is true if the importer inferred that link instead of
    /// reading it from the log.
    pub(super) spawn: Option<(CompactString, bool)>,
    /// True if the log contains the end of its last turn.
    pub(super) is_done: bool,
    /// Steps, in any order.
    pub(super) steps: Vec<TraceStep>,
}

impl Member {
    fn start_time(&self) -> Time {
        self.steps.iter().map(|step| step.start).min().unwrap_or(Time::ZERO)
    }

    fn end_time(&self) -> Time {
        self.steps.iter().map(|step| step.end).max().unwrap_or(Time::ZERO)
    }

    /// Returns the end and the id of the step that ends last.
    fn final_result(&self) -> Option<(Time, CompactString)> {
        self.steps.iter().max_by_key(|step| step.end).map(|step| (step.end, step.id.clone()))
    }

    /// Index of the step that starts first.
    fn first_step(&self) -> Option<usize> {
        (0..self.steps.len()).min_by_key(|&index| self.steps.get(index).map(|step| (step.start, step.end)))
    }

    /// Index of the step that ends last.
    fn last_step(&self) -> Option<usize> {
        (0..self.steps.len()).max_by_key(|&index| self.steps.get(index).map(|step| step.end))
    }

    /// Assigns all steps to the agent's task, and lets the first step claim the task.
    fn claim_task(&mut self, task: TaskId) {
        for step in &mut self.steps {
            step.task = Some(task);
        }
        if let Some(first) = self.first_step() {
            self.steps[first].events.insert(0, TaskNote::new(TaskNoteKind::Claim, Some(task)));
        }
    }

    /// Makes all steps children of the tool call that started the agent. An inferred link is marked as an estimate of
    /// `parent_field`.
    fn nest_steps(&mut self, spawn: &Spawn, parent_field: Name) {
        for step in &mut self.steps {
            let more = step.more_mut();
            more.parent = Some(spawn.id.clone());
            if spawn.is_inferred {
                more.est.push(parent_field);
            }
        }
    }

    /// Records the agent's role, origin and type in the header of the trace.
    fn describe(&self, spawn: Option<&Spawn>, builder: &mut Builder) {
        let Some(agent) = builder.header().agents.get_mut(self.number.index()) else { return };
        agent.role = Some(self.role.clone());
        agent.spawned_by = spawn.map(|spawn| spawn.id.to_string());
        if let Some(kind) = &self.kind {
            agent.extra.set("x.kind", kind.as_str());
        }
    }
}

/// Returns the fingerprint of a prompt, which identifies it without its text.
pub(super) fn fingerprint(text: &str) -> u64 {
    let mut digest = Digest::default();
    digest.add_text(text);
    digest.value()
}

/// Stores one fingerprint of all prompts in the header. It identifies the work that the session was asked to do.
pub(super) fn set_work(builder: &mut Builder, prompts: &[u64]) {
    if !prompts.is_empty() {
        let mut digest = Digest::default();
        for prompt in prompts {
            digest.add_text(&prompt.to_string());
        }
        builder.header().extra.set(Header::WORK, format!("{:016x}", digest.value()));
    }
}

/// Returns the step of a failed call, whose time is lost.
pub(super) fn failed_call(
    builder: &mut Builder,
    ids: &mut Ids,
    agent: AgentId,
    (start, end): (Time, Time),
    kind: &str,
) -> TraceStep {
    let id = ids.numbered("api-error");
    let operation = Operation::Other(builder.name(API_ERROR));
    let mut step = TraceStep { id, operation, agent, start, end, class: Some(Class::Wait), ..TraceStep::default() };
    let more = step.more_mut();
    more.error = Some(builder.name(kind));
    more.est.push(builder.name("class"));
    step
}

/// Turns a call with an error into a failed attempt, whose time is lost, and returns true if it did. A call with output
/// tokens remains a call: the agent used the tokens that it had received, for example from a stream that broke off.
pub(super) fn lose_unanswered(builder: &mut Builder, step: &mut TraceStep) -> bool {
    let has_reply = step.usage.output.is_some_and(|tokens| tokens > 0);
    if !step.is_call() || step.more().error.is_none() || has_reply {
        return false;
    }
    step.operation = Operation::Other(builder.name(API_ERROR));
    step.class = Some(Class::Wait);
    step.more_mut().est.push(builder.name("class"));
    true
}

/// Marks a call that returned nothing, so that its time is not work. It remains a call if its input was billed.
pub(super) fn lose_empty(builder: &mut Builder, step: &mut TraceStep) {
    step.class = Some(Class::Wait);
    step.more_mut().error.get_or_insert_with(|| builder.name("no_response"));
    if step.usage.input.unwrap_or(0) == 0 {
        step.usage = Usage::default();
        lose_unanswered(builder, step);
    }
}

/// Returns the step of a context compaction.
pub(super) fn compaction(
    builder: &mut Builder,
    ids: &mut Ids,
    agent: AgentId,
    (start, end): (Time, Time),
) -> TraceStep {
    let id = ids.numbered("compaction");
    let operation = Operation::Other(builder.name(COMPACTION));
    TraceStep { id, operation, agent, start: start.min(end), end, ..TraceStep::default() }
}

/// Adds dependencies across waits for other agents. A step that follows such a wait also depends on the last step of
/// every agent that ended during the wait.
fn link_awaited_results(members: &mut [Member]) {
    let final_results: Vec<Option<(Time, CompactString)>> = members.iter().map(Member::final_result).collect();
    for (index, member) in members.iter_mut().enumerate() {
        // For each wait, the last steps of the other agents that ended during it.
        let mut results: BTreeMap<CompactString, Vec<CompactString>> = BTreeMap::new();
        for wait in member.steps.iter().filter(|step| step.operation == Operation::AgentWait) {
            results.insert(wait.id.clone(), results_during(wait, index, &final_results));
        }
        if results.is_empty() {
            continue;
        }

        for step in &mut member.steps {
            let mut awaited_steps: Vec<CompactString> =
                step.after.iter().filter_map(|id| results.get(id)).flatten().cloned().collect();
            awaited_steps.retain(|id| !step.after.contains(id));
            awaited_steps.sort_unstable();
            awaited_steps.dedup();
            step.after.extend(awaited_steps);
        }
    }
}

/// Returns the ids of the last steps that ended during a wait of the member `waiter`. `final_results` has the end and
/// the id of the last step of each member.
fn results_during(
    wait: &TraceStep,
    waiter: usize,
    final_results: &[Option<(Time, CompactString)>],
) -> Vec<CompactString> {
    let mut ids = Vec::new();
    for (member, result) in final_results.iter().enumerate() {
        let Some((end, id)) = result else { continue };
        if member != waiter && (wait.start..=wait.end).contains(end) {
            ids.push(id.clone());
        }
    }
    ids
}

/// The place of a step in the list of members.
#[derive(Clone, Copy)]
struct StepPosition {
    /// Index of the member that made the step.
    member: usize,
    /// Index of the step among that member's steps.
    step: usize,
}

/// The tool call that started a subagent.
struct Spawn {
    id: CompactString,
    position: StepPosition,
    is_inferred: bool,
}

/// Finishes a session by adding the steps of all members to the trace. Each member gets one task, and the steps of a
/// subagent become children of the tool call that started the subagent.
pub(super) fn close(builder: &mut Builder, mut members: Vec<Member>) {
    members.retain(|member| !member.steps.is_empty());
    link_awaited_results(&mut members);
    let has_class = members.iter().flat_map(|member| &member.steps).any(|step| step.class.is_some());
    builder.quality("class", if has_class { Quality::Inferred } else { Quality::Absent });

    members.sort_by_key(|member| (member.start_time(), member.number));
    let positions = step_positions(&members);

    let parent_field = builder.name("parent");
    let events_field = builder.name("task.events");
    for current in 0..members.len() {
        let member = &mut members[current];
        let task = builder.task(&member.task);
        member.claim_task(task);

        // Only an agent that begins earlier can start another one, so that no agent contains itself.
        let spawn = find_spawn(member, &positions).filter(|spawn| spawn.position.member < current);
        if let Some(spawn) = &spawn {
            member.nest_steps(spawn, parent_field);
        }
        member.describe(spawn.as_ref(), builder);

        let ends_with_spawn = match &spawn {
            Some(spawn) => end_task_with_spawn(&mut members, current, spawn, task),
            None => false,
        };
        if !ends_with_spawn {
            end_task_with_last_step(&mut members[current], task, events_field);
        }
    }

    for step in members.into_iter().flat_map(|member| member.steps) {
        builder.push(step);
    }
}

/// Returns the position of each step by its id.
fn step_positions(members: &[Member]) -> BTreeMap<CompactString, StepPosition> {
    let mut positions = BTreeMap::new();
    for (member_index, member) in members.iter().enumerate() {
        for (step_index, step) in member.steps.iter().enumerate() {
            positions.insert(step.id.clone(), StepPosition { member: member_index, step: step_index });
        }
    }
    positions
}

/// Returns the tool call that started a member, if the log has that call.
fn find_spawn(member: &Member, positions: &BTreeMap<CompactString, StepPosition>) -> Option<Spawn> {
    let (id, is_inferred) = member.spawn.clone()?;
    let position = *positions.get(&id)?;
    Some(Spawn { id, position, is_inferred })
}

/// Ends the task of the member `subagent` with the tool call that started the member. Returns false, and changes
/// nothing, if that call returned before the member ended.
fn end_task_with_spawn(members: &mut [Member], subagent: usize, spawn: &Spawn, task: TaskId) -> bool {
    let agent = members[subagent].number;
    let agent_end = members[subagent].end_time();
    let tool = &mut members[spawn.position.member].steps[spawn.position.step];
    if tool.end < agent_end {
        return false;
    }

    let has_failed = tool.more().error.is_some();
    let event = if has_failed { TaskNoteKind::Fail } else { TaskNoteKind::Complete };
    tool.events.push(TaskNote { agent: Some(agent), ..TaskNote::new(event, Some(task)) });
    true
}

/// Completes a member's task with its last step, if the member has finished its last turn. That is the only evidence of
/// a completed task, so the event is marked as an estimate of `events_field`.
fn end_task_with_last_step(member: &mut Member, task: TaskId, events_field: Name) {
    if member.is_done
        && let Some(last) = member.last_step()
    {
        let step = &mut member.steps[last];
        step.events.push(TaskNote::new(TaskNoteKind::Complete, Some(task)));
        step.more_mut().est.push(events_field);
    }
}

/// Returns true for a shell command that runs tests and reports their exit code.
pub(super) fn runs_tests(command: &str) -> bool {
    let command = command.trim();
    // A leading change of folder keeps the exit code.
    let command = match command.split_once("&&") {
        Some((first, rest)) if first.trim().starts_with("cd ") => rest,
        _ => command,
    };

    let command = command.replace("2>&1", "");
    // Pipes, lists and substitutions can hide the exit code of the tests.
    if command.len() > MAX_TEST_COMMAND || command.contains(['|', ';', '&', '\n', '`', '<']) || command.contains("$(") {
        return false;
    }
    let words: Vec<&str> = command.split_whitespace().collect();
    is_test_runner(&words)
}

fn is_test_runner(words: &[&str]) -> bool {
    /// Programs that only run tests.
    const RUNNERS: &[&str] =
        &["pytest", "py.test", "unittest", "tox", "nox", "jest", "vitest", "mocha", "rspec", "phpunit", "ctest"];
    match words {
        // Skip a variable assignment, and then wrappers that run the rest of the command.
        [first, rest @ ..] if first.contains('=') && !first.starts_with('-') => is_test_runner(rest),
        ["timeout", _, rest @ ..]
        | ["uv" | "poetry" | "pipenv", "run", rest @ ..]
        | ["env" | "time" | "npx" | "bunx", rest @ ..]
        | ["bundle", "exec", rest @ ..]
        | ["python" | "python3", "-m", rest @ ..] => is_test_runner(rest),
        ["npm" | "pnpm" | "yarn" | "bun", "run", script, ..] => *script == "test" || script.starts_with("test:"),
        [first, ..] if RUNNERS.contains(first) => true,
        ["cargo", "test" | "nextest" | "t", ..]
        | ["npm" | "pnpm" | "yarn" | "bun" | "go" | "dotnet" | "mix" | "swift" | "deno" | "bazel", "test", ..]
        | ["make" | "just" | "rake" | "rails" | "gradle" | "./gradlew", "test" | "check", ..]
        | ["mvn" | "./mvnw", "test" | "verify", ..] => true,
        _ => false,
    }
}

/// Returns the note for a session that has calls in fast mode, or in the priority tier.
pub(super) fn fast_mode_note(session: &str, calls: usize) -> Note {
    let calls = plural(calls, "call");
    let text = format!("{session}: {calls} in fast mode; the cost is too low unless the price table has a fast price");
    Note::new("fast-mode", text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_test_commands_are_recognized() {
        for command in [
            "cargo test --lib",
            "cd /tmp/x && RUST_BACKTRACE=1 cargo nextest run 2>&1",
            "uv run pytest -q",
            "python -m unittest",
            "npm run test:unit",
            "timeout 60 go test ./...",
        ] {
            assert!(runs_tests(command), "{command}");
        }
        for command in [
            "",
            "ls",
            "cargo build",
            "cargo test | tail -3",
            "cargo build && cargo test",
            "echo cargo test",
            "pytest; true",
            "npm run build",
            "cat <<EOF\npytest\nEOF",
        ] {
            assert!(!runs_tests(command), "{command}");
        }
    }

    #[test]
    fn an_id_that_is_requested_again_is_made_unique() {
        let mut ids = Ids::default();
        let given: Vec<CompactString> = ["a", "a#2", "a", "a", "a#2"].iter().map(|wanted| ids.unique(wanted)).collect();
        let different: std::collections::BTreeSet<&CompactString> = given.iter().collect();
        assert_eq!(different.len(), given.len(), "{given:?}");
    }
}
