//! Conversion of the records of a thread into steps.
//!
//! Codex writes the parts of an answer as they arrive, and the token counts of the model call in a later record. The
//! call becomes a step only when that record arrives. A tool that is requested before then is an *early* tool: it is
//! linked to its call afterwards.
//!
//! A *turn* is the work of the agent from a prompt to its final answer. Some logs mark where turns begin and end.
//! An *input* is anything that the model answers, such as a prompt or the result of a tool.

use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;

use crate::engine::Time;
use crate::team::AgentId;
use crate::trace::builder::Builder;
use crate::trace::import::codex::record::{CallTokens, RecordKind, TokenCounts, ToolEnd};
use crate::trace::import::codex::tool::{ToolArguments, ToolOutput};
use crate::trace::import::session::{Ids, compaction, failed_call, length, lose_empty};
use crate::trace::model::{Extra, FileUse, Operation, TraceStep, TraceTest, Usage};
use crate::trace::quota_sample::QuotaSample;

/// Builder of the steps of a thread, with its current state.
pub(super) struct StepBuilder<'a> {
    builder: &'a mut Builder,
    ids: &'a mut Ids,
    agent: AgentId,
    /// True if a person types the prompts of this thread.
    is_main: bool,
    pub(super) steps: Vec<TraceStep>,
    /// Tools by the id of their call.
    tools: BTreeMap<String, Tool>,
    /// Steps whose results the next call receives.
    pending_results: Vec<CompactString>,
    /// Indices in `steps` of the tools whose call has no step yet.
    early_tools: Vec<usize>,
    /// Id of the latest call.
    previous_call: Option<CompactString>,
    /// The model that calls currently use.
    model: Option<String>,
    /// The service tier of the next calls. Codex calls the priority tier fast mode.
    pub(super) tier: String,
    pub(super) models: BTreeSet<String>,
    /// Token counts of the latest call.
    last_counts: Option<CallTokens>,
    /// Time of the latest input.
    last_input_at: Option<Time>,
    /// True if the latest input came after the latest call.
    has_new_input: bool,
    /// Time of the input that the call in progress answers.
    call_input_at: Option<Time>,
    /// Time of the latest part of the answer of the call in progress.
    last_part_in_call: Option<Time>,
    /// Start of the latest call.
    last_call_start: Time,
    /// End of the latest call.
    last_call_end: Time,
    /// Start of the current idle time.
    idle_since: Option<Time>,
    turn_state: TurnState,
    /// Time of the latest part of an answer in the current turn.
    last_part_in_turn: Option<Time>,
    /// True if the agent has answered, and has since had no input, tool call, failure, or new or aborted turn.
    pub(super) is_done: bool,
    /// The beginning of the turn in progress.
    turn: Option<Turn>,
    /// Time of the latest record, apart from changes of settings.
    last_record_at: Time,
    /// Ids of subagent threads, with the steps that started them.
    pub(super) spawns: Vec<(String, CompactString)>,
    pub(super) compactions: u64,
    /// Fingerprints of the prompts.
    pub(super) prompts: Vec<u64>,
}

/// Whether the agent is working on a prompt, according to the records that begin and end turns.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TurnState {
    /// No such record has been read. Some logs have none.
    Unknown,
    Running,
    Ended,
}

/// The beginning of a turn.
struct Turn {
    /// Index of the first step of the turn.
    first_step: usize,
    start: Time,
}

/// A tool call of the agent.
struct Tool {
    /// Index into the agent's steps.
    step: usize,
    /// True until the output arrives.
    is_open: bool,
    /// Start of the call that requested the tool: a lower bound of its start.
    not_before: Time,
    runs_tests: bool,
    /// Exit code of the tool.
    exit: Option<i64>,
    /// Duration that the log states for the tool.
    took: Option<Time>,
}

impl<'a> StepBuilder<'a> {
    pub(super) fn new(builder: &'a mut Builder, ids: &'a mut Ids, agent: AgentId, is_main: bool) -> StepBuilder<'a> {
        StepBuilder {
            builder,
            ids,
            agent,
            is_main,
            steps: Vec::new(),
            tools: BTreeMap::new(),
            pending_results: Vec::new(),
            early_tools: Vec::new(),
            previous_call: None,
            model: None,
            tier: String::new(),
            models: BTreeSet::new(),
            last_counts: None,
            last_input_at: None,
            has_new_input: false,
            call_input_at: None,
            last_part_in_call: None,
            last_call_start: Time::ZERO,
            last_call_end: Time::ZERO,
            idle_since: None,
            turn_state: TurnState::Unknown,
            last_part_in_turn: None,
            is_done: false,
            turn: None,
            last_record_at: Time::ZERO,
            spawns: Vec::new(),
            compactions: 0,
            prompts: Vec::new(),
        }
    }

    /// Adds the next record of the thread.
    pub(super) fn add_record(&mut self, at: Time, kind: RecordKind) {
        let is_settings_change = matches!(kind, RecordKind::Tier(_));
        self.is_done = self.is_done_after(&kind);

        match kind {
            RecordKind::Input => self.record_input(at),
            RecordKind::Prompt(fingerprint) => {
                self.prompts.push(fingerprint);
                self.add_prompt(at);
            }
            RecordKind::Part => self.add_answer_part(at),
            RecordKind::Model(model) => {
                self.model = Some(model);
                self.record_input(at);
            }
            RecordKind::Tier(tier) => self.tier = tier,
            RecordKind::Call(tokens, quotas) => self.add_call(at, tokens, quotas),
            RecordKind::ToolCall { id, name, arguments } => self.add_tool_call(at, id, &name, *arguments),
            RecordKind::ToolOutput { id, output } => self.add_tool_output(at, &id, *output),
            RecordKind::ToolEnd(end) => self.add_tool_end(at, &end),
            RecordKind::Subagent { id, thread } => self.add_spawn(&id, thread),
            RecordKind::TurnBegins => self.begin_turn(at),
            RecordKind::TurnEnds { first_token, .. } => self.end_turn(at, first_token),
            RecordKind::Failed(error) => self.add_failure(at, &error),
            RecordKind::Compacted => self.add_compaction(at),
        }
        if !is_settings_change {
            self.last_record_at = at;
        }
    }

    /// Returns true if the agent would have finished its work, were this record the last of the thread.
    fn is_done_after(&self, kind: &RecordKind) -> bool {
        match kind {
            RecordKind::Part | RecordKind::Call(..) => true,
            RecordKind::TurnEnds { is_aborted, .. } => self.is_done && !*is_aborted,
            // These records neither answer nor give the agent new work.
            RecordKind::ToolEnd(_) | RecordKind::Subagent { .. } | RecordKind::Tier(_) => self.is_done,
            _ => false,
        }
    }

    /// Adds a context compaction that ends `at`. Within a turn it starts at the previous record. Otherwise the agent
    /// may have been idle since that record, so the compaction gets no duration.
    fn add_compaction(&mut self, at: Time) {
        self.compactions += 1;
        let start = if self.turn_state == TurnState::Running { self.last_record_at } else { at };
        self.steps.push(compaction(self.builder, self.ids, self.agent, (start, at)));
        self.record_input(at);
    }

    fn record_input(&mut self, at: Time) {
        self.last_input_at = Some(at);
        self.has_new_input = true;
    }

    /// Returns the time of the input that the call in progress answers, or else of the latest input.
    fn current_input_at(&self) -> Option<Time> {
        self.call_input_at.or(self.last_input_at)
    }

    /// Adds a part of an answer. The first part fixes which input the call in progress answers. If no input has come
    /// since the previous call, the part fixes nothing, because it still belongs to that call.
    fn add_answer_part(&mut self, at: Time) {
        if self.call_input_at.is_none() && self.has_new_input {
            self.call_input_at = self.last_input_at;
        }
        self.last_part_in_call = Some(at);
        self.last_part_in_turn = Some(at);
        self.idle_since = Some(at);
    }

    /// Adds a prompt. If the main agent was idle before the prompt, the idle time becomes a wait for a person.
    fn add_prompt(&mut self, at: Time) {
        let is_in_turn = self.turn_state == TurnState::Running;
        // A turn can begin just before its prompt, so the agent is busy only once the turn has part of an answer.
        let is_busy = is_in_turn && self.last_part_in_turn.is_some();
        let waits_for_person = self.is_main && !is_busy;
        if waits_for_person
            && let Some(since) = self.idle_since
            && since < at
        {
            self.add_human_wait(since, at);
        }

        // Outside a turn, the agent counts as idle until it answers. A second prompt turns that time into a wait.
        self.idle_since = if is_in_turn { None } else { Some(at) };
        self.record_input(at);
    }

    /// Adds an inferred wait for a person, which the next call depends on.
    fn add_human_wait(&mut self, since: Time, until: Time) {
        let id = self.ids.numbered("wait");
        let mut step = self.step(id.clone(), Operation::HumanWait, since, until);
        step.after = self.take_predecessors();
        self.builder.mark_estimated(&mut step, "gen_ai.operation.name");
        self.steps.push(step);
        self.pending_results.push(id);
    }

    /// Updates the idle time after a tool result or a failure. Turns show when the agent is idle. In a log without
    /// turns, the agent may be idle from any such record on.
    fn update_idle_time(&mut self, at: Time) {
        self.idle_since = if self.turn_state == TurnState::Unknown { Some(at) } else { None };
    }

    fn step(&self, id: CompactString, operation: Operation, start: Time, end: Time) -> TraceStep {
        TraceStep { id, operation, agent: self.agent, start, end, ..TraceStep::default() }
    }

    /// Returns the predecessors of a step: the results since the last call, or else that call. After this, a later call
    /// can no longer claim the early tools.
    fn take_predecessors(&mut self) -> Vec<CompactString> {
        self.early_tools.clear();
        let pending_results = std::mem::take(&mut self.pending_results);
        if pending_results.is_empty() { self.previous_call.clone().into_iter().collect() } else { pending_results }
    }

    /// Adds the step of a model call when its token counts arrive, and links the call's early tools to it.
    fn add_call(&mut self, at: Time, tokens: CallTokens, quotas: Vec<QuotaSample>) {
        // A record that only updates the rate limits repeats the token counts of the previous call.
        if self.last_counts.as_ref() == Some(&tokens) {
            return;
        }

        let early_tools = std::mem::take(&mut self.early_tools);
        // The results of the early tools are input to the next call, not to this one.
        let early_results = self.take_results_of(&early_tools);
        let has_early_results = !early_results.is_empty();

        let end = self.call_end(at, has_early_results);
        let mut step = self.call_step(at, end);
        let id = step.id.clone();
        let start = step.start;
        self.link_tools_to_call(&early_tools, &id);
        self.describe_call(&mut step, tokens.last, at, quotas);
        self.steps.push(step);

        // Prepare for the next call.
        self.pending_results = early_results;
        self.previous_call = Some(id);
        self.last_counts = Some(tokens);
        self.call_input_at = None;
        self.last_part_in_call = None;
        self.has_new_input = has_early_results;
        self.last_call_start = start;
        self.last_call_end = end;
        self.idle_since = Some(at);
    }

    /// Returns the end of the call in progress, which is usually the time of its token counts. Since version 0.142,
    /// Codex writes the counts after the results of the call's tools. Such a call ended with its last part.
    fn call_end(&self, counts_at: Time, has_early_results: bool) -> Time {
        let Some(last_part) = self.last_part_in_call else { return counts_at };
        let counts_follow_results = has_early_results && self.last_input_at >= Some(last_part);
        if counts_follow_results { last_part } else { counts_at }
    }

    /// Returns the step of the call in progress, with its id, times and predecessors.
    fn call_step(&mut self, counts_at: Time, end: Time) -> TraceStep {
        let input_at = self.current_input_at();
        let start = input_at.unwrap_or(counts_at).max(self.last_call_end).min(end);

        let id = self.ids.numbered("call");
        let mut step = self.step(id, Operation::Chat, start, end);
        // Without an input since the last call, the start is only a guess.
        if input_at.is_none_or(|input_at| input_at < self.last_call_end) {
            self.builder.mark_estimated(&mut step, "start_us");
        }
        step.after = self.take_predecessors();
        step
    }

    /// Makes a call the predecessor of the tools with these indices in `steps`.
    fn link_tools_to_call(&mut self, tools: &[usize], call_id: &CompactString) {
        for &index in tools {
            if let Some(tool) = self.steps.get_mut(index) {
                tool.after = vec![call_id.clone()];
            }
        }
    }

    /// Removes the results of the steps with these indices from the pending results, and returns them.
    fn take_results_of(&mut self, tools: &[usize]) -> Vec<CompactString> {
        let tool_ids: BTreeSet<&str> =
            tools.iter().filter_map(|&index| self.steps.get(index)).map(|tool| &*tool.id).collect();
        self.pending_results.extract_if(.., |id| tool_ids.contains(id.as_str())).collect()
    }

    /// Fills in the tokens, the state of the rate limits and the model of a call whose counts were written `at`.
    fn describe_call(&mut self, step: &mut TraceStep, counts: TokenCounts, at: Time, mut quotas: Vec<QuotaSample>) {
        step.usage = Usage {
            input: (counts.input > 0).then_some(counts.input),
            output: Some(counts.output),
            cache_read: Some(counts.cache_read),
            cache_write: (counts.cache_write > 0).then_some(counts.cache_write),
        };
        step.set_reasoning_tokens(counts.reasoning);

        for quota in &mut quotas {
            quota.at = at.as_secs().round();
        }
        step.set_quota_samples(&quotas);
        match self.tier.as_str() {
            "priority" | "fast" => step.set_fast(true),
            tier => step.set_service_tier(tier, ""),
        }
        if let Some(model) = &self.model {
            step.model = Some(self.builder.name(model));
            self.models.insert(model.clone());
        }

        let is_empty_answer = counts.output == 0 && self.last_part_in_call.is_none();
        if is_empty_answer {
            // The time of a call that returned nothing does not count as work.
            lose_empty(self.builder, step);
        }
    }

    /// Adds the step of a tool that the model requests. The step gets its end when the output arrives.
    fn add_tool_call(&mut self, at: Time, id: String, name: &str, arguments: ToolArguments) {
        // If there was no input since the last call, that call requested the tool. Otherwise the call in progress did,
        // which has no id yet.
        let is_early = self.has_new_input || self.previous_call.is_none();
        self.add_answer_part(at);
        if self.tools.contains_key(&id) {
            return;
        }

        let operation = match name {
            "request_user_input" => Operation::HumanWait,
            // These tools can also wait for a running command, which is ordinary tool time.
            "wait_agent" | "wait" if !arguments.is_for_command => Operation::AgentWait,
            _ => Operation::ExecuteTool,
        };
        let step_id = self.ids.unique(&id);
        let mut step = self.step(step_id, operation, at, at);
        step.more_mut().tool = Some(self.builder.name(name));
        for (path, chars) in arguments.writes {
            step.writes.push(FileUse { chars: length(chars), ..FileUse::new(self.builder.name(&path)) });
        }
        step.more_mut().reads = arguments.reads.iter().map(|path| FileUse::new(self.builder.name(path))).collect();

        let not_before = if is_early { self.current_input_at().unwrap_or(at) } else { self.last_call_start };
        if is_early {
            self.early_tools.push(self.steps.len());
        } else {
            step.after = self.previous_call.clone().into_iter().collect();
        }
        let index = self.steps.len();
        let runs_tests = arguments.runs_tests;
        self.tools.insert(id, Tool { step: index, is_open: true, not_before, runs_tests, exit: None, took: None });
        self.steps.push(step);
    }

    fn add_tool_output(&mut self, at: Time, id: &str, output: ToolOutput) {
        self.record_input(at);
        self.update_idle_time(at);
        let Some(tool) = self.tools.get_mut(id).filter(|tool| tool.is_open) else { return };
        tool.is_open = false;
        tool.exit = tool.exit.or(output.exit);
        tool.took = tool.took.or(output.took);

        let Some(step) = self.steps.get_mut(tool.step) else { return };
        step.end = at;
        self.pending_results.push(step.id.clone());
        if output.is_rejected {
            step.more_mut().error = Some(self.builder.name("user_rejected"));
        }
        if let Some(thread) = output.thread {
            self.spawns.push((thread, step.id.clone()));
        }
    }

    /// Adds the exit code, the duration and the files that an event reports for a tool.
    fn add_tool_end(&mut self, at: Time, end: &ToolEnd) {
        let Some(tool) = self.tools.get_mut(&end.id) else {
            self.add_nested_tool_end(at, end);
            return;
        };
        tool.exit = end.exit.or(tool.exit);
        tool.took = end.took.or(tool.took);

        let Some(step) = self.steps.get_mut(tool.step) else { return };
        for path in &end.reads {
            step.more_mut().reads.push(FileUse::new(self.builder.name(path)));
        }
        // If the headers of the patch were parsed, they already gave these files.
        if step.writes.is_empty() {
            step.writes = end.writes.iter().map(|path| FileUse::new(self.builder.name(path))).collect();
        }
    }

    /// Handles the end of a tool that the model did not request, because a script of the `exec` tool ran it. The files
    /// and tests are added to the latest tool step, or to a new step if there is none.
    fn add_nested_tool_end(&mut self, at: Time, end: &ToolEnd) {
        let index = self.latest_tool().unwrap_or_else(|| {
            let id = self.ids.unique(&end.id);
            self.steps.push(self.step(id, Operation::ExecuteTool, at, at));
            self.steps.len() - 1
        });

        let step = &mut self.steps[index];
        let ok = end.exit.map(|exit| exit == 0);
        let mut file = |path: &String| FileUse { ok, ..FileUse::new(self.builder.name(path)) };
        step.more_mut().reads.extend(end.reads.iter().map(&mut file));
        // A write with a character count was parsed from a patch in the script. The event may name the same files by
        // other paths, so its files are then left out.
        let has_parsed_patch = step.writes.iter().any(|known| known.chars.is_some());
        if !has_parsed_patch {
            step.writes.extend(end.writes.iter().map(file));
        }

        if end.runs_tests
            && let Some(returncode) = end.exit
        {
            let start = end.took.map_or(step.start, |took| (at - took).max(step.start));
            step.more_mut().tests.push(TraceTest { returncode, start, end: at, extra: Extra::default() });
        }
    }

    fn latest_tool(&self) -> Option<usize> {
        self.steps.iter().rposition(|step| step.operation == Operation::ExecuteTool)
    }

    /// Records that the tool call `id` started a subagent. If that call is unknown, the latest tool is taken instead.
    fn add_spawn(&mut self, id: &str, thread: String) {
        let index = self.tools.get(id).map(|tool| tool.step).or_else(|| self.latest_tool());
        if let Some(step) = index.and_then(|index| self.steps.get(index)) {
            self.spawns.push((thread, step.id.clone()));
        }
    }

    fn begin_turn(&mut self, at: Time) {
        self.turn_state = TurnState::Running;
        self.last_part_in_turn = None;
        self.turn = Some(Turn { first_step: self.steps.len(), start: at });
    }

    /// Ends a turn. `first_token` is the delay from the start of the turn to the first token of an answer. That delay
    /// is recorded in the first call of the turn.
    fn end_turn(&mut self, at: Time, first_token: Option<Time>) {
        self.turn_state = TurnState::Ended;
        self.idle_since = Some(at);

        let Some(turn) = self.turn.take() else { return };
        let Some(first_token) = first_token else { return };
        let Some(call) = self.steps.iter_mut().skip(turn.first_step).find(|step| step.is_call()) else { return };
        // The time to the first token counts from the start of the turn, which can precede the start of the call.
        let delay = (turn.start + first_token).since(call.start);
        let is_within_call = call.start + delay <= call.end;
        call.more_mut().first_chunk = is_within_call.then_some(delay);
    }

    fn add_failure(&mut self, at: Time, kind: &str) {
        let start = self.current_input_at().unwrap_or(at).max(self.last_call_end).min(at);
        let mut step = failed_call(self.builder, self.ids, self.agent, (start, at), kind);
        step.after = self.take_predecessors();
        self.pending_results.push(step.id.clone());
        self.steps.push(step);

        self.call_input_at = None;
        self.last_part_in_call = None;
        self.update_idle_time(at);
        self.record_input(at);
    }

    /// Completes the steps of the tools, after the last record: their times, errors and test runs.
    pub(super) fn finish(&mut self) {
        let [end_field, start_field, tests_field, tool_error] =
            ["end_us", "start_us", "tests", "tool_error"].map(|key| self.builder.name(key));

        for tool in self.tools.values() {
            let Some(step) = self.steps.get_mut(tool.step) else { continue };
            if tool.is_open {
                // A tool without a result is taken to end with the last record of its agent.
                step.end = self.last_record_at.max(step.start);
                step.more_mut().est.push(end_field);
            } else if let Some(took) = tool.took
                && took > step.end - step.start
            {
                // Older versions write a tool call only when it has ended, so the start is derived from the duration.
                step.start = (step.end - took).max(tool.not_before).min(step.start);
                step.more_mut().est.push(start_field);
            }

            let Some(exit) = tool.exit else { continue };
            record_exit_code(step, exit);
            if exit != 0 {
                step.more_mut().error.get_or_insert(tool_error);
            }
            if tool.runs_tests {
                let test = TraceTest { returncode: exit, start: step.start, end: step.end, extra: Extra::default() };
                step.more_mut().tests.push(test);
                step.more_mut().est.push(tests_field);
            }
        }
    }
}

/// Records the exit code of a tool, and marks its file accesses as successful or failed accordingly.
fn record_exit_code(step: &mut TraceStep, exit: i64) {
    let succeeded = exit == 0;
    for file in &mut step.writes {
        file.ok = Some(succeeded);
    }
    let more = step.more_mut();
    for file in &mut more.reads {
        file.ok = Some(succeeded);
    }
    more.extra.set("x.exit_code", exit);
}
