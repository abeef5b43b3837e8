//! Opens a plan and hands it to the reader of its format.

use crate::plan::draft::{Draft, ParallelHint, PlanSource, problem};
use crate::plan::format::{PlanFormat, ReadOptions, Reading};
use crate::plan::input::{self, PlanContent, PlanInput, bytes_of, decode, is_json};
use crate::plan::limits::{MAX_LINES, MAX_PLAN_BYTES};
use crate::plan::listing::{ReadFile, as_folder, list};
use crate::plan::markdown::Outline;
use crate::plan::model::Plan;
use crate::plan::paper_file;
use crate::plan::registry::FormatRow;
use crate::plan::resolve::resolve;
use crate::plan::tree::{self, JsonError, Tree, TreeField};
use crate::plan::{cursor, discover, fields, logs, question, task_master, task_table};
use crate::problem::{Problems, plural};
use crate::table::{extension, inner_extension};

/// The maximum number of columns in the first line that are searched for an id.
const MAX_HEADER_COLUMNS: usize = 10_000;

impl Plan {
    /// Parses a plan that is one file. The format is detected from the content; `path` is a hint and names it in
    /// messages.
    ///
    /// # Errors
    ///
    /// The file is not a plan, is too large, has an invalid value or a dependency cycle, or has no task that counts.
    pub fn parse(path: &str, bytes: &[u8], options: ReadOptions) -> Result<Plan, Problems> {
        let no_other_files = |_: &str| Err(String::new());
        Plan::parse_beside(path, bytes, &no_other_files, options)
    }

    /// Parses a file whose tool may keep settings in nearby files. `beside` reads such a file, given its path relative
    /// to the folder of the plan.
    #[doc(hidden)]
    pub fn parse_beside(
        path: &str,
        bytes: &[u8],
        beside: ReadFile<'_>,
        options: ReadOptions,
    ) -> Result<Plan, Problems> {
        read_input(&PlanInput::of_file(path, bytes, beside)?, options)
    }

    /// Opens a plan file, a folder with one file per task, or a project that has one unfinished plan.
    ///
    /// # Errors
    ///
    /// As for [`Plan::parse`]; or the path can't be read, or holds no plan or several.
    pub fn open(path: &str, read: ReadFile<'_>, options: ReadOptions) -> Result<Plan, Problems> {
        match bytes_of(path.trim_end_matches('/'), read) {
            Ok(bytes) => {
                let folder = path.trim_end_matches(|c| c != '/' && c != '\\');
                Plan::parse_beside(path, &bytes, &|name| read(&format!("{folder}{name}")), options)
            }
            Err(unreadable) if list(&as_folder(path), read).is_none() => Err(unreadable),
            Err(_) => open_folder(path, read, options),
        }
    }
}

/// Returns true if a file should be read as a plan, and false if it is a scenario file.
pub fn is_plan(path: &str, bytes: &[u8]) -> bool {
    if bytes.len() > MAX_PLAN_BYTES {
        // The plan reader then reports that the file is too large.
        return true;
    }

    let file = decode(path, bytes);
    if file.text.lines().any(|line| line.starts_with("workload:")) {
        return false;
    }

    match inner_extension(path).as_str() {
        "yaml" | "yml" => input::yaml_plan(&file).is_some(),
        "md" | "markdown" | "csv" | "tsv" | "xlsx" | "jsonl" | "ndjson" => true,
        suffix if suffix == "json" || is_json(&file) => is_json_plan(&file, suffix == "json"),
        _ => !file.text.contains("workload:") && has_plan_content(&file),
    }
}

/// Tells a plan in JSON from a scenario, which has the key `workload` or `team`.
fn is_json_plan(file: &PlanSource, has_json_extension: bool) -> bool {
    match tree::json(&file.text) {
        Ok(documents) => documents.iter().all(|root| root.get("workload").is_none() && root.get("team").is_none()),
        Err(error) => (has_json_extension || error == JsonError::TooLarge) && !file.text.contains("workload"),
    }
}

/// Recognises a plan by its text alone, for a file whose extension says nothing.
fn has_plan_content(file: &PlanSource) -> bool {
    let header = file.text.trim_start().lines().next().unwrap_or_default();
    let columns: Vec<String> = header.split([',', ';', '\t']).take(MAX_HEADER_COLUMNS).map(str::to_owned).collect();
    let is_table = task_table::has_id(&columns) && !header.contains([':', '#']);

    is_table
        || file.text.lines().count() > MAX_LINES
        || cursor::has_todos(file)
        || input::is_outlined_prose(file)
        || input::yaml_plan(file).is_some()
        || !Outline::new(&file.text).checkboxes.is_empty()
}

/// Returns true if `workload.file` should go to [`paper_file`], which sizes tasks in tokens: the file is
/// JSON, and has nothing that only a plan reader would use.
pub fn is_paper_file(path: &str, bytes: &[u8]) -> bool {
    let text = decode(path, bytes).text;
    let documents = match tree::json(&text) {
        Ok(documents) => documents,
        // The paper's files may be larger than plans.
        Err(JsonError::TooLarge) => return extension(path) == "json" && text.contains("\"tasks\""),
        Err(JsonError::Syntax(..)) => return extension(path) == "json" || !is_plan(path, bytes),
    };
    let [root] = &documents[..] else { return documents.is_empty() };

    if root.get("tasks").is_none() || task_master::is_root(root) {
        return is_rejected_as_a_whole(path, bytes);
    }

    // Numeric ids, for example, are valid only in a plan.
    let is_valid_only_as_plan = paper_file::parse(&String::from_utf8_lossy(bytes), 1.0).is_err()
        && Plan::parse(path, bytes, ReadOptions::default()).is_ok();
    !is_valid_only_as_plan && !has_plan_fields(root)
}

/// Returns true if the plan reader rejects a file without pointing to a line, and not because of the file's size.
fn is_rejected_as_a_whole(path: &str, bytes: &[u8]) -> bool {
    let counts_finished_tasks = true;
    let options = ReadOptions::new(counts_finished_tasks, Reading::Default);
    let Err(problems) = Plan::parse(path, bytes, options) else { return false };
    // A problem with the whole file has line 0.
    problems.list().iter().all(|problem| problem.line == 0 && problem.code != "too-large")
}

/// Returns true if a JSON document or one of its tasks has a field that only the plan reader uses.
fn has_plan_fields(root: &Tree) -> bool {
    let mut task_fields = root.list_of("tasks").iter().flat_map(Tree::fields);
    task_fields.any(needs_plan_reader) || root.fields().iter().any(fields::looks_like_dependency)
}

/// Returns true for a field of a task that `paper_file` would ignore, but that matters to a plan.
fn needs_plan_reader(field: &TreeField) -> bool {
    match field.key.as_str() {
        // The paper's reader knows only the exact spelling `dependencies`.
        "dependencies" => field.name != field.key,
        "status" => fields::is_finished(field.value.text()),
        key => key == "calls" || key == "time" || fields::looks_like_dependency(field),
    }
}

fn read_input(input: &PlanInput<'_>, options: ReadOptions) -> Result<Plan, Problems> {
    let format_row = FormatRow::of(input, options);
    // A log may look like a table with ids, so logs are refused unless a more specific format matches.
    if format_row.is_none_or(FormatRow::is_any_table) {
        logs::refuse(input)?;
    }
    if let Some(file) = input.markdown().filter(|_| options.tasks_at.is_none()) {
        logs::refuse_markdown(file)?;
    }

    let Some(format_row) = format_row else {
        let (line, message) = match &input.content {
            PlanContent::Folder(_) => (0, "no plan found in this folder".to_owned()),
            PlanContent::Sheet(..) => (1, "not a plan: no tasks and no id column".to_owned()),
            PlanContent::Documents(documents) => (0, task_table::found(documents)),
            PlanContent::Markdown(_) => (0, "no list of tasks found".to_owned()),
        };
        return Err(Problems::one(problem(input.path, line, message, task_table::EXPECTED)));
    };
    build(input.path, options, &|draft| format_row.fill(draft, input))
}

/// Builds a plan from the draft that `fill` writes. `fill` is called again for each list of a Markdown plan that
/// could be the tasks, and for the alternative reading (the other plausible order of the tasks).
fn build(path: &str, options: ReadOptions, fill: &dyn Fn(&mut Draft)) -> Result<Plan, Problems> {
    let mut draft = Draft::new(options);
    fill(&mut draft);
    check_options(&mut draft, path, options);

    // A plan without any order may also be meant to run one task at a time.
    let is_unordered = draft.rule.is_none() && !draft.states_dependencies();
    let mut alternatives = std::mem::take(&mut draft.alternatives);
    if is_unordered && alternatives.is_empty() {
        alternatives.push(Reading::Sequential);
    }
    let hint = draft.parallel_hint.take();
    let candidates = std::mem::take(&mut draft.candidates);
    let plan = resolve(path, draft);
    let read_at =
        |lines: &[u32]| build(path, options.with_task_lines(lines).ok()?.with_reading(Reading::Independent), fill).ok();
    if let Some(question) = question::ask(path, plan.as_ref().ok(), &candidates, &read_at) {
        return Err(question);
    }
    let mut plan = plan?;

    if options.reading == Reading::Default {
        let mut others =
            alternatives.into_iter().filter_map(|reading| build(path, options.with_reading(reading), fill).ok());
        plan.alternative = others.find(|other| other.tasks != plan.tasks).map(Box::new);
    }
    if let Some(hint) = hint {
        report_parallel_hint(&mut plan, hint);
    }
    Ok(plan)
}

/// Quotes the words that suggest parallel work, if the plan has a reading under which tasks overlap.
fn report_parallel_hint(plan: &mut Plan, hint: ParallelHint) {
    let Some(reading) = plan.alternative().map(Plan::reading) else { return };
    let message = format!(
        "\"{}\" suggests parallel work, but file order is assumed; state the dependencies, or try --reading {} ({})",
        hint.words,
        reading.name(),
        reading.rule()
    );
    plan.warnings.push(problem(&plan.path, hint.line, message, ""));
    plan.parallel_hint = Some(hint);
}

/// Reports the options that do not apply to this plan.
fn check_options(draft: &mut Draft, path: &str, options: ReadOptions) {
    // Only the Markdown reader sets `selection`.
    if options.tasks_at.is_some() && draft.selection.is_none() && draft.errors.is_empty() {
        draft.error(path, 0, "--tasks-at applies only to Markdown plans".to_owned(), "");
    }

    let applies = match options.reading {
        Reading::Stories => draft.alternatives.contains(&Reading::Stories),
        Reading::Tracks => draft.has_tracks,
        Reading::Sections => draft.has_sections,
        Reading::Lanes => draft.rule.is_some(),
        Reading::Subtasks => draft.format == PlanFormat::TaskMaster,
        _ => true,
    };
    if !applies && draft.errors.is_empty() {
        let reading = options.reading.name();
        let format = draft.format.name();
        let lacks = if options.reading == Reading::Lanes { "tasks that run in file order" } else { reading };
        draft.error(path, 0, format!("--reading {reading} does not apply: this {format} plan has no {lacks}"), "");
    }

    if options.tag.is_some() && draft.format != PlanFormat::TaskMaster {
        draft.error(path, 0, "--tag applies only to Task Master plans".to_owned(), "");
    }
}

/// Opens the plan of a folder. The usual places of a project's plan are tried first, then the folder itself as one
/// plan, and last the folders that collect plan files.
fn open_folder(path: &str, read: ReadFile<'_>, options: ReadOptions) -> Result<Plan, Problems> {
    let usual_paths = discover::in_usual_places(path, read);
    let collection_paths = discover::in_collections(path, read);
    if usual_paths.is_empty() {
        let folder = as_folder(path);
        let beside = |name: &str| read(&format!("{folder}{name}"));
        let input = PlanInput::of_folder(path, &folder, read, &beside)?;
        let is_folder_the_plan = collection_paths.is_empty() || FormatRow::of(&input, options).is_some();
        if is_folder_the_plan {
            return read_input(&input, options);
        }
    }

    let mut skipped = Problems::default();
    let mut plans = open_all(&usual_paths, read, options, &mut skipped);
    if plans.is_empty() {
        plans = open_all(&collection_paths, read, options, &mut skipped);
    } else if let Some(last) = collection_paths.last() {
        let message = format!("not read: {} in plan folders, such as {last}", plural(collection_paths.len(), "file"));
        plans[0].warnings.push(problem(path, 0, message, ""));
    }
    only_plan(path, plans, skipped)
}

/// Opens the plans at these paths, and adds the problems of those that fail to `skipped`.
fn open_all(paths: &[String], read: ReadFile<'_>, options: ReadOptions, skipped: &mut Problems) -> Vec<Plan> {
    let mut plans = Vec::new();
    for path in paths {
        match Plan::open(path, read, options) {
            Ok(plan) => plans.push(plan),
            Err(problems) => skipped.append(problems),
        }
    }
    plans
}

/// Returns the only plan of a project, or an error if there are several or none.
fn only_plan(project: &str, mut plans: Vec<Plan>, skipped: Problems) -> Result<Plan, Problems> {
    if plans.len() > 1 {
        let mut choices =
            Problems::one(problem(project, 0, format!("{} plans found; name one of them", plans.len()), ""));
        for plan in &plans {
            choices.push(problem(plan.path(), 0, plan.headcount(), ""));
        }
        return Err(choices);
    }

    let Some(mut plan) = plans.pop() else { return Err(skipped) };
    // A finished plan gives a general `plan-file` problem without a line, which is expected and dropped. Other problems
    // are kept, because a broken plan may be the one that the user meant.
    let broken = skipped.list().iter().filter(|problem| problem.line > 0 || problem.code != "plan-file");
    plan.warnings.extend(broken.cloned());
    Ok(plan)
}
