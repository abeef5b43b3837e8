//! The output of a command: results go to stdout, messages and errors to stderr, and files are written atomically.
//!
//! A *note* is a remark or a warning about the input or the result. To *tell* a note is to print it to stderr and also
//! to record it, so that JSON, Markdown and HTML output can include it.
//!
//! The methods of `Console` differ in what they take and where it goes:
//!
//! - `emit` and its variants print a whole report to stdout in the chosen format, and may write an HTML page.
//! - `show` prints a document to stdout, and `print` and `print_prose` print finished text.
//! - `status`, `verbose` and `error` print messages to stderr.
//! - `tell` and `note` print and record a note. `print_note` only prints it, and `record` only records it.

use std::ffi::OsString;
use std::io::{Error, ErrorKind, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use serde_json::{Value, json};
use terminal_size::{Height, Width, terminal_size_of};

use crate::cli::args::{Color, Format, Global};
use crate::cli::atomic_file::{self, ReplacesInput, WriteError};
use crate::cli::terminal::arguments;
use crate::cli::terminal::note_log::NoteLog;
use crate::cli::terminal::safe_output;
use crate::cli::terminal::status_line::StatusLine;
use crate::commands::{Answer, Studies};
use crate::experiment::assumptions::Assumption;
use crate::problem::{Note, Problem, Problems, is_obeyed, one_line};
use crate::report::answer::Audience;
use crate::report::document::{Detail, Document, Listing, Report, WithFooter, notes};
use crate::report::render::fold::folded;
pub(in crate::cli) use crate::report::render::shell::{shell_os_word, shell_word};
use crate::report::render::table::{TERMINAL_WIDTH, Table};
use crate::report::sweeps::sweep_page::Provenance;
use crate::report::wording::assumptions::{WithAssumptions, assumed_notes};
use crate::trace::read::{ImportCaller, ReadError, Refusal};

/// The maximum length in lines of the error for a refused recording or plan, without `--verbose`.
const MAX_REFUSAL_LINES: usize = 10;
/// A narrower terminal is treated as this wide, because tables fall apart below it.
const MIN_COLUMNS: usize = 60;

/// Error of a command, with its exit code.
#[derive(Debug)]
pub(in crate::cli) enum Failure {
    /// The command found what it was looking for, such as an anomaly or a failed check: exit code 1.
    Finding(String),
    /// An invalid scenario: exit code 2.
    Problems(Problems),
    /// Invalid arguments: exit code 2.
    Usage(String),
    /// An input that is not a recording: exit code 2.
    Refused(Refusal),
    /// Missing results or baselines: exit code 3.
    Incomplete(String),
    /// Too few runs for a decision: exit code 4.
    Inconclusive(String),
    /// Interrupted by a signal: exit code 130.
    Interrupted(String),
    /// Unreadable or unwritable file: exit code 5, or 2 for a missing input.
    Io { path: PathBuf, error: Error },
    /// The reader of stdout closed it early, as `| head` does: exit code 0, without a message.
    ClosedPipe,
}

impl Failure {
    /// Adapts the hints in a refused recording's error to a command that lacks the options of `brooks import`.
    pub(in crate::cli) fn with_import_hint(self) -> Failure {
        match self {
            Failure::Refused(refusal) => Failure::Usage(refusal.hinted_text(ImportCaller::WithoutOptions)),
            Failure::Problems(problems) => Failure::Problems(ImportCaller::WithoutOptions.hint_problems(problems)),
            other => other,
        }
    }

    /// Converts the error for a language binding. An error that names no file is attributed to `subject`.
    pub(in crate::cli) fn into_problems(self, subject: &str) -> Problems {
        let (code, file, message) = match self {
            Failure::Problems(problems) => return problems,
            Failure::Io { path, error } => ("io", path.to_string_lossy().into_owned(), error.to_string()),
            Failure::Refused(refusal) => {
                let mut problems = Failure::Usage(refusal.to_string()).into_problems(subject);
                refusal.advise_in(&mut problems);
                return problems;
            }
            Failure::Usage(message) | Failure::Finding(message) => {
                // The message of a problem is a single line, so any further lines become details.
                let (first, rest) = message.split_once('\n').unwrap_or((&message, ""));
                return Problems::one(Problem::new("usage", subject, 0, "", first, "")).with_details(rest.to_owned());
            }
            other => ("usage", subject.to_owned(), format!("{other:?}")),
        };
        Problems::one(Problem { code, file, line: 0, path: String::new(), message, expected: String::new() })
    }
}

impl From<Problems> for Failure {
    fn from(problems: Problems) -> Failure {
        Failure::Problems(problems)
    }
}

impl From<ReadError> for Failure {
    fn from(error: ReadError) -> Failure {
        match error {
            ReadError::Io { path, error } => Failure::Io { path, error },
            ReadError::Refused(refusal) => Failure::Refused(refusal),
            ReadError::Invalid(problems) => Failure::Problems(problems),
        }
    }
}

impl From<WriteError> for Failure {
    fn from(WriteError { path, error }: WriteError) -> Failure {
        let replaces_input = error.get_ref().and_then(|cause| cause.downcast_ref::<ReplacesInput>()).is_some();
        if replaces_input {
            return Failure::Usage(format!("{}: {error}", one_line(&path.display().to_string())));
        }
        // The kind `NotFound` would give the exit code of a missing input.
        let error = if error.kind() == ErrorKind::NotFound { Error::other(error) } else { error };
        Failure::Io { path, error }
    }
}

pub(in crate::cli) type CommandResult = Result<(), Failure>;

/// Output streams and the global options.
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub(in crate::cli) struct Console {
    pub(in crate::cli) format: Format,
    pub(in crate::cli) seed: Option<u64>,
    pub(in crate::cli) color: bool,
    /// Greatest width of a table.
    pub(in crate::cli) width: usize,
    /// Columns of the terminal that shows stdout; `usize::MAX` in a pipe and under `--wide`.
    columns: usize,
    /// True if stdout is a terminal.
    pub(in crate::cli) is_terminal: bool,
    pub(in crate::cli) quiet: bool,
    pub(in crate::cli) verbose: bool,
    /// True if progress bars may be shown.
    pub(in crate::cli) progress: bool,
    pub(in crate::cli) status_line: StatusLine,
    /// First error of stdout; nothing is printed after it.
    stdout_error: Mutex<Option<Error>>,
    notes: NoteLog,
    /// True once the user has been told how a recording was read.
    has_shown_import: AtomicBool,
    /// True if the command writes a page besides its answer.
    has_page: AtomicBool,
    /// True if CSV and JSON hold only what the screen shows.
    is_brief: AtomicBool,
    /// Takes the place of stdout for a command that a lesson runs.
    captured: Option<Mutex<String>>,
}

impl Console {
    pub(in crate::cli) fn new(global: &Global) -> Console {
        let is_color_disabled = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty())
            || std::env::var_os("TERM").is_some_and(|terminal| terminal == "dumb");
        let color = match global.color {
            Color::Always => true,
            Color::Never => false,
            Color::Auto => !is_color_disabled && std::io::stdout().is_terminal(),
        };
        Console {
            format: global.format,
            seed: global.seed,
            color,
            width: if global.wide { usize::MAX } else { TERMINAL_WIDTH },
            columns: if global.wide { usize::MAX } else { columns_of(terminal_size_of(std::io::stdout())) },
            is_terminal: std::io::stdout().is_terminal(),
            quiet: global.quiet,
            verbose: global.verbose,
            progress: !global.no_progress && !global.quiet,
            status_line: StatusLine::new(),
            stdout_error: Mutex::new(None),
            notes: NoteLog::default(),
            has_shown_import: AtomicBool::new(false),
            has_page: AtomicBool::new(false),
            is_brief: AtomicBool::new(false),
            captured: None,
        }
    }

    /// Returns a console that prints no notes, and keeps its results for [`Console::into_captured`].
    pub(in crate::cli) fn capturing(global: &Global) -> Console {
        let captured = Some(Mutex::default());
        Console { format: global.format, seed: global.seed, columns: usize::MAX, captured, ..Console::silent() }
    }

    pub(in crate::cli) fn into_captured(self) -> String {
        self.captured.and_then(|text| text.into_inner().ok()).unwrap_or_default()
    }

    /// Returns a console that prints no notes, for work whose notes are printed later or not at all.
    pub(in crate::cli) fn silent() -> Console {
        Console::new(&Global {
            format: Format::Table,
            seed: None,
            color: Color::Never,
            wide: false,
            quiet: true,
            verbose: false,
            no_progress: true,
        })
    }

    /// Prints a result to stdout. A write error is kept for [`Console::check_stdout`], so that the command still writes
    /// its files.
    pub(in crate::cli) fn print(&self, text: &str) {
        // Piped CSV is data for a program, so it is not escaped for a terminal.
        let is_data = self.format == Format::Csv && !self.is_terminal;
        if is_data { self.print_unescaped(text) } else { self.print_unescaped(&safe_output::plain(text)) }
    }

    /// Like [`print`](Self::print), for the output of a renderer, which may have colours.
    pub(in crate::cli) fn print_rendered(&self, text: &str) {
        self.print_with_workflow_commands(&safe_output::without_workflow_commands(text));
    }

    /// Like [`print_rendered`](Self::print_rendered), for text with commands that GitHub Actions is meant to obey.
    pub(in crate::cli) fn print_with_workflow_commands(&self, text: &str) {
        self.print_unescaped(&safe_output::for_terminal(text));
    }

    /// Like [`print`](Self::print), for text whose lines may be broken to fit the terminal.
    pub(in crate::cli) fn print_prose(&self, text: &str) {
        self.print(&folded(text, self.columns));
    }

    /// Like [`print_prose`](Self::print_prose), for a plot, which may have colours.
    pub(in crate::cli) fn print_plot(&self, text: &str) {
        self.print_rendered(&folded(text, self.columns));
    }

    /// Prints text to stdout without escaping it, and ends it with a newline if it lacks one.
    fn print_unescaped(&self, text: &str) {
        let end = if text.ends_with('\n') { "" } else { "\n" };
        if let Some(Ok(mut captured)) = self.captured.as_ref().map(Mutex::lock) {
            captured.push_str(text);
            captured.push_str(end);
            return;
        }

        let Ok(mut first_error) = self.stdout_error.lock() else { return };
        if first_error.is_some() {
            return;
        }

        let written = self.status_line.suspend(|| {
            let mut out = std::io::stdout().lock();
            out.write_all(text.as_bytes())?;
            out.write_all(end.as_bytes())?;
            out.flush()
        });
        *first_error = written.err();
    }

    /// Returns the first error of stdout. A command that writes no files can stop there.
    pub(in crate::cli) fn check_stdout(&self) -> CommandResult {
        let error = self.stdout_error.lock().ok().and_then(|mut error| error.take());
        error.map_or(Ok(()), |error| Err(stdout_failure(error)))
    }

    /// Prints a report in the chosen format, and writes its page if one is asked for.
    pub(in crate::cli) fn emit(&self, report: &dyn Report, page: Option<&Path>) -> CommandResult {
        self.print_report(report);
        page.map_or(Ok(()), |path| self.write_page(path, report))
    }

    /// Prints an answer, followed by notes on what the chosen format cannot show. Writes an HTML page if `page` is
    /// given.
    pub(in crate::cli) fn emit_answer(&self, answer: &Answer<'_>, page: Option<&Path>) -> CommandResult {
        let rendering = answer.study(self.studies());

        // A verbose answer in the terminal is shortened to a limited number of lines, unless `--wide` is given.
        let is_width_limited = self.width != usize::MAX;
        if self.is_brief() {
            self.print_brief(answer);
        } else if self.verbose && self.format == Format::Table && is_width_limited {
            self.show(&rendering.document(self.detail()).shortened(self.color, self.detail()));
        } else {
            self.print_report(&rendering);
        }
        // These notes depend on the output format, so they are printed without being recorded.
        for note in Note::from_texts("format", &rendering.notes_for(self.audience())) {
            self.print_note(&note);
        }
        self.print_notes_beside_csv(answer);
        self.print_waiting_notes();

        let Some(path) = page else { return Ok(()) };
        self.write_html(path, answer.study(Studies::PAGE).page(&Provenance::default(), self.verbose))
    }

    fn print_brief(&self, answer: &Answer<'_>) {
        if self.format == Format::Csv {
            self.print(&answer.brief_csv());
        } else {
            let document = answer.brief_json();
            let rendering = answer.study(Studies::NOTES_BESIDE_CSV);
            let mut all_notes = self.notes();
            all_notes.extend(rendering.stream_warning());
            all_notes.extend(assumed_notes(rendering.assumptions()));
            self.print_bare_json(&notes::add_to_json(document, &all_notes));
        }
    }

    /// Returns the studies whose results the chosen format shows.
    pub(in crate::cli) fn studies(&self) -> Studies {
        match self.format {
            _ if self.is_brief() => Studies::HEADLINE,
            Format::Json => Studies::JSON,
            Format::Csv => Studies::NONE,
            _ => Studies::TEXT,
        }
    }

    /// Like [`emit_with_footer`](Self::emit_with_footer), and also lists the default settings that the results depend
    /// on. This is for simulated figures that are not an [`Answer`].
    pub(in crate::cli) fn emit_assuming(
        &self,
        report: &dyn Report,
        assumptions: Option<&[Assumption]>,
        seed: Option<u64>,
        page: Option<&Path>,
    ) -> CommandResult {
        self.emit_with_footer(&WithAssumptions { report, assumptions }, seed, page)?;
        if self.has_notes_beside_csv() {
            self.print_assumptions(assumptions.unwrap_or_default());
        }
        self.print_waiting_notes();
        Ok(())
    }

    /// Returns true if the format is CSV and stderr should show the notes that CSV cannot hold.
    pub(in crate::cli) fn has_notes_beside_csv(&self) -> bool {
        self.format == Format::Csv && !self.quiet
    }

    /// Prints the warning on a stream and the assumptions to stderr if the format is CSV. Under `--quiet`, they are not
    /// even computed.
    pub(in crate::cli) fn print_notes_beside_csv(&self, answer: &Answer<'_>) {
        if self.has_notes_beside_csv() {
            let rendering = answer.study(Studies::NOTES_BESIDE_CSV);
            if let Some(warning) = rendering.stream_warning() {
                self.print_note(&warning);
            }
            self.print_assumptions(rendering.assumptions());
        }
    }

    fn print_assumptions(&self, assumptions: &[Assumption]) {
        for note in assumed_notes(assumptions) {
            self.print_note(&note);
        }
    }

    pub(in crate::cli) fn audience(&self) -> Audience {
        match self.format {
            Format::Json => Audience::Json,
            Format::Csv => Audience::Csv,
            _ => Audience::People,
        }
    }

    pub(in crate::cli) fn write_page(&self, path: &Path, report: &dyn Report) -> CommandResult {
        self.write_html(path, report.document(Detail::PAGE.verbose(self.verbose)))
    }

    /// Writes a page, with the notes of the command at its end.
    pub(in crate::cli) fn write_html(&self, path: &Path, mut page: Document) -> CommandResult {
        self.write(path, page.notes(&self.notes()).to_html().as_bytes())
    }

    fn print_report(&self, report: &dyn Report) {
        match self.format {
            Format::Json => self.print_with_notes(report.json()),
            Format::Csv => match report.csv().as_str() {
                "" => {}
                csv => self.print(csv),
            },
            _ => self.show(&report.document(self.detail())),
        }
    }

    /// Like [`emit`](Self::emit), and adds the footer and the JSON header. `seed` is `None` if nothing was random.
    pub(in crate::cli) fn emit_with_footer(
        &self,
        report: &dyn Report,
        seed: Option<u64>,
        page: Option<&Path>,
    ) -> CommandResult {
        let command = match seed {
            Some(seed) => repeat(seed),
            None => command(),
        };
        self.emit(&WithFooter { report, seed, command }, page)
    }

    /// Returns true if the format is for people: text or Markdown.
    pub(in crate::cli) fn is_prose(&self) -> bool {
        !matches!(self.format, Format::Json | Format::Csv)
    }

    /// Announces that the command writes a page, so that its answer does not ask for one.
    pub(in crate::cli) fn expect_page(&self) {
        self.has_page.store(true, Ordering::Relaxed);
    }

    /// Applies `sweep --brief`.
    pub(in crate::cli) fn make_brief(&self) {
        self.is_brief.store(true, Ordering::Relaxed);
    }

    /// Returns true if the format is CSV or JSON, and holds only what the screen shows.
    pub(in crate::cli) fn is_brief(&self) -> bool {
        self.is_brief.load(Ordering::Relaxed) && !self.is_prose()
    }

    /// Returns the level of detail for a printed document.
    pub(in crate::cli) fn detail(&self) -> Detail {
        let follows_import = self.has_shown_import.load(Ordering::Relaxed);
        let has_page = self.has_page.load(Ordering::Relaxed);
        let on_terminal = Detail { columns: self.columns, follows_import, has_page, ..Detail::terminal(self.width) };
        let detail = if self.format == Format::Markdown { Detail::MARKDOWN } else { on_terminal };
        detail.verbose(self.verbose)
    }

    /// Prints a document as Markdown if that is the format, and otherwise as text.
    pub(in crate::cli) fn show(&self, document: &Document) {
        if self.detail().is_terminal() {
            self.print_rendered(&document.to_fitted_text(self.color, self.detail()));
        } else {
            self.print(&document.clone().notes(&self.notes.take_for_markdown()).to_markdown());
        }
    }

    /// Prints a table in the chosen format. In JSON, the rows are a list of objects under the key `name`, and the keys
    /// of `extra_json` are added to the document.
    pub(in crate::cli) fn print_table(&self, name: &str, table: &Table, extra_json: Value) {
        self.print_report(&Listing { key: name, table, more: extra_json, command: command() });
    }

    /// Prints a JSON document: the header of every document, then `contents`.
    pub(in crate::cli) fn print_document(&self, seed: Option<u64>, command: &str, contents: Value) {
        self.print_json(&crate::report::with_header(seed, command, contents));
    }

    /// Prints a JSON document with the notes of the command.
    pub(in crate::cli) fn print_json(&self, value: &Value) {
        self.print_with_notes(value.clone());
    }

    fn print_with_notes(&self, value: Value) {
        self.print_bare_json(&notes::add_to_json(value, &self.notes()));
    }

    /// Prints JSON that is not a result, such as a schema.
    pub(in crate::cli) fn print_bare_json(&self, value: &Value) {
        self.print_unescaped(&safe_output::json(&format!("{value:#}")));
    }

    /// Prints a message to stderr, unless `--quiet`.
    pub(in crate::cli) fn status(&self, text: &str) {
        if !self.quiet {
            let text = folded(&safe_output::plain(text), columns_of(terminal_size_of(std::io::stderr())));
            let _ = self.status_line.suspend(|| writeln!(std::io::stderr(), "{text}"));
        }
    }

    /// Like [`status`](Self::status), for the block that says how a recording was read. The answer then omits the rows.
    pub(in crate::cli) fn show_import(&self, block: &str) {
        self.status(block);
        self.has_shown_import.store(!self.quiet, Ordering::Relaxed);
    }

    /// Prints a note to stderr, unless `--quiet`, and records it for the JSON, Markdown and pages that follow.
    pub(in crate::cli) fn tell(&self, note: Note) {
        self.print_note(&note);
        self.record([note]);
    }

    /// Like [`tell`](Self::tell), for a string that has no code or key of its own.
    pub(in crate::cli) fn note(&self, text: &str) {
        self.tell(Note::new("general", text));
    }

    /// Records notes now, and prints them below the answer.
    pub(in crate::cli) fn tell_later(&self, notes: impl IntoIterator<Item = Note>) {
        let print_later = true;
        self.notes.add(notes, print_later);
    }

    /// Records notes that the caller prints in a form of its own.
    pub(in crate::cli) fn record(&self, notes: impl IntoIterator<Item = Note>) {
        let print_later = false;
        self.notes.add(notes, print_later);
    }

    /// Returns the notes that have been recorded.
    pub(in crate::cli) fn notes(&self) -> Vec<Note> {
        self.notes.all()
    }

    /// Keeps the waiting notes that the answer already covers off the screen. They stay recorded.
    pub(in crate::cli) fn withhold_notes(&self, is_covered: fn(&Note) -> bool) {
        self.notes.withhold(is_covered);
    }

    /// Prints the notes that [`tell_later`](Self::tell_later) has held back.
    pub(in crate::cli) fn print_waiting_notes(&self) {
        for note in self.notes.take_waiting() {
            self.print_note(&note);
        }
    }

    /// Prints a note to stderr without recording it.
    pub(in crate::cli) fn print_note(&self, note: &Note) {
        self.status(&one_line(&note.to_string()));
    }

    /// Prints a message to stderr under `--verbose`.
    pub(in crate::cli) fn verbose(&self, text: &str) {
        if self.verbose {
            self.status(text);
        }
    }

    /// Prints an error to stderr, also under `--quiet`.
    pub(in crate::cli) fn error(&self, failure: &Failure) {
        let text = match failure {
            Failure::ClosedPipe => return,
            Failure::Refused(refusal) => return self.error(&Failure::Usage(refusal.to_string())),
            Failure::Problems(problems) => self.format_problems(problems),
            Failure::Io { path, error } => self.format_io_error(path, error),
            Failure::Usage(text) => self.format_message("usage", "error: ", text),
            Failure::Finding(text) => self.format_message("finding", "", text),
            Failure::Incomplete(text) => self.format_message("incomplete", "", text),
            Failure::Inconclusive(text) => self.format_message("inconclusive", "", text),
            Failure::Interrupted(text) => self.format_message("interrupted", "", text),
        };
        let text =
            if self.format == Format::Json { safe_output::json(&text) } else { safe_output::plain(&text).into() };
        let _ = self.status_line.suspend(|| writeln!(std::io::stderr(), "{}", text.trim_end()));
    }

    fn format_problems(&self, problems: &Problems) -> String {
        if self.format == Format::Json {
            format!("{:#}", problems.to_json())
        } else if self.verbose {
            problems.to_string()
        } else {
            summarise_problems(problems)
        }
    }

    fn format_io_error(&self, path: &Path, error: &Error) -> String {
        let path = path.display().to_string();
        if self.format == Format::Json {
            error_json("io", &path, &error.to_string())
        } else {
            format!("error: {}: {error}", one_line(&path))
        }
    }

    /// Formats an error message as JSON with the error `code`, or else as text that starts with `prefix`.
    fn format_message(&self, code: &str, prefix: &str, message: &str) -> String {
        if self.format == Format::Json { error_json(code, "", message) } else { format!("{prefix}{message}") }
    }

    /// Writes a file atomically and reports it.
    pub(in crate::cli) fn write(&self, path: &Path, bytes: &[u8]) -> CommandResult {
        atomic_file::write(path.to_owned(), bytes)?;
        self.status(&format!("wrote {}", one_line(&path.display().to_string())));
        Ok(())
    }
}

/// Returns the columns of a terminal with this size. Anything else, such as a pipe, has no size and no limit.
fn columns_of(size: Option<(Width, Height)>) -> usize {
    size.map_or(usize::MAX, |(Width(columns), _)| usize::from(columns).max(MIN_COLUMNS))
}

/// Formats a list of problems. A recording or a long plan often has the same problem in each row, so similar problems
/// share a line.
fn summarise_problems(problems: &Problems) -> String {
    let is_long_plan_error = all_have_code(problems, "plan-file") && problems.list().len() > MAX_REFUSAL_LINES;
    let is_repetitive = all_have_code(problems, "trace") || is_long_plan_error;
    if !is_repetitive {
        return problems.to_string();
    }
    // The details are appended in full below, so they are removed before the list is shortened.
    let grouped = problems.grouped().with_details(String::new());
    let shown = grouped.clone().within_lines(MAX_REFUSAL_LINES);
    let hint = if shown == grouped { "" } else { "; -v lists them" };
    format!("{shown}{hint}\n{}", problems.details())
}

fn all_have_code(problems: &Problems, code: &str) -> bool {
    problems.list().iter().all(|problem| problem.code == code)
}

fn stdout_failure(error: Error) -> Failure {
    match error.kind() {
        ErrorKind::BrokenPipe => Failure::ClosedPipe,
        _ => Failure::Io { path: PathBuf::from("stdout"), error },
    }
}

/// Prints the help to stdout, or an argument error to stderr, as JSON under `--format json`.
///
/// # Errors
///
/// If stdout cannot be written.
pub(in crate::cli) fn usage(error: &clap::Error) -> CommandResult {
    if !error.use_stderr() {
        return print_help(error);
    }

    // The arguments could not be parsed, so look for the format among the raw words.
    let words: Vec<String> = arguments::all().map(|word| word.to_string_lossy().into_owned()).collect();
    let asks_for_json =
        words.iter().any(|word| word == "--format=json") || words.windows(2).any(|pair| pair == ["--format", "json"]);
    let text = error.render().to_string();

    if asks_for_json {
        let text = error_json("usage", "", text.trim_start_matches("error: ").trim_end());
        let _ = writeln!(std::io::stderr(), "{}", safe_output::json(&text));
    } else if has_control_characters(&text) && words.iter().any(|word| has_control_characters(word)) {
        // The error may quote an argument with control characters, which the terminal must not interpret.
        let _ = write!(std::io::stderr(), "{}", safe_output::plain(&text));
    } else {
        let _ = error.print();
    }
    Ok(())
}

/// Returns true if the text has characters that a terminal would act on instead of showing them.
fn has_control_characters(text: &str) -> bool {
    text.contains(is_obeyed)
}

/// Prints the help or the version to stdout. clap returns both as errors.
fn print_help(help: &clap::Error) -> CommandResult {
    let Err(error) = help.print().and_then(|()| std::io::stdout().flush()) else { return Ok(()) };
    if error.kind() != ErrorKind::BrokenPipe {
        let _ = writeln!(std::io::stderr(), "error: stdout: {error}");
    }
    Err(stdout_failure(error))
}

/// Formats a single error as a JSON document.
fn error_json(code: &str, file: &str, message: &str) -> String {
    let error = json!({ "code": code, "file": file, "line": null, "path": "", "message": message, "expected": "" });
    format!("{:#}", json!({ "errors": [error] }))
}

/// Returns the command as typed.
pub(in crate::cli) fn command() -> String {
    let words: Vec<String> = arguments::all().skip(1).map(|word| shell_os_word(&word)).collect();
    // The arguments of a rehearsed program may hold its keys.
    crate::cli::secrets::mask_command(&format!("brooks {}", words.join(" ")))
}

/// Returns a command that reproduces the result: the command as typed, with `--seed` added if it was missing.
pub(in crate::cli) fn repeat(seed: u64) -> String {
    repeat_without(seed, &[])
}

/// Like [`repeat`], without these flags.
pub(in crate::cli) fn repeat_without(seed: u64, flags: &[&str]) -> String {
    let mut words: Vec<String> = words_without(&[], flags).iter().map(|word| shell_os_word(word)).collect();
    if !words.iter().any(|word| word == "--seed" || word.starts_with("--seed=")) {
        words.push(format!("--seed {seed}"));
    }
    format!("brooks {}", words.join(" "))
}

/// Returns the command as typed, without these options with their values and without these flags.
pub(in crate::cli) fn command_without(options: &[&str], flags: &[&str]) -> String {
    let words: Vec<String> = words_without(options, flags).iter().map(|word| shell_os_word(word)).collect();
    format!("brooks {}", words.join(" "))
}

/// Returns the typed arguments, leaving out the `options` with their values, and the `flags`.
///
/// For example, `sweep hello --reps 5 -q` without the option `--reps` and the flag `-q` is `sweep hello`.
pub(in crate::cli) fn words_without(options: &[&str], flags: &[&str]) -> Vec<OsString> {
    let mut words = Vec::new();
    let mut typed = arguments::all().skip(1);
    while let Some(raw) = typed.next() {
        let word = raw.to_string_lossy();
        if flags.contains(&&*word) || options.iter().any(|option| is_short_option_with_value(&word, option)) {
            continue;
        }
        if options.iter().any(|option| is_option(&word, option)) {
            let is_value_in_next_word = !word.contains('=');
            if is_value_in_next_word {
                typed.next();
            }
            continue;
        }
        words.push(raw);
    }
    words
}

/// Returns true for `--reps` or `--reps=5`, given the option `--reps`.
fn is_option(word: &str, option: &str) -> bool {
    word == option || (option.starts_with("--") && word.starts_with(&format!("{option}=")))
}

/// Returns true for `-r5`, given the option `-r`.
fn is_short_option_with_value(word: &str, option: &str) -> bool {
    option.len() == 2 && word.len() > 2 && word.starts_with(option)
}
