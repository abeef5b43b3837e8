//! Rollouts of Codex: a JSON Lines file for each thread. A subagent is a separate thread.
//!
//! A `token_count` record with new counts is a model call, whose tokens are in `last_token_usage`. The record also has
//! running totals. These can restart within a file, so the tokens of a call are never derived from them.
//!
//! A *family* is a root thread together with all subagents that descend from it. Each family becomes one trace.

mod agent;
mod record;
mod thread;
mod tool;

use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;

use serde_json::json;

use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::builder::Builder;
use crate::trace::import::codex::thread::{Thread, ThreadResult};
use crate::trace::import::copies::counted_once;
use crate::trace::import::importer::{mark, roots, values};
use crate::trace::import::session::{self, Ids, Member};
use crate::trace::model::{Quality, Trace, TraceStep};
use crate::trace::usage::ServiceTier;

fn first_line<'a>(head: &Head<'a>) -> &'a [u8] {
    head.start.trim_ascii_start().split(|&byte| byte == b'\n').next().unwrap_or_default()
}

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let line = first_line(head);
    let has = |key: &[u8]| memchr::memmem::find(line, key).is_some();
    let is_meta = line.starts_with(b"{") && has(b"\"session_meta\"") && has(b"\"payload\"");
    is_meta.then_some("a first line of type session_meta with a payload")
}

/// Returns marks, by which related files are grouped: the ids of the thread, its parent and the thread that it forks.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    let line = first_line(head);
    let ids = ["id", "parent_thread_id", "forked_from_id"].into_iter().filter_map(|key| values(line, key).next());
    ids.map(|id| mark("thread", id)).collect()
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let mut threads = read_threads(files, context);
    let paths: Vec<String> = threads.iter().map(|thread| thread.path.clone()).collect();
    let index_of: BTreeMap<String, usize> =
        threads.iter().enumerate().map(|(index, thread)| (thread.id.clone(), index)).collect();
    let parents: Vec<Option<usize>> =
        threads.iter().map(|thread| index_of.get(thread.parent.as_deref()?).copied()).collect();
    drop_copied_records(&mut threads, &index_of, &parents, context);

    // A root thread and all its descendants make one trace.
    let roots = roots(&parents);
    let mut families: BTreeMap<usize, Vec<Thread>> = BTreeMap::new();
    for (thread, root) in threads.into_iter().zip(roots) {
        families.entry(root).or_default().push(thread);
    }
    families.into_iter().filter_map(|(root, family)| build_trace(paths.get(root)?, family, context)).collect()
}

/// Reads the files into threads with unique ids. Files that hold records of the same thread are merged.
fn read_threads(files: &[SourceFile], context: &mut ImportContext) -> Vec<Thread> {
    let mut threads: Vec<Thread> = Vec::new();
    for file in files {
        let thread = Thread::read(file, context);
        let Some(known) = threads.iter_mut().find(|known| known.id == thread.id) else {
            threads.push(thread);
            continue;
        };
        let repeated = known.merge(thread);
        if repeated > 0 {
            context.tell(counted_once(&known.id, repeated, "record"));
        }
    }
    threads
}

/// Removes the records that a thread repeats from its origin, which is the thread that it forks or else its parent.
/// `index_of` gives the index of a thread by its id, and `parents` has the index of each thread's parent.
fn drop_copied_records(
    threads: &mut [Thread],
    index_of: &BTreeMap<String, usize>,
    parents: &[Option<usize>],
    context: &mut ImportContext,
) {
    let marks_by_thread: Vec<_> = threads.iter().map(Thread::marks).collect();
    for (index, thread) in threads.iter_mut().enumerate() {
        if !thread.has_history {
            continue;
        }

        let dropped = thread.drop_history();
        let forked_from = thread.forked_from.as_ref().and_then(|id| index_of.get(id).copied());
        match forked_from.or(parents[index]) {
            // A thread that names itself as its origin would lose all its calls.
            Some(origin) if origin == index => {}
            Some(origin) => thread.drop_repeated(&marks_by_thread[origin]),
            // The origin is not among the files, so no trace has the dropped records.
            None if dropped > 0 => {
                let file = &thread.path;
                let note = format!("{file}: {dropped} records repeat the thread that it continues, and are left out");
                context.remark("copied-thread", note);
            }
            None => {}
        }
    }
}

/// Converts each thread of a family into the steps of an agent with a unique name. `root` is the index of the thread
/// from which the others descend.
fn build_team(builder: &mut Builder, family: Vec<Thread>, root: usize) -> Vec<(Thread, ThreadResult)> {
    let mut step_ids = Ids::default();
    let mut names = Ids::default();
    // Reserve the name of the main agent, so that no subagent gets it.
    let main = names.unique("main");

    let mut team = Vec::new();
    for (index, mut thread) in family.into_iter().enumerate() {
        let is_main = index == root && thread.parent.is_none();
        let name = if is_main { main.clone() } else { names.unique(thread.nickname.as_ref().unwrap_or(&thread.id)) };
        let number = builder.agent(&name);
        let result = thread.build_steps(builder, &mut step_ids, number, &name);
        team.push((thread, result));
    }
    team
}

/// Describes an agent for the trace. `spawns` has the step that started each subagent, by the id of its thread.
fn to_member(thread: Thread, result: ThreadResult, spawns: &BTreeMap<String, CompactString>) -> Member {
    let is_main = result.name == "main";
    let spawning_step = if is_main { None } else { spawns.get(&thread.id) };
    // The log names the spawning step.
    let is_inferred = false;
    Member {
        number: result.number,
        task: format!("task-{}", result.name),
        role: if is_main { "main" } else { "subagent" }.to_owned(),
        kind: thread.role,
        spawn: spawning_step.map(|step| (step.clone(), is_inferred)),
        is_done: result.is_done,
        steps: result.steps,
    }
}

/// Builds the trace of a root thread, whose file is `path`, and its descendants. Returns `None` without a model call.
fn build_trace(path: &str, family: Vec<Thread>, context: &mut ImportContext) -> Option<Trace> {
    let root = family.iter().position(|thread| thread.path == path).unwrap_or(0);
    let root_thread = family.get(root)?;
    let id = root_thread.id.clone();
    let version = root_thread.version.clone();
    let lacks_zone = family.iter().any(|thread| thread.lacks_zone);
    let mut builder = Builder::new(&id, "codex", format!("Codex {version}").trim());

    let team = build_team(&mut builder, family, root);
    let steps = || team.iter().flat_map(|(_, result)| &result.steps);
    if !steps().any(TraceStep::is_call) {
        context.nothing_in(path);
        return None;
    }

    let fast_calls = steps().filter_map(TraceStep::tokens).filter(|tokens| tokens.tier == ServiceTier::Fast).count();
    if fast_calls > 0 {
        context.tell(session::fast_mode_note(&id, fast_calls));
    }

    add_team(&mut builder, team, root);
    builder.label("version", version);
    builder.label("session", id);
    record_qualities(&mut builder, lacks_zone);
    Some(builder.finish(true))
}

/// Adds the agents and their steps to the trace, with the models that they used and their number of compactions.
/// `root` is the index of the root thread in `team`.
fn add_team(builder: &mut Builder, team: Vec<(Thread, ThreadResult)>, root: usize) {
    let results = || team.iter().map(|(_, result)| result);
    let spawns: BTreeMap<String, CompactString> = results().flat_map(|result| result.spawns.clone()).collect();
    let models: BTreeSet<String> = results().flat_map(|result| result.models.iter().cloned()).collect();
    let compactions: u64 = results().map(|result| result.compactions).sum();
    session::set_work(builder, results().nth(root).map_or(&[], |result| &result.prompts));

    let members = team.into_iter().map(|(thread, result)| to_member(thread, result, &spawns));
    session::close(builder, members.collect());
    builder.label("model", Vec::from_iter(models).join("+"));
    builder.header().totals.insert("x.compactions".to_owned(), json!(compactions));
}

/// Records how reliable each field of the trace is. `lacks_zone` is true if a timestamp had no time zone.
fn record_qualities(builder: &mut Builder, lacks_zone: bool) {
    builder.qualities(&[
        ("start_us", Quality::Inferred),
        ("end_us", if lacks_zone { Quality::Inferred } else { Quality::Recorded }),
        ("gen_ai.agent.name", Quality::Recorded),
        ("gen_ai.usage.input_tokens", Quality::Recorded),
        ("gen_ai.usage.output_tokens", Quality::Recorded),
        ("files.read", Quality::Inferred),
        ("files.write", Quality::Recorded),
        ("after", Quality::Inferred),
        ("task.events", Quality::Inferred),
        ("tests", Quality::Inferred),
    ]);
}
