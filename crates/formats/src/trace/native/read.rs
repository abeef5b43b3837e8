//! Conversion of lines into [`Trace`]s. A file can contain many traces; memory holds one at a time.

use std::collections::BTreeMap;
use std::io::{BufRead, Read};

use serde_json::Value;

use super::extensions::{self, check_extra};
use super::fields::{Fields, ObjectPosition};
use crate::engine::{Id, Time};
use crate::problem::{Problem, Problems, plural};
use crate::table::json::MAX_LINE;
use crate::table::json::message_of;
use crate::team::AgentId;
use crate::trace::check;
use crate::trace::model::{
    Class, FileUse, Header, More, Name, Names, Operation, Outcome, Quality, RELEASE_US, TaskNote, TaskNoteKind, Trace,
    TraceAgent, TraceSource, TraceStep, TraceTask, TraceTest, Usage,
};
use crate::workload::TaskId;

/// Reads the traces of a file, in order. A broken trace is an error with all its problems; the next trace begins at the
/// next header.
///
/// ```
/// use brooks_formats::trace::native;
///
/// let text = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/self-claim.steps.jsonl"));
/// let traces: Vec<_> = native::read("self-claim.steps.jsonl", text.as_bytes()).collect();
/// let trace = traces[0].as_ref().unwrap();
/// assert_eq!((traces.len(), trace.header.agents.len()), (1, 3));
/// assert_eq!(native::write(trace), text);
/// ```
pub fn read<R: BufRead>(file: &str, source: R) -> Reader<R> {
    Reader { file: file.to_owned(), source, line: 0, next_header: None, is_exhausted: false }
}

/// Reads traces; see [`read`].
pub struct Reader<R> {
    file: String,
    source: R,
    /// Number of the last line that was read.
    line: usize,
    /// The header of the next trace with its line number, if the reader has already reached it.
    next_header: Option<(usize, Value)>,
    is_exhausted: bool,
}

impl<R: BufRead> Iterator for Reader<R> {
    type Item = Result<Trace, Problems>;

    fn next(&mut self) -> Option<Result<Trace, Problems>> {
        if self.is_exhausted && self.next_header.is_none() {
            return None;
        }

        let mut problems = Problems::default();
        if let Some(draft) = self.read_draft(&mut problems) {
            let trace = draft.finish(&self.file, &mut problems);
            // The result is the trace only if there are no problems.
            return Some(problems.or(trace));
        }

        let is_file_empty = self.line == 0;
        if is_file_empty && problems.is_empty() {
            let mut position = ObjectPosition { file: &self.file, line: 0, problems: &mut problems };
            position.bad("", "the file is empty", "a header line");
        }
        if problems.is_empty() { None } else { Some(Err(problems)) }
    }
}

fn is_header(line: &Value) -> bool {
    line.get("record").and_then(Value::as_str) == Some("header")
}

/// The result of reading a line.
enum NativeLine {
    Value(Value),
    /// The line is unreadable, and a problem has been reported.
    Bad,
    /// The file has no more lines.
    End,
}

impl<R: BufRead> Reader<R> {
    /// Reads the lines of one trace, up to the next header or the end of the file. Returns `None` if the lines do not
    /// begin with a header.
    fn read_draft(&mut self, problems: &mut Problems) -> Option<Draft> {
        let mut draft = None;
        if let Some((line, header)) = self.next_header.take() {
            draft = Some(Draft::new(header, &mut ObjectPosition { file: &self.file, line, problems }));
        }

        loop {
            let value = match self.next_value(problems) {
                NativeLine::Value(value) => value,
                NativeLine::Bad => continue,
                NativeLine::End => {
                    self.is_exhausted = true;
                    return draft;
                }
            };

            // Bad lines before the first header count as a broken trace of their own.
            let has_begun = draft.is_some() || !problems.is_empty();
            if is_header(&value) && has_begun {
                self.next_header = Some((self.line, value));
                return draft;
            }

            let mut position = ObjectPosition { file: &self.file, line: self.line, problems };
            if is_header(&value) {
                draft = Some(Draft::new(value, &mut position));
            } else if let Some(draft) = &mut draft {
                draft.add_step(value, &mut position);
            } else {
                let expected = "a header line first: {\"record\":\"header\",\"schema\":\"brooks.trace\", ..}";
                position.bad("record", "a header is missing before this line", expected);
                self.skip_to_header();
                return None;
            }
        }
    }

    /// Reads the next non-empty line as JSON, and reports a line that is too long or malformed.
    fn next_value(&mut self, problems: &mut Problems) -> NativeLine {
        let mut bytes = Vec::new();
        loop {
            if self.is_exhausted {
                return NativeLine::End;
            }
            bytes.clear();
            let mut limited = (&mut self.source).take(MAX_LINE as u64 + 1);
            let read = limited.read_until(b'\n', &mut bytes);
            self.line += 1;

            let mut position = ObjectPosition { file: &self.file, line: self.line, problems };
            match read {
                Ok(0) => {
                    // There was no further line to count.
                    self.line -= 1;
                    self.is_exhausted = true;
                    return NativeLine::End;
                }
                Ok(_) if bytes.len() > MAX_LINE => {
                    position.bad("", "the line is too long", "lines of at most 64 MiB");
                    self.skip_line();
                    return NativeLine::Bad;
                }
                Ok(_) => {}
                Err(error) => {
                    position.bad("", format!("the file cannot be read further: {error}"), "an undamaged file");
                    self.is_exhausted = true;
                    return NativeLine::Bad;
                }
            }

            let line = bytes.trim_ascii();
            if line.is_empty() {
                continue;
            }
            return match serde_json::from_slice(line) {
                Ok(value) => NativeLine::Value(value),
                Err(error) => {
                    position.bad("", message_of(&error), "one JSON object per line");
                    NativeLine::Bad
                }
            };
        }
    }

    /// Skips the rest of a line that is too long.
    fn skip_line(&mut self) {
        loop {
            let buffer = match self.source.fill_buf() {
                Ok([]) | Err(_) => return,
                Ok(buffer) => buffer,
            };
            if let Some(line_break) = buffer.iter().position(|&byte| byte == b'\n') {
                self.source.consume(line_break + 1);
                return;
            }
            let length = buffer.len();
            self.source.consume(length);
        }
    }

    /// Skips lines that belong to no trace.
    fn skip_to_header(&mut self) {
        let mut ignored = Problems::default();
        loop {
            match self.next_value(&mut ignored) {
                NativeLine::End => return,
                NativeLine::Value(value) if is_header(&value) => {
                    self.next_header = Some((self.line, value));
                    return;
                }
                NativeLine::Value(_) | NativeLine::Bad => {}
            }
        }
    }
}

/// A trace under construction.
struct Draft {
    trace: Trace,
    /// The agents of the header, by name.
    agents: BTreeMap<String, AgentId>,
    /// The tasks of the header, by their textual id.
    tasks: BTreeMap<String, TaskId>,
    header_line: usize,
    /// Line of every step, for problems found at the end.
    lines: Vec<u32>,
    /// The line of each task event that is skipped because it has no kind.
    skipped_events: Vec<usize>,
}

impl Draft {
    fn new(value: Value, position: &mut ObjectPosition<'_>) -> Draft {
        let header = read_header(Fields::new(value, "", position), position);
        let mut agents = BTreeMap::new();
        for (number, agent) in header.agents.iter().enumerate() {
            if agents.insert(agent.name.clone(), AgentId::at(number)).is_some() {
                position.bad(&format!("agents[{number}]"), format!("{:?} occurs twice", agent.name), "unique names");
            }
        }

        let mut tasks = BTreeMap::new();
        for (number, task) in header.tasks.iter().enumerate() {
            if tasks.insert(task.id.clone(), TaskId::at(number)).is_some() {
                position.bad(&format!("tasks[{number}]"), format!("{:?} occurs twice", task.id), "unique ids");
            }
        }

        let trace = Trace { header, ..Trace::default() };
        Draft { trace, agents, tasks, header_line: position.line, lines: Vec::new(), skipped_events: Vec::new() }
    }

    fn add_step(&mut self, value: Value, position: &mut ObjectPosition<'_>) {
        let mut fields = Fields::new(value, "", position);
        match fields.text("record", position).as_deref() {
            Some("step") => {}
            // A later minor version can add kinds of lines.
            Some(_) => return,
            None => return position.bad("record", "it is missing", "\"step\""),
        }
        // No further problem would be shown, and the trace is refused in any case.
        if position.problems.is_full() {
            return;
        }

        let mut step = TraceStep { id: fields.needed_text("id", position).into(), ..TraceStep::default() };
        step.after = fields.texts("after", position).into_iter().map(Into::into).collect();
        step.operation = Operation::of(&fields.needed_text("gen_ai.operation.name", position), &mut self.trace.names);
        let agent = fields.needed_text("gen_ai.agent.name", position);
        step.agent = look_up(&self.agents, &agent, "gen_ai.agent.name", "agents", position).unwrap_or_default();

        step.start = fields.time("start_us", position);
        step.end = fields.time("end_us", position);
        if step.end < step.start {
            let message = format!("{} is before start_us, which is {}", step.end.as_us(), step.start.as_us());
            position.bad("end_us", message, "an end at or after the start");
        }

        step.round = fields.count_u32("round", position).unwrap_or(0);
        if self.trace.header.barrier && step.round == 0 {
            position.bad("round", "it is missing", "a round from 1, as the header has a barrier");
        }

        let task = fields.text("task", position);
        step.task = task.and_then(|task| look_up(&self.tasks, &task, "task", "tasks", position));
        // The capacity is reserved exactly, because a trace can have millions of steps.
        let events = fields.objects("task.events", position);
        step.events.reserve_exact(events.len());
        for event in events {
            if !event.has("event") {
                self.skipped_events.push(position.line);
                continue;
            }
            step.events.extend(read_task_note(event, &self.agents, &self.tasks, position));
        }

        self.read_details(&mut step, fields, position);
        self.trace.steps.push(step);
        self.lines.push(position.line as u32);
    }

    /// Reads the remaining fields of a step: model, tool, tokens, files, tests and extensions.
    fn read_details(&mut self, step: &mut TraceStep, mut fields: Fields, position: &mut ObjectPosition<'_>) {
        let names = &mut self.trace.names;
        let parent = fields.text("parent", position).map(Into::into);
        step.model = fields.text("gen_ai.request.model", position).map(|text| names.add(&text));
        let tool = fields.text("gen_ai.tool.name", position).map(|text| names.add(&text));

        step.usage = Usage {
            input: fields.count_u32("gen_ai.usage.input_tokens", position),
            output: fields.count_u32("gen_ai.usage.output_tokens", position),
            cache_read: fields.count_u32("gen_ai.usage.cache_read.input_tokens", position),
            cache_write: fields.count_u32("gen_ai.usage.cache_write.input_tokens", position),
        };

        let first_chunk = fields.real("gen_ai.response.time_to_first_chunk", position);
        let finish_reasons = intern_all(&fields.texts("gen_ai.response.finish_reasons", position), names);
        let error = fields.text("error.type", position).map(|text| names.add(&text));
        let reads = read_file_uses(fields.objects("files.read", position), names, position);
        step.writes = read_file_uses(fields.objects("files.write", position), names, position);
        let tests: Vec<TraceTest> =
            fields.objects("tests", position).into_iter().map(|test| read_test_run(test, position)).collect();
        step.class = fields.word("class", Class::of, Class::NAMES, position);
        let est = intern_all(&fields.texts("est", position), names);

        let extra = fields.rest();
        extensions::check_step(&extra, &self.trace.header, position);
        let first_chunk = first_chunk.map(Time::from_secs);
        let more = More { parent, first_chunk, finish_reasons, error, tool, reads, tests, est, extra };
        if !more.is_nothing() {
            *step.more_mut() = more;
        }
    }

    /// Checks the trace as a whole, and returns it sorted.
    fn finish(mut self, file: &str, problems: &mut Problems) -> Trace {
        if problems.is_empty() {
            let lines = &self.lines;
            let header_line = self.header_line;
            check::check(&self.trace, |fault| {
                let line = fault.step.and_then(|step| lines.get(step).copied()).unwrap_or(header_line as u32);
                problems.push(Problem { file: file.to_owned(), line, ..fault.problem });
            });
        }
        if let Some(line) = self.skipped_events.first() {
            let events = plural(self.skipped_events.len(), "event");
            let name = file.rsplit(['/', '\\']).next().unwrap_or(file);
            let warning = format!("{name}:{line}: task.events: skipped {events} without the key \"event\"");
            self.trace.header.add_warning(&warning);
        }
        self.trace.sort();
        self.trace
    }
}

fn intern_all(texts: &[String], names: &mut Names) -> Vec<Name> {
    texts.iter().map(|text| names.add(text)).collect()
}

/// Looks up an agent or a task by name, and reports a name that the header does not list.
fn look_up<K: Id>(
    table: &BTreeMap<String, K>,
    name: &str,
    key: &str,
    list: &str,
    position: &mut ObjectPosition<'_>,
) -> Option<K> {
    let number = table.get(name).copied();
    // An empty name stands for a missing one, which is reported where a name is required.
    if number.is_none() && !name.is_empty() {
        position.bad(key, format!("{name:?} is not in the header"), &format!("one of the header's {list}"));
    }
    number
}

fn read_header(mut fields: Fields, position: &mut ObjectPosition<'_>) -> Header {
    fields.take("record");
    let schema = fields.needed_text("schema", position);
    if !schema.is_empty() && schema != super::SCHEMA {
        position.bad("schema", format!("{schema:?}"), &format!("{:?}", super::SCHEMA));
    }

    let version = fields.needed_text("version", position);
    let mut header = Header {
        version: parse_version(&version, position),
        trace: fields.needed_text("trace", position),
        ..Header::default()
    };

    header.source = fields.object("source", position).map_or_default(|fields| read_source(fields, position));
    if let Some(mut clock) = fields.object("clock", position) {
        header.origin = clock.text("origin", position).unwrap_or_default();
        if let Some(unit) = clock.text("unit", position).filter(|unit| unit != "us") {
            position.bad("clock.unit", format!("{unit:?}"), "\"us\"");
        }
    }

    header.agents = fields.objects("agents", position).into_iter().map(|agent| read_agent(agent, position)).collect();
    header.tasks = fields.objects("tasks", position).into_iter().map(|task| read_task(task, position)).collect();

    header.architecture = fields.text("architecture", position);
    // The only kind of barrier is "round", so it is enough to know whether the key has a valid value.
    let barrier = fields.word("barrier", |word| (word == "round").then_some(()), &["round"], position);
    header.barrier = barrier.is_some();
    header.limits = fields.map("limits", position);
    header.outcome = fields.object("outcome", position).map(|mut outcome| Outcome {
        success: outcome.flag("success", position),
        score: outcome.real("score", position),
        reason: outcome.text("reason", position),
        extra: outcome.rest(),
    });
    header.totals = fields.map("totals", position);
    header.labels = fields.map("labels", position);
    header.quality = read_qualities(&mut fields, position);

    header.extra = fields.rest();
    extensions::check_header(&header, position);
    header
}

fn read_qualities(fields: &mut Fields, position: &mut ObjectPosition<'_>) -> Vec<(String, Quality)> {
    let mut qualities = Vec::new();
    for (field, value) in fields.map("quality", position) {
        match value.as_str().and_then(Quality::of) {
            Some(quality) => qualities.push((field, quality)),
            None => position.bad(&format!("quality.{field}"), value.to_string(), &Quality::NAMES.join(", ")),
        }
    }
    qualities
}

fn read_source(mut fields: Fields, position: &mut ObjectPosition<'_>) -> TraceSource {
    let mut source = TraceSource {
        format: fields.text("format", position).unwrap_or_default(),
        producer: fields.text("producer", position).unwrap_or_default(),
        importer: fields.text("importer", position).unwrap_or_default(),
        ..TraceSource::default()
    };

    for mut file in fields.objects("files", position) {
        let path = file.needed_text("path", position);
        let sha = file.text("sha256", position).unwrap_or_default();
        source.files.push((path, sha));
    }
    source.extra = fields.rest();
    source
}

fn read_agent(mut agent: Fields, position: &mut ObjectPosition<'_>) -> TraceAgent {
    TraceAgent {
        name: agent.needed_text("gen_ai.agent.name", position),
        role: agent.text("role", position),
        spawned_by: agent.text("spawned_by", position),
        model: agent.text("gen_ai.request.model", position),
        extra: agent.rest(),
    }
}

fn read_task(mut fields: Fields, position: &mut ObjectPosition<'_>) -> TraceTask {
    let task = TraceTask {
        id: fields.needed_text("id", position),
        title: fields.text("title", position),
        depends_on: fields.texts("depends_on", position),
        weight: fields.real("weight", position),
        extra: fields.rest(),
    };

    check_extra(&task.extra, "x.writes", is_list_of_texts, "a list of texts", position);
    check_extra(&task.extra, RELEASE_US, Value::is_u64, "a whole number of microseconds", position);
    task
}

fn is_list_of_texts(value: &Value) -> bool {
    value.as_array().is_some_and(|list| list.iter().all(Value::is_string))
}

/// Parses the version. Any minor version of the current or an older major version is accepted. Any other
/// version is reported, and replaced by the current version.
fn parse_version(text: &str, position: &mut ObjectPosition<'_>) -> (u32, u32) {
    let (major, minor) = super::VERSION;
    let Some((file_major, file_minor)) = split_version(text).filter(|&(file_major, _)| file_major >= 1) else {
        // The caller reports a missing version.
        if !text.is_empty() {
            position.bad("version", format!("{text:?}"), "a version such as \"1.0\"");
        }
        return super::VERSION;
    };

    if file_major > major {
        let expected = format!("version {major}.{minor} or older; a newer brooks reads it");
        position.bad("version", format!("{text:?} is from a later version of brooks"), &expected);
        return super::VERSION;
    }
    (file_major, file_minor)
}

/// Splits a text such as `1.0` into the major and the minor version.
fn split_version(text: &str) -> Option<(u32, u32)> {
    let (major, minor) = text.split_once('.')?;
    Some((major.parse().ok()?, minor.parse().ok()?))
}

fn read_task_note(
    mut fields: Fields,
    agents: &BTreeMap<String, AgentId>,
    tasks: &BTreeMap<String, TaskId>,
    position: &mut ObjectPosition<'_>,
) -> Option<TaskNote> {
    let event = fields.word("event", TaskNoteKind::of, TaskNoteKind::NAMES, position)?;
    let task =
        fields.text("task", position).and_then(|task| look_up(tasks, &task, "task.events.task", "tasks", position));
    let agent = fields.text("gen_ai.agent.name", position);
    let agent = agent.and_then(|agent| look_up(agents, &agent, "task.events.gen_ai.agent.name", "agents", position));
    Some(TaskNote { event, task, agent, extra: fields.rest() })
}

fn read_file_uses(list: Vec<Fields>, names: &mut Names, position: &mut ObjectPosition<'_>) -> Vec<FileUse> {
    // The capacity is reserved exactly, because a trace can have millions of steps.
    let mut files = Vec::with_capacity(list.len());
    files.extend(list.into_iter().map(|file| read_file_use(file, names, position)));
    files
}

fn read_file_use(mut fields: Fields, names: &mut Names, position: &mut ObjectPosition<'_>) -> FileUse {
    FileUse {
        path: names.add(&fields.needed_text("path", position)),
        chars: fields.count_u32("chars", position),
        ok: fields.flag("ok", position),
        extra: fields.rest(),
    }
}

fn read_test_run(mut fields: Fields, position: &mut ObjectPosition<'_>) -> TraceTest {
    let returncode = fields.whole("returncode", position);
    if returncode.is_none() {
        position.bad("tests.returncode", "it is missing", "the exit code of the test runner");
    }

    let start = fields.time("start_us", position);
    let end = fields.time("end_us", position);
    if end < start {
        position.bad(
            "tests.end_us",
            format!("{} is before start_us, which is {}", end.as_us(), start.as_us()),
            "an end at or after the start",
        );
    }
    TraceTest { returncode: returncode.unwrap_or(0), start, end, extra: fields.rest() }
}
