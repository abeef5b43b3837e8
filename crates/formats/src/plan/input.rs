//! A file or folder, decoded and parsed once for whichever reader recognises it.

use crate::plan::draft::{PlanSource, problem};
use crate::plan::limits::{self, MAX_LINES, MAX_RECORDS, MAX_VALUES};
use crate::plan::listing::{ReadFile, list};
use crate::plan::markdown::Outline;
use crate::plan::tree::{self, JsonError, Tree};
use crate::problem::{Problem, Problems};
use crate::table::encoding::unmarked;
use crate::table::{self, ImportContext, SourceFile, extension, inner_extension};

/// Keys under which a JSON object may hold its tasks.
const TASK_LIST_KEYS: &[&str] =
    &["tasks", "issues", "items", "stories", "todos", "steps", "features", "nodes", "plan", "data"];
/// Subfolders in which GSD and Backlog.md keep task files.
const TASK_FOLDERS: &[&str] = &["phases/", "plans/", "tasks/", "completed/"];
/// The start of an ANSI escape sequence.
const COLOUR_START: &str = "\x1b[";
const NO_BREAK_SPACES: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];

pub(super) enum PlanContent {
    Markdown(PlanSource),
    /// JSON or YAML. JSON Lines are several documents.
    Documents(Vec<Tree>),
    /// The header and the rows of a CSV file or spreadsheet.
    Sheet(Vec<String>, Vec<Tree>),
    /// The Markdown and JSON files of a folder.
    Folder(Vec<PlanSource>),
}

pub(super) struct PlanInput<'a> {
    pub(super) path: &'a str,
    pub(super) content: PlanContent,
    pub(super) warnings: Vec<Problem>,
    /// Reads a file by its path from the plan's folder.
    read_relative: ReadFile<'a>,
}

impl<'a> PlanInput<'a> {
    pub(super) fn of_file(path: &'a str, bytes: &[u8], read_relative: ReadFile<'a>) -> Result<PlanInput<'a>, Problems> {
        limits::check_bytes(path, bytes.len())?;
        table::check_encoding(path, bytes)?;
        let mut warnings = Vec::new();
        let content = parse(decode(path, bytes), bytes, &mut warnings)?;
        let input = PlanInput { path, content, warnings, read_relative };
        limits::check(path, input.records().len(), MAX_RECORDS, "rows")?;
        Ok(input)
    }

    /// Reads the task files in `folder`. `path` names the plan in messages. `read` takes full paths, and
    /// `read_relative` takes paths from the plan's folder.
    pub(super) fn of_folder(
        path: &'a str,
        folder: &str,
        read: ReadFile<'_>,
        read_relative: ReadFile<'a>,
    ) -> Result<PlanInput<'a>, Problems> {
        let mut files = Vec::new();
        let mut size = 0;
        for name in task_files(folder, read) {
            let bytes = bytes_of(&name, read)?;
            size += bytes.len();
            limits::check_bytes(path, size)?;
            table::check_encoding(&name, &bytes)?;
            files.push(decode(&name, &bytes));
        }
        Ok(PlanInput { path, content: PlanContent::Folder(files), warnings: Vec::new(), read_relative })
    }

    pub(super) fn markdown(&self) -> Option<&PlanSource> {
        if let PlanContent::Markdown(file) = &self.content { Some(file) } else { None }
    }

    /// Returns the files of a folder. The slice is empty if the input is a single file.
    pub(super) fn files(&self) -> &[PlanSource] {
        if let PlanContent::Folder(files) = &self.content { files } else { &[] }
    }

    /// Returns the document of a JSON or YAML file that has only one.
    pub(super) fn root(&self) -> Option<&Tree> {
        match &self.content {
            PlanContent::Documents(documents) if documents.len() == 1 => documents.first(),
            _ => None,
        }
    }

    /// Returns the rows of a table, or the items of a list of tasks.
    pub(super) fn records(&self) -> &[Tree] {
        match &self.content {
            PlanContent::Sheet(_, rows) => rows,
            PlanContent::Documents(documents) => records_of(documents),
            PlanContent::Markdown(_) | PlanContent::Folder(_) => &[],
        }
    }

    /// Returns true if the first record has all these keys.
    pub(super) fn has_keys(&self, keys: &[&str]) -> bool {
        self.records().first().is_some_and(|record| keys.iter().all(|key| record.get(key).is_some()))
    }

    /// Returns true if the path ends with these folder and file names.
    pub(super) fn is_at(&self, end: &str) -> bool {
        format!("/{}", self.path.replace('\\', "/").trim_end_matches('/')).ends_with(&format!("/{end}"))
    }

    /// Reads a JSON or YAML file of the plan's tool, by its path from the plan's folder.
    pub(super) fn settings(&self, path: &str) -> Option<Tree> {
        let bytes = (self.read_relative)(path).ok()?;
        let text = decode(path, &bytes).text;
        if extension(path) == "json" {
            let mut documents = tree::json(&text).ok()?;
            documents.pop()
        } else {
            Some(tree::lenient_yaml(&text))
        }
    }
}

/// Finds the task records in parsed documents: a top-level list, a list under one of `TASK_LIST_KEYS`, or the documents
/// themselves.
pub(super) fn records_of(documents: &[Tree]) -> &[Tree] {
    match documents {
        [Tree::List(records)] => records,
        [root] => {
            let list = TASK_LIST_KEYS.iter().map(|key| root.list_of(key)).find(|list| !list.is_empty());
            // An object with an id and no list of tasks is a single task.
            list.unwrap_or(if root.get("id").is_some() { documents } else { &[] })
        }
        records => records,
    }
}

/// Decides from the extension and the text what kind of file this is, and parses it.
fn parse(file: PlanSource, bytes: &[u8], warnings: &mut Vec<Problem>) -> Result<PlanContent, Problems> {
    let extension = inner_extension(&file.path);
    // `decode` removes a code fence around the file, so a table must then be read from the decoded text.
    let bytes = if bytes.starts_with(b"```") { file.text.as_bytes() } else { bytes };
    let is_markdown = matches!(extension.as_str(), "md" | "markdown");
    if file.text.trim().is_empty() {
        return Err(empty_file_error(&file.path, &extension));
    }

    if matches!(extension.as_str(), "csv" | "tsv" | "xlsx") {
        return parse_sheet(&file.path, bytes, warnings);
    }
    if let Some(root) = yaml_plan(&file) {
        return Ok(PlanContent::Documents(vec![root]));
    }
    // Markdown can start like JSON, as with a link, so a Markdown file must also parse to count as JSON.
    let has_json_text = is_json(&file) && (!is_markdown || tree::json(&file.text).is_ok());
    if extension.contains("json") || has_json_text {
        return json(&file).map(join_pages).map(PlanContent::Documents);
    }

    limits::check(&file.path, file.text.lines().count(), MAX_LINES, "lines")?;
    if is_markdown || looks_like_markdown(&file) {
        Ok(PlanContent::Markdown(file))
    } else {
        parse_sheet(&file.path, bytes, warnings)
    }
}

fn empty_file_error(path: &str, extension: &str) -> Problems {
    let (advice, expected) = if path.contains(".beads") {
        ("", "the output of `bd export`")
    } else {
        (crate::table::empty_file::advice(extension), "")
    };
    Problems::one(problem(path, 0, format!("the file is empty{advice}"), expected))
}

/// Joins the lists that `gh api --paginate` writes one after another, or with `--slurp` as a list of lists.
fn join_pages(documents: Vec<Tree>) -> Vec<Tree> {
    let pages = match &documents[..] {
        [root] => root.items(),
        pages => pages,
    };
    let are_lists = !pages.is_empty() && pages.iter().all(|page| matches!(page, Tree::List(_)));
    if are_lists { vec![Tree::List(pages.iter().flat_map(Tree::items).cloned().collect())] } else { documents }
}

/// Recognises a Markdown plan that has no file extension, as on stdin.
fn looks_like_markdown(file: &PlanSource) -> bool {
    let outline = Outline::new(&file.text);
    let has_front_matter = tree::front_matter(&file.text).is_some();
    !outline.checkboxes.is_empty() || !outline.tables.is_empty() || has_front_matter || is_outlined_prose(file)
}

/// Returns true for text with headings or numbered steps that is not YAML with comments.
pub(super) fn is_outlined_prose(file: &PlanSource) -> bool {
    let has_outline = file.text.lines().any(|line| ["## ", "### ", "1. "].iter().any(|start| line.starts_with(start)));
    let first_text = file.text.lines().find(|line| !line.trim().is_empty() && !line.starts_with(['#', '-']));
    has_outline && !first_text.is_some_and(starts_with_yaml_key)
}

fn starts_with_yaml_key(line: &str) -> bool {
    let key = line.split_once(':').map_or("", |(key, _)| key);
    !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_')
}

fn parse_sheet(path: &str, bytes: &[u8], warnings: &mut Vec<Problem>) -> Result<PlanContent, Problems> {
    let mut context = ImportContext::default();
    let table = table::text_rows(&SourceFile { path: path.to_owned(), bytes: bytes.to_vec() }, &mut context);
    context.problems.set_code("plan-file");
    // `or` fails if any problem was recorded.
    let (header, rows) = context.problems.or(table.unwrap_or_default())?;
    limits::check(path, rows.len(), MAX_RECORDS, "rows")?;

    warnings.extend(context.notes.into_iter().map(|note| problem(path, 0, note, "")));
    let rows = rows.into_iter().map(|(line, cells)| Tree::row(&header, line, cells)).collect();
    Ok(PlanContent::Sheet(header, rows))
}

pub(super) fn json(file: &PlanSource) -> Result<Vec<Tree>, Problems> {
    tree::json(&file.text).map_err(|error| match error {
        JsonError::Syntax(line, message) => Problems::one(problem(&file.path, line, message, "")),
        JsonError::TooLarge => limits::too_large(&file.path, &format!("{MAX_VALUES} values")),
    })
}

/// Parses a YAML file that holds only a list of tasks, or BMAD's stories. With other keys it is more likely a scenario
/// with a mistake.
pub(super) fn yaml_plan(file: &PlanSource) -> Option<Tree> {
    let extension = inner_extension(&file.path);
    let is_markdown = matches!(extension.as_str(), "md" | "markdown");
    if !is_markdown && file.text.lines().any(|line| line.starts_with("development_status:")) {
        return Some(tree::lenient_yaml(&file.text));
    }
    if !matches!(extension.as_str(), "yaml" | "yml") {
        return None;
    }

    let root = tree::yaml(&file.text, 1)?;
    let tasks = if root.fields().len() == 1 { root.list_of("tasks") } else { root.items() };
    tasks.iter().any(|task| task.get("id").is_some()).then_some(root)
}

/// Returns the paths of the Markdown and JSON files in `folder`, in its `TASK_FOLDERS`, and in the folder of each
/// phase.
fn task_files(folder: &str, read: ReadFile<'_>) -> Vec<String> {
    let mut paths = Vec::new();
    for name in list(folder, read).unwrap_or_default().iter().filter(|name| !name.starts_with('.')) {
        let path = format!("{folder}{name}");
        let is_phase = folder.ends_with("phases/") && name.ends_with('/');
        if is_phase || TASK_FOLDERS.contains(&name.as_str()) {
            paths.extend(task_files(&path, read));
        } else if matches!(extension(name).as_str(), "md" | "json") {
            paths.push(path);
        }
    }
    paths
}

pub(super) fn bytes_of(path: &str, read: ReadFile<'_>) -> Result<Vec<u8>, Problems> {
    read(path)
        .map_err(|why| Problems::one(Problem::new("missing-file", path, 0, "", format!("can't be read: {why}"), "")))
}

/// Decodes a file as text. Normalises line endings and no-break spaces, and removes terminal colours and a code fence
/// around the whole file.
pub(super) fn decode(path: &str, bytes: &[u8]) -> PlanSource {
    let mut text = String::from_utf8_lossy(&unmarked(bytes)).into_owned();
    if text.contains('\r') {
        text = text.replace("\r\n", "\n").replace('\r', "\n");
    }
    // Text that is pasted from a web page or a word processor has no-break spaces.
    if NO_BREAK_SPACES.iter().any(|&space| text.contains(space)) {
        text = text.replace(NO_BREAK_SPACES, " ");
    }
    if text.contains('\x1b') {
        text = without_colours(&text);
    }

    PlanSource { path: path.to_owned(), text: without_fence(&text).map(str::to_owned).unwrap_or(text) }
}

/// Removes the colour codes of text that was captured from a terminal.
fn without_colours(text: &str) -> String {
    let mut parts = text.split(COLOUR_START);
    let first = parts.next().unwrap_or_default();
    let rest = parts.map(|part| {
        let after_parameters = part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';');
        after_parameters.strip_prefix('m').unwrap_or(part)
    });
    std::iter::once(first).chain(rest).collect()
}

/// Removes a code fence around the whole file, which models sometimes write. Line numbers do not change.
fn without_fence(text: &str) -> Option<&str> {
    let inner = text.strip_prefix("```")?.trim_end().strip_suffix("```")?.trim_matches('`');
    let (language, content) = inner.split_at(inner.find('\n')?);
    // With further fences inside, the first and last fence may belong to different code blocks.
    let is_one_block = matches!(language, "markdown" | "md") || !content.contains("\n```");
    is_one_block.then_some(content)
}

pub(super) fn is_json(file: &PlanSource) -> bool {
    file.text.trim_start().starts_with(['{', '['])
}
