//! Opens a plan and picks the reader for its format.

use crate::plan::discover::{ReadFile, as_folder, discover, list};
use crate::plan::draft::{Draft, PlanSource, problem};
use crate::plan::format::{PlanFormat, ReadOptions, Reading};
use crate::plan::markdown::Outline;
use crate::plan::model::Plan;
use crate::plan::resolve::resolve;
use crate::plan::tree::{self, Tree, TreeField};
use crate::plan::{backlog, beads, checklist, fields, gsd, ralph, task_master, task_table};
use crate::problem::{Problem, Problems};
use crate::table::SourceFile;
use crate::table::encoding::unmarked;
use crate::workload::paper_file;

/// Keys under which a JSON object may hold its tasks.
const LISTS: &[&str] = &["tasks", "issues", "items", "stories", "todos", "steps", "features", "nodes", "plan", "data"];

impl Plan {
    /// Parses a plan that is one file. The format is detected from the content; `path` is a hint and names it in messages.
    ///
    /// # Errors
    ///
    /// The file is not a plan, has an invalid value or a dependency cycle, or has no task that counts.
    pub fn parse(path: &str, bytes: &[u8], options: ReadOptions) -> Result<Plan, Problems> {
        let file = decode(path, bytes);
        build(path, options, &|draft| read_file(draft, &file, bytes))
    }

    /// Opens a plan file, a folder with one file per task, or a project that has one unfinished plan.
    ///
    /// # Errors
    ///
    /// As for [`Plan::parse`]; or the path can't be read, or holds no plan or several.
    pub fn open(path: &str, read: ReadFile<'_>, options: ReadOptions) -> Result<Plan, Problems> {
        let folder = as_folder(path);
        let names = match bytes_of(path.trim_end_matches('/'), read) {
            Ok(bytes) => return Plan::parse(path, &bytes, options),
            Err(unreadable) => list(&folder, read).ok_or(unreadable)?,
        };
        let candidates = discover(path, read);
        if !candidates.is_empty() {
            return only_plan(path, &candidates, read, options);
        }
        let files = task_files(&folder, &names, read)?;
        build(path, options, &|draft| read_folder(draft, path, &files))
    }
}

/// Tells a plan from a scenario file.
pub(crate) fn is_plan(path: &str, bytes: &[u8]) -> bool {
    let file = decode(path, bytes);
    let header = file.text.trim_start().lines().next().unwrap_or_default();
    match extension(path).as_str() {
        _ if file.text.lines().any(|line| line.starts_with("workload:")) => false,
        "yaml" | "yml" => yaml_tasks(&file).is_some(),
        "md" | "markdown" | "csv" | "tsv" | "xlsx" | "jsonl" | "ndjson" => true,
        own if own == "json" || is_json(&file) => match tree::json(&file.text) {
            Ok(documents) => documents.iter().all(|root| root.get("workload").or(root.get("team")).is_none()),
            Err(_) => own == "json" && !file.text.contains("workload"),
        },
        _ if file.text.contains("workload:") => false,
        _ => {
            let names: Vec<String> = header.split([',', ';', '\t']).map(str::to_owned).collect();
            task_table::has_id(&names) && !header.contains([':', '#'])
                || !Outline::new(&file.text).checkboxes.is_empty()
        }
    }
}

/// Parses a YAML file that holds only a list of tasks. With other keys it is more likely a scenario with a mistake.
fn yaml_tasks(file: &PlanSource) -> Option<Tree> {
    let root = matches!(extension(&file.path).as_str(), "yaml" | "yml").then(|| tree::yaml(&file.text, 1))??;
    let tasks = if root.fields().len() == 1 { root.list_of("tasks") } else { root.items() };
    tasks.iter().any(|task| task.get("id").is_some()).then_some(root)
}

/// Returns true if `workload.file` should go to [`paper_file`], which sizes tasks in tokens: the file is
/// JSON, and has nothing that only a plan reader would use.
pub(crate) fn is_paper_file(path: &str, bytes: &[u8]) -> bool {
    let Ok(documents) = tree::json(&decode(path, bytes).text) else {
        return extension(path) == "json" || !is_plan(path, bytes);
    };
    let [root] = &documents[..] else { return documents.is_empty() };
    let needs_plan_reader = |field: &TreeField| match field.key.as_str() {
        "dependencies" => field.name != field.key,
        "status" => fields::is_finished(field.value.text()),
        key => key == "calls" || key == "time" || fields::looks_like_dependency(field),
    };
    if root.get("tasks").is_none() || task_master::matches(root) {
        return Plan::parse(path, bytes, ReadOptions::new(true, Reading::Default))
            .is_err_and(|problems| problems.list().iter().all(|problem| problem.line == 0));
    }
    // Numeric ids, for example, are valid only in a plan.
    let is_only_a_plan = paper_file::parse(&String::from_utf8_lossy(bytes), 1.0).is_err()
        && Plan::parse(path, bytes, ReadOptions::default()).is_ok();
    !is_only_a_plan
        && !root.list_of("tasks").iter().flat_map(Tree::fields).any(needs_plan_reader)
        && !root.fields().iter().any(fields::looks_like_dependency)
}

fn build(path: &str, options: ReadOptions, fill: &dyn Fn(&mut Draft)) -> Result<Plan, Problems> {
    let mut draft = Draft::new(options);
    fill(&mut draft);
    let applies = match options.reading {
        Reading::Stories => draft.alternative == Some(Reading::Stories),
        Reading::Sections => matches!(draft.alternative, Some(Reading::Stories | Reading::Sections)),
        Reading::Subtasks => draft.format == PlanFormat::TaskMaster,
        _ => true,
    };
    if !applies && draft.errors.is_empty() {
        let (reading, format) = (options.reading.name(), draft.format.name());
        draft.error(path, 0, format!("--reading {reading} does not apply: this {format} plan has no {reading}"), "");
    }
    let is_unordered = draft.rule.is_none() && !draft.states_dependencies();
    let alternative = draft.alternative.or(is_unordered.then_some(Reading::Sequential));
    let mut plan = resolve(path, draft)?;
    if let Some(reading) = alternative.filter(|_| options.reading == Reading::Default) {
        let other = build(path, ReadOptions { reading, ..options }, fill).ok();
        plan.alternative = other.filter(|other| other.tasks != plan.tasks).map(Box::new);
    }
    Ok(plan)
}

fn only_plan(project: &str, paths: &[String], read: ReadFile<'_>, options: ReadOptions) -> Result<Plan, Problems> {
    let (mut plans, mut skipped) = (Vec::new(), Problems::default());
    // Spec Kit keeps its design, with a checklist of its own, in a plan.md beside tasks.md.
    let is_design =
        |path: &&String| path.strip_suffix("plan.md").is_some_and(|at| paths.contains(&format!("{at}tasks.md")));
    for path in paths.iter().filter(|path| !is_design(path)) {
        match Plan::open(path, read, options) {
            Ok(plan) => plans.push(plan),
            Err(problems) => skipped.append(problems),
        }
    }
    if plans.len() > 1 {
        let mut choices =
            Problems::one(problem(project, 0, format!("{} plans found; name one of them", plans.len()), ""));
        for plan in &plans {
            choices.push(problem(plan.path(), 0, plan.headcount(), ""));
        }
        return Err(choices);
    }
    let Some(mut plan) = plans.pop() else { return Err(skipped) };
    // A finished plan is expected, but a broken one may be the one that the user meant.
    plan.warnings.extend(skipped.list().iter().filter(|problem| problem.line > 0).cloned());
    Ok(plan)
}

/// Reads the Markdown and JSON files of a folder, and of the subfolders that GSD and Backlog.md use.
fn task_files(folder: &str, names: &[String], read: ReadFile<'_>) -> Result<Vec<PlanSource>, Problems> {
    let mut files = Vec::new();
    for name in names.iter().filter(|name| !name.starts_with('.')) {
        let path = format!("{folder}{name}");
        let is_phase = folder.ends_with("phases/") && name.ends_with('/');
        if is_phase || matches!(name.as_str(), "phases/" | "tasks/" | "completed/") {
            files.extend(task_files(&path, &list(&path, read).unwrap_or_default(), read)?);
        } else if matches!(extension(name).as_str(), "md" | "json") {
            files.push(decode(&path, &bytes_of(&path, read)?));
        }
    }
    Ok(files)
}

fn read_folder(draft: &mut Draft, path: &str, files: &[PlanSource]) {
    let is_numbered =
        |file: &&PlanSource| file.name().strip_suffix(".json").is_some_and(|stem| stem.parse::<u64>().is_ok());
    if files.iter().any(gsd::matches) {
        gsd::read(draft, files);
    } else if files.iter().any(backlog::matches) {
        backlog::read(draft, files);
    } else if files.iter().any(|file| is_numbered(&file)) {
        draft.format = PlanFormat::ClaudeCode;
        files.iter().filter(is_numbered).for_each(|file| read_json(draft, file));
    } else {
        draft.error(
            path,
            0,
            "no plan found in this folder".to_owned(),
            &format!("the path of {}", task_table::EXPECTED),
        );
    }
}

fn read_file(draft: &mut Draft, file: &PlanSource, bytes: &[u8]) {
    let extension = extension(&file.path);
    let bytes = if bytes.starts_with(b"```") { file.text.as_bytes() } else { bytes };
    let read_sheet =
        |draft| task_table::read_sheet(draft, &SourceFile { path: file.path.clone(), bytes: bytes.to_vec() });
    let is_markdown = matches!(extension.as_str(), "md" | "markdown");
    if file.text.trim().is_empty() {
        draft.error(&file.path, 0, "the file is empty".to_owned(), "");
    } else if matches!(extension.as_str(), "csv" | "tsv" | "xlsx") {
        read_sheet(draft);
    } else if let Some(root) = yaml_tasks(file) {
        read_documents(draft, &file.path, &[root]);
    } else if extension.contains("json") || is_json(file) && (!is_markdown || tree::json(&file.text).is_ok()) {
        read_json(draft, file);
    } else if gsd::matches(file) {
        draft.warn(&file.path, 0, "this is one task of a GSD phase; pass its folder for the whole phase".to_owned());
        gsd::read(draft, std::slice::from_ref(file));
    } else {
        let outline = Outline::new(&file.text);
        if is_markdown || !outline.checkboxes.is_empty() || !outline.tables.is_empty() {
            checklist::read(draft, file, &outline);
        } else {
            read_sheet(draft);
        }
    }
}

fn read_json(draft: &mut Draft, file: &PlanSource) {
    match tree::json(&file.text) {
        Ok(documents) => read_documents(draft, &file.path, &documents),
        Err((line, message)) => draft.error(&file.path, line, message, ""),
    }
}

fn read_documents(draft: &mut Draft, path: &str, documents: &[Tree]) {
    let records = match documents {
        [Tree::List(records)] => records,
        [root] if task_master::matches(root) => return task_master::read(draft, path, root),
        [root] => {
            let list = LISTS.iter().map(|key| root.list_of(key)).find(|list| !list.is_empty());
            if list.is_some() || ralph::matches(root) {
                root.fields().iter().for_each(|field| fields::warn_if_dependency(draft, path, field));
            }
            match list {
                _ if ralph::matches(root) => return ralph::read(draft, path, root),
                Some(list) => list,
                None if root.get("id").is_some() => documents,
                None => return draft.error(path, 0, "no list of tasks found".to_owned(), task_table::EXPECTED),
            }
        }
        records => records,
    };
    if beads::matches(records) { beads::read(draft, path, records) } else { task_table::read(draft, path, records) }
}

fn bytes_of(path: &str, read: ReadFile<'_>) -> Result<Vec<u8>, Problems> {
    let missing = |why| Problem { code: "missing-file", ..problem(path, 0, format!("can't be read: {why}"), "") };
    read(path).map_err(|why| Problems::one(missing(why)))
}

fn decode(path: &str, bytes: &[u8]) -> PlanSource {
    let text = String::from_utf8_lossy(&unmarked(bytes)).replace("\r\n", "\n").replace('\r', "\n");
    PlanSource { path: path.to_owned(), text: unfenced(&text).unwrap_or(&text).to_owned() }
}

/// Removes a code fence around the whole file, which models sometimes write. Line numbers stay.
fn unfenced(text: &str) -> Option<&str> {
    let inner = text.strip_prefix("```")?.trim_end().strip_suffix("```")?.trim_matches('`');
    let (language, content) = inner.split_at(inner.find('\n')?);
    (matches!(language, "markdown" | "md") || !content.contains("\n```")).then_some(content)
}

fn extension(path: &str) -> String {
    path.rsplit_once('.').map(|(_, extension)| extension.to_ascii_lowercase()).unwrap_or_default()
}

fn is_json(file: &PlanSource) -> bool {
    file.text.trim_start().starts_with(['{', '['])
}
