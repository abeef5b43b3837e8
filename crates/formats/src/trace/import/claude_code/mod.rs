//! Sessions of Claude Code: a JSON Lines file for each session, with the files of its subagents.
//!
//! A model call is written as one line for each content block, all with the same `message.id`. Lines of an agent are in
//! the main file, in its `progress` records, in separate files, or in several of these. A line has the time at which
//! its block was complete. A call therefore starts with the input it answers and ends with its last block.

mod agent;
mod json;
mod line;
mod log;

use std::collections::{BTreeMap, BTreeSet};

use crate::table::json::{parse_lines, repair, text_of};
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::import::claude_code::json::Json;
use crate::trace::import::claude_code::log::Session;
use crate::trace::import::importer::{ImportUnit, connected, mark, units_by_key, values};
use crate::trace::import::session::{folder, identifier, stem};
use crate::trace::import::spans::KeyShape;
use crate::trace::model::Trace;

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    if is_agent_metadata(head.path) && KeyShape::new(head.start).has("agentType") {
        return Some("the type of a subagent");
    }

    let has = |key: &[u8]| memchr::memmem::find(head.start, key).is_some();
    let is_session = head.start.trim_ascii_start().starts_with(b"{")
        && has(b"\"sessionId\"")
        && (has(b"\"isSidechain\"") || has(b"\"parentUuid\""));
    is_session.then_some("lines with sessionId and isSidechain")
}

/// Returns true for the file that describes a subagent, beside its transcript.
fn is_agent_metadata(path: &str) -> bool {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    name.starts_with("agent-") && name.ends_with(".meta.json")
}

/// Returns the name of a subagent from the path of one of its files.
fn subagent_name(path: &str) -> Option<&str> {
    identifier(stem(path).trim_start_matches("agent-").trim_end_matches(".meta.json"))
}

/// Returns the marks by which files are read together. The id of its session finds a subagent's file of any name.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    let mut marks = run_marks(head);
    let last_id = values(head.end, "sessionId").last().or_else(|| values(head.start, "sessionId").last());
    marks.extend(last_id.map(|id| mark(folder(head.path), id)));
    marks
}

/// Returns the marks of a session file: hashes of line ids and of the team's name. Files that share a mark belong to
/// one run, as when a resumed or forked session repeats lines of the original.
fn run_marks(head: &Head<'_>) -> Vec<u64> {
    if file_kind(head.path) != FileKind::Main {
        return Vec::new();
    }

    // A continued session begins with the last lines of the original, its first lines, or both. So the first id of the
    // file is used, together with all ids near its end.
    let first_and_last_ids = |key| values(head.start, key).take(1).chain(values(head.end, key));
    // A fork gives its lines new ids, and has the original ones in `forkedFrom.messageUuid`.
    let ids = first_and_last_ids("uuid").chain(first_and_last_ids("messageUuid"));
    let mut marks: Vec<u64> = ids.map(|id| mark("", id)).collect();
    if let Some(team) = values(head.start, "teamName").next().or_else(|| values(head.end, "teamName").next()) {
        marks.push(mark(folder(head.path), team));
    }
    marks.sort_unstable();
    marks.dedup();
    marks
}

/// Returns the folder of the subagents of a session. Older versions write the subagents beside the session, and then
/// the user has to pass the whole folder.
pub(super) fn companions(path: &str) -> Vec<String> {
    match file_kind(path) {
        FileKind::Main => vec![format!("{}/subagents", session_path(path))],
        FileKind::SubagentBelow(_) | FileKind::SubagentBeside => Vec::new(),
    }
}

/// Role of a file.
#[derive(PartialEq)]
enum FileKind<'a> {
    /// A session.
    Main,
    /// A subagent in `SESSION/subagents/`. The value is the path `SESSION`.
    SubagentBelow(&'a str),
    /// A subagent of a session in the same folder.
    SubagentBeside,
}

fn file_kind(path: &str) -> FileKind<'_> {
    let below = path.split_once("/subagents/").or_else(|| path.split_once("\\subagents\\"));
    match below {
        Some((session, _)) => FileKind::SubagentBelow(session),
        None if stem(path).starts_with("agent-") => FileKind::SubagentBeside,
        None => FileKind::Main,
    }
}

/// Returns the path of a session without its extension, which is also the folder of its subagents.
fn session_path(path: &str) -> &str {
    match file_kind(path) {
        FileKind::SubagentBelow(session) => session,
        _ => path.split(".jsonl").next().unwrap_or(path),
    }
}

/// Groups each session with its subagents. A folder with subagents beside sessions is one unit, because only the
/// content of such a file names its session.
pub(super) fn units(paths: &[String]) -> Vec<ImportUnit> {
    let beside = paths.iter().filter(|path| file_kind(path) == FileKind::SubagentBeside);
    let shared_folders: BTreeSet<&str> = beside.map(|path| folder(path)).collect();

    let mut units = units_by_key(paths, |path| {
        let session = session_path(path);
        let key = if shared_folders.contains(folder(session)) { folder(session) } else { session };
        key.to_owned()
    });

    for unit in &mut units {
        unit.paths.sort_by_key(|path| file_kind(path) != FileKind::Main);
    }
    units
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let (metadata_files, transcripts): (Vec<&SourceFile>, Vec<&SourceFile>) =
        files.iter().partition(|file| is_agent_metadata(&file.path));
    if transcripts.is_empty() {
        for file in &metadata_files {
            context.nothing_in(&file.path);
        }
    }

    let transcripts = transcripts.into_iter().map(Transcript::new).collect();
    let sessions = join_related_sessions(group_by_session(transcripts));
    sessions.iter().filter_map(|session| read_session(&session.id, &session.files, &metadata_files, context)).collect()
}

/// The file of a session or of a subagent.
struct Transcript<'a> {
    file: &'a SourceFile,
    kind: FileKind<'a>,
    session_id: String,
}

impl<'a> Transcript<'a> {
    fn new(file: &'a SourceFile) -> Transcript<'a> {
        let lines = file.bytes.split(|&byte| byte == b'\n');
        let first = LineOwner::first_in(lines.clone());
        // A session can open with lines that still have the id of its predecessor.
        let last = LineOwner::first_in(lines.rev());

        let kind = match file_kind(&file.path) {
            FileKind::Main if first.is_sidechain == Some(true) && last.is_sidechain == Some(true) => {
                FileKind::SubagentBeside
            }
            by_path => by_path,
        };
        let session_id =
            last.session_id.or(first.session_id).unwrap_or_else(|| stem(session_path(&file.path)).to_owned());
        Transcript { file, kind, session_id }
    }
}

/// Whose lines these are.
#[derive(Default)]
struct LineOwner {
    session_id: Option<String>,
    is_sidechain: Option<bool>,
}

impl LineOwner {
    /// Takes each value from the first line that has it.
    fn first_in<'a>(lines: impl Iterator<Item = &'a [u8]>) -> LineOwner {
        const LINES_SEARCHED: usize = 100;
        let mut owner = LineOwner::default();
        for line in lines.take(LINES_SEARCHED) {
            let line = repair(line);
            let Ok(value) = serde_json::from_str(&line) else { continue };
            let json = Json(&value);
            owner.session_id =
                owner.session_id.or_else(|| json.text("sessionId").and_then(identifier).map(str::to_owned));
            owner.is_sidechain = owner.is_sidechain.or(json.flag("isSidechain"));
            if owner.session_id.is_some() && owner.is_sidechain.is_some() {
                break;
            }
        }
        owner
    }
}

/// The transcripts of a session and of its subagents.
struct SessionFiles<'a> {
    id: String,
    files: Vec<Transcript<'a>>,
}

/// Moves the files of sessions before the files of subagents.
fn put_main_files_first(files: &mut [Transcript<'_>]) {
    files.sort_by_key(|file| file.kind != FileKind::Main);
}

/// Groups transcripts by session. A subagent's file beside the sessions finds its session by id, and any other file
/// finds it by path.
fn group_by_session(mut transcripts: Vec<Transcript<'_>>) -> Vec<SessionFiles<'_>> {
    // The sessions must be known before their subagents look for them.
    put_main_files_first(&mut transcripts);

    let mut sessions: Vec<SessionFiles<'_>> = Vec::new();
    let mut by_path: BTreeMap<&str, usize> = BTreeMap::new();
    let mut by_id: BTreeMap<String, usize> = BTreeMap::new();
    for transcript in transcripts {
        let id = transcript.session_id.clone();
        let path = session_path(&transcript.file.path);
        let is_beside = transcript.kind == FileKind::SubagentBeside;
        let known_session = if is_beside { by_id.get(&id) } else { by_path.get(path) };
        if let Some(&index) = known_session {
            sessions[index].files.push(transcript);
            continue;
        }

        let index = sessions.len();
        if !is_beside {
            by_path.insert(path, index);
        }
        by_id.entry(id.clone()).or_insert(index);
        sessions.push(SessionFiles { id, files: vec![transcript] });
    }
    sessions
}

/// Returns the [`run_marks`] of a file that has been read whole.
fn marks_of_file(file: &SourceFile) -> Vec<u64> {
    /// Bytes that are searched after the first id, and at the end of the file.
    const WINDOW: usize = 64 << 10;

    let bytes = &file.bytes;
    // The start must include the first id, however many bytes without an id precede it.
    let first_id = memchr::memmem::find(bytes, b"\"uuid\"").unwrap_or(0);
    let start = bytes.get(..first_id + WINDOW).unwrap_or(bytes);
    let end = bytes.get(bytes.len().saturating_sub(WINDOW)..);
    run_marks(&Head { path: &file.path, start, end: end.unwrap_or_default() })
}

/// Joins the sessions that repeat lines of each other, and the sessions of a team. The first session gives the id.
fn join_related_sessions(sessions: Vec<SessionFiles<'_>>) -> Vec<SessionFiles<'_>> {
    if sessions.len() < 2 {
        return sessions;
    }

    let marks_by_session: Vec<Vec<u64>> = sessions
        .iter()
        .map(|session| session.files.iter().flat_map(|transcript| marks_of_file(transcript.file)).collect())
        .collect();
    let mut joined: BTreeMap<usize, SessionFiles<'_>> = BTreeMap::new();
    for (SessionFiles { id, files }, first_related) in sessions.into_iter().zip(connected(&marks_by_session)) {
        let first = joined.entry(first_related).or_insert_with(|| SessionFiles { id, files: Vec::new() });
        first.files.extend(files);
    }

    for session in joined.values_mut() {
        put_main_files_first(&mut session.files);
    }
    joined.into_values().collect()
}

fn read_session(
    id: &str,
    files: &[Transcript<'_>],
    metadata_files: &[&SourceFile],
    context: &mut ImportContext,
) -> Option<Trace> {
    let mut session = Session::default();
    for Transcript { file, kind, .. } in files {
        let subagent = if *kind == FileKind::Main { None } else { subagent_name(&file.path) };
        session.begin_file();
        let text = text_of(file, context);
        // The closure returns whether the line is valid JSON.
        parse_lines(&file.path, &text, context, &mut |number, line, context| {
            let Ok(value) = serde_json::from_str(line) else { return false };
            session.add_line(file, subagent, number, Json(&value), context);
            true
        });
        std::mem::take(&mut session.drift).report(&file.path, context);
    }

    for file in metadata_files {
        if let (Some(agent), Ok(value)) = (subagent_name(&file.path), serde_json::from_slice(&file.bytes)) {
            session.describe_agent(agent, &value);
        }
    }

    let trace = session.finish(id, context);
    if trace.is_none() {
        let file = files.first().map_or("", |first| &first.file.path);
        context.nothing_in(file);
    }
    trace
}
