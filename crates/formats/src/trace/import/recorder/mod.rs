//! Files of `brooks record`: JSON lines with one HTTP attempt each. The format fixes every key and unit, so nothing is
//! guessed or repaired. Each run in a file becomes the trace of a worker pool.

mod container;
mod continuations;
mod row;
mod runs;

use std::collections::{BTreeMap, BTreeSet};

use self::row::{Attempt, InvalidKey, VERSION};
use self::runs::Run;
use crate::problem::{first_few, plural};
use crate::table::json::at;
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::Builder;
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::{naming, session};
use crate::trace::model::{Quality, Trace, TraceStep};
use crate::trace::pool::{LimitUnit, RECORDER_FORMAT, RecordedProgram, StatedKind, StatedLimit, store_recorded_pool};
use crate::trace::series::StoredStep;

/// A note names at most this many unknown keys.
const MAX_NAMED_KEYS: usize = 5;
/// The agent of all calls. Threads say which worker made a call, and not in which role.
const AGENT: &str = "llm";

/// Recognises any version of the format, so that a newer one is not mistaken for a home-made table.
pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    container::is_recording(head.start).then_some("the key recorder")
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    files.iter().flat_map(|file| read_file(file, context)).collect()
}

fn read_file(file: &SourceFile, context: &mut ImportContext) -> Vec<Trace> {
    let earlier_problems = context.problem_count();
    let Some(attempts) = read_attempts(file, context) else { return Vec::new() };
    warn_of_missing_tokens(&file.path, &attempts, context);

    let runs = runs::split(&naming::stem(&file.path), attempts);
    // An invalid row is missing from its run too, but has been reported already.
    if context.problem_count() == earlier_problems {
        refuse_lost_rows(&file.path, &runs, context);
    }
    runs.into_iter().map(|run| to_trace(&file.path, run, context)).collect()
}

/// A run that has lost rows would look faster and cheaper than it was.
fn refuse_lost_rows(path: &str, runs: &[Run], context: &mut ImportContext) {
    for run in runs {
        let Some(written) = run.rows_before_loss() else { continue };
        let found = run.attempts.len();
        let message = format!("the file is incomplete: it has {found} of the {written} rows of the run {}", run.name);
        let expected = "the whole recording. To read only these rows, remove the keys run_rows and run_s from them";
        context.bad(path, 0, "", message, expected);
    }
}

fn to_trace(path: &str, run: Run, context: &mut ImportContext) -> Trace {
    let mut builder = Builder::new(&run.name, RECORDER_FORMAT, "brooks record");
    builder.header().set_launch(run.launch());
    builder.header().set_axes(&run.attempts[0].axes);
    if run.attempts[0].size.is_some() {
        builder.header().set_series_file(path);
    }
    let mut attempts = run.attempts;
    continuations::follow_quotations(&mut attempts);
    let mut stated_kind = Mapping::parse(&context.columns).unwrap_or_default().stated_kind;
    if stated_kind == Some(StatedKind::Requests) && chain_jobs(&mut attempts) {
        // The chains are now the independent tasks of a pool.
        stated_kind = Some(StatedKind::Pool);
    }
    builder.header().set_application();
    builder.qualities(&[("start_us", Quality::Recorded), ("end_us", Quality::Recorded)]);
    for field in ["gen_ai.agent.name", "task.events", "files.write", "tests", "after"] {
        builder.quality(field, Quality::Absent);
    }
    let has_tokens = attempts.iter().all(|attempt| attempt.error.is_some() || !attempt.lacks_tokens());
    for field in ["gen_ai.usage.input_tokens", "gen_ai.usage.output_tokens"] {
        builder.quality(field, Quality::recorded_if(has_tokens));
    }

    for attempt in &attempts {
        let mut step = to_step(attempt, &mut builder);
        if attempt.is_embedding {
            step.set_embedding_call();
        }
        builder.push(step);
    }
    let steps = program_steps(&attempts, builder.steps());
    builder.header().set_program_steps(&steps);
    let has_class = builder.steps().iter().any(|step| step.class.is_some());
    builder.quality("class", if has_class { Quality::Inferred } else { Quality::Absent });

    let is_dated = true;
    let mut trace = builder.finish(is_dated);
    if let Some(stated_kind) = stated_kind {
        trace.header.set_stated_kind(stated_kind);
    }
    if matches!(stated_kind, None | Some(StatedKind::Pool)) {
        let limits = stated_limits(path, &attempts, context);
        let threads = attempts.iter().map(|attempt| attempt.thread as usize).collect();
        let jobs = attempts.iter().map(|attempt| attempt.job).collect();
        store_recorded_pool(&mut trace, RecordedProgram { threads, jobs, limits, is_forced: stated_kind.is_some() });
    }
    trace
}

/// Lists the calls of each step. A step's totals would be too low if some rows named none, so there are then no steps.
fn program_steps(attempts: &[Attempt], calls: &[TraceStep]) -> Vec<StoredStep> {
    let mut steps: Vec<StoredStep> = Vec::new();
    let mut positions = BTreeMap::new();
    for (attempt, call) in attempts.iter().zip(calls) {
        let Some(name) = &attempt.step else { return Vec::new() };
        let position = *positions.entry(name).or_insert(steps.len());
        if position == steps.len() {
            steps.push(StoredStep { name: name.clone(), change: None, calls: Vec::new() });
        }
        steps[position].change = steps[position].change.max(attempt.step_change);
        steps[position].calls.push(call.id.to_string());
    }
    steps
}

/// Makes the calls of each job one task, so that they keep their order. Returns false and changes nothing unless most
/// tasks share their job with another.
fn chain_jobs(attempts: &mut [Attempt]) -> bool {
    let jobs: BTreeMap<String, u32> =
        attempts.iter().filter_map(|attempt| Some((attempt.task.clone(), attempt.job?))).collect();
    let mut tasks_by_job: BTreeMap<u32, usize> = BTreeMap::new();
    for &job in jobs.values() {
        *tasks_by_job.entry(job).or_default() += 1;
    }
    let sharing_tasks: usize = tasks_by_job.into_values().filter(|tasks| *tasks > 1).sum();
    if 2 * sharing_tasks <= jobs.len() {
        return false;
    }

    for attempt in attempts {
        for task in attempt.after.iter_mut().chain([&mut attempt.task]) {
            if let Some(job) = jobs.get(task.as_str()) {
                *task = format!("job-{job}");
            }
        }
        attempt.after.retain(|task| *task != attempt.task);
    }
    true
}

/// Returns the valid attempts of a file, or `None` if there are none, or the file is of a newer format.
fn read_attempts(file: &SourceFile, context: &mut ImportContext) -> Option<Vec<Attempt>> {
    let path = &file.path;
    let mut attempts = Vec::new();
    let mut unknown_keys = BTreeSet::new();
    let mut newer_version = None;
    container::rows(file, context, |line, row, context| {
        if let Some(version) = at(&row, "recorder").and_then(row::as_whole).filter(|version| *version > VERSION) {
            newer_version.get_or_insert((line, version));
            return;
        }
        row::add_unknown_keys(&row, &mut unknown_keys);
        match Attempt::read(&row) {
            Ok(attempt) => attempts.push(attempt),
            Err(InvalidKey { key, expected }) => {
                let message = if at(&row, key).is_some() { "invalid value" } else { "missing" };
                context.bad(path, line, key, message, expected);
            }
        }
    });

    if let Some((line, version)) = newer_version {
        let message = format!("a newer brooks wrote this recording, in version {version} of the format");
        let expected = format!("version {VERSION}; upgrade brooks, or record the program again with this one");
        context.bad(path, line, "recorder", message, &expected);
        return None;
    }
    if attempts.is_empty() {
        context.nothing_in(path);
        return None;
    }
    if !unknown_keys.is_empty() {
        let keys = first_few(unknown_keys, MAX_NAMED_KEYS).join(", ");
        context.remark("unknown-keys", format!("{path}: ignored keys that this version does not know: {keys}"));
    }
    row::name_models_of_failures(&mut attempts);
    Some(attempts)
}

/// Converts an attempt. Its id sorts by position, so that attempts with equal times keep their order in the trace.
fn to_step(attempt: &Attempt, builder: &mut Builder) -> TraceStep {
    let mut step = TraceStep {
        id: format!("call-{:07}", builder.steps().len() + 1).into(),
        agent: builder.agent(AGENT),
        task: Some(builder.task(&attempt.task)),
        model: attempt.model.as_deref().map(|model| builder.name(model)),
        start: attempt.start,
        end: attempt.end,
        usage: attempt.usage,
        ..TraceStep::default()
    };
    step.set_quoted_tasks(&attempt.after);

    step.set_cache_write_1h(attempt.cache_write_1h_tokens);
    step.set_cache_write_12h(attempt.cache_write_12h_tokens);
    step.set_reasoning_tokens(attempt.reasoning_tokens);
    step.set_audio_tokens(attempt.audio_input_tokens, attempt.audio_output_tokens);
    if let Some(tier) = &attempt.service_tier {
        step.set_service_tier(tier, attempt.model.as_deref().unwrap_or_default());
    }
    if let Some(provider) = &attempt.provider {
        step.set_provider(provider);
    }

    if let Some(error) = &attempt.error {
        step.more_mut().error = Some(builder.name(error));
        session::lose_unanswered(builder, &mut step);
    }
    step
}

fn warn_of_missing_tokens(path: &str, attempts: &[Attempt], context: &mut ImportContext) {
    let answers = attempts.iter().filter(|attempt| attempt.error.is_none());
    let uncounted = answers.clone().filter(|attempt| attempt.lacks_tokens()).count();
    if uncounted > 0 {
        let total = answers.count();
        let (calls, cost) = if uncounted == total {
            ("any call".to_owned(), "the cost is")
        } else {
            (format!("{uncounted} of {}", plural(total, "call")), "their cost is")
        };
        let text = format!(
            "{path}: the provider did not report the tokens of {calls}, so {cost} unknown; OpenAI's streams report \
             them only with stream_options={{\"include_usage\": true}}"
        );
        context.warn("unknown-tokens", text);
    }

    let cut_short = attempts.iter().filter(|attempt| attempt.was_cut_short() && attempt.lacks_tokens()).count();
    if cut_short > 0 {
        let calls = plural(cut_short, "cancelled or interrupted call");
        let text = format!("{path}: the cost leaves out the unknown tokens of {calls}, which the provider may bill");
        context.warn("unknown-tokens", text);
    }
}

/// Returns the lowest limits that the responses of each model stated, except those that the run itself exceeded.
fn stated_limits(path: &str, attempts: &[Attempt], context: &mut ImportContext) -> Vec<StatedLimit> {
    let mut attempts_by_model: BTreeMap<&str, Vec<&Attempt>> = BTreeMap::new();
    for attempt in attempts {
        if let Some(model) = &attempt.model {
            attempts_by_model.entry(model).or_default().push(attempt);
        }
    }

    let mut limits = Vec::new();
    for (model, attempts) in attempts_by_model {
        let stated = attempts.iter().flat_map(|attempt| &attempt.limits);
        let answers = attempts.iter().filter(|attempt| attempt.error.is_none());
        let duration = attempts[attempts.len() - 1].start - attempts[0].start;
        for unit in LimitUnit::ALL {
            let amounts = stated.clone().filter(|(other, _)| *other == unit).map(|(_, amount)| *amount);
            let Some(per_minute) = amounts.min() else { continue };
            let limit = StatedLimit::new(model, unit, per_minute, answers.clone().map(|answer| answer.usage), duration);
            if limit.is_exceeded() {
                let text = format!(
                    "{path}: the run used more than the stated limit of {} a minute for {model}, so that limit is not \
                     simulated",
                    plural(per_minute, unit.noun())
                );
                context.remark("limit-exceeded", text);
            } else {
                limits.push(limit);
            }
        }
    }
    limits
}
