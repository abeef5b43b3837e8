//! The vocabulary of plans. Numbering finds the candidates for tasks; these words tell them apart.
//!
//! A list holds phrases between `|`. An ASCII phrase matches whole words, and any other phrase matches anywhere.

use crate::plan::markdown::label::Label;

/// Sections that are not work, wherever the phrase occurs in the title.
const NOT_WORK: &str = "criteria|acceptance|definition of done|done when|success metrics|risk|risks|open questions|\
    out of scope|non goals|not doing|won t do|wont do|will not do|won t fix|wontfix|not planned|\
    references|appendix|table of contents|alternatives|quality gate|quality gates|\
    readiness|self review|rollback|decision log|testing strategy|test strategy|test plan|testing plan|\
    testing checklist|test checklist|verification checklist|validation checklist|review checklist|qa checklist|\
    manual testing|manual verification|manual tests|manual qa|test scenarios|test cases|constitution check|rationale|\
    dev agent record|developer review|completion gate|exit gate|release gate|how to track|\
    akzeptanzkriterien|abnahmekriterien|risiken|anhang|criterios|critérios|critères|riesgos|risques|критерии|риски|\
    验收|驗收|风险|風險|成功标准|完成标准|成功指标|附录|受け入れ|完了条件|完了基準|成功基準|成功指標|リスク|완료 기준|성공 기준|성공 지표|위험|부록|목차";
/// Sections that are not work if the title has nothing but these words and `FILLERS`.
const NOT_WORK_ALONE: &str = "verification|verify|validation|review|prerequisites|preconditions|requirements|dependencies|\
    blockers|assumptions|constraints|goals|goal|objectives|questions|decisions|notes|metrics|outcomes|examples|usage|\
    faq|problem|problems|findings|considerations|principles|invariants|checkpoint|future|scenarios|flows|\
    evidence|checks|qa|dod|verifikation|verificación|\
    verificação|vérification|проверка|验证|検証|검증";
/// Sections that introduce a plan. They are not work, but sections of work may be nested in them.
const PREAMBLE: &str = "overview|context|background|summary|introduction|motivation|architecture|scope";
/// Words that do not change the meaning of a title, such as "final" in "Final review".
const FILLERS: &str = "and|checklist|plan|steps|manual|automated|final|key|design|technical|functional|non|expected|end|to|\
    post|implementation|testing|status|commands|current|statement|executive|project|work|enhancements|improvements|phase|\
    task|results|e2e|external|capture|required";
/// Words before a number that mark a section as not work.
const NOT_WORK_PREFIX: &str =
    "option|approach|alternative|decision|risk|scenario|test|case|example|question|tc|adr|appendix|方案";
/// Words before a number that enumerate something other than tasks, although there may be tasks below.
const NOT_TASK_PREFIX: &str = "q|r|d|fr|nfr|req|requirement|ac|sc|v|version|principle|pattern|property|finding|goal|flow|\
    journey|figure|table|rule|method|problem|cause";
/// Words that mark the title of a section of work.
const WORK: &str = "task|tasks|todo|todos|to do|steps|implementation|plan|phases|stages|milestones|changes|work|roadmap|units|\
    stories|progress|approach|solution|actions|action items|fixes|backlog|breakdown|build order|execution order|\
    aufgaben|schritte|umsetzung|änderungen|tareas|pasos|tarefas|etapas|implementación|implementação|tâches|étapes|\
    план|задачи|шаги|этапы|реализац|изменения|任务|步骤|计划|实施|实现|タスク|手順|実装|計画|작업|단계|구현|계획";
/// Titles that announce the list of tasks itself.
const TASK_LIST: &str = "implementation steps|implementation phases|implementation order|implementation tasks|build order|\
    task list|task breakdown|work items";
/// Sections that tend to list the work again.
const RECAP: &str = "next steps|roadmap|timeline|schedule|summary|tracking|quick wins|로드맵|路线图|ロードマップ";
/// Words before a number that name one task, so that the items below are its steps.
const TASK_PREFIX: &str =
    "task|todo|t|story|us|unit|u|ticket|aufgabe|tarea|tarefa|tâche|задача|任务|任務|タスク|작업|태스크";
/// Words before a number that name a part of the work, which may be one task or several.
const STAGE_PREFIX: &str = "phase|step|stage|milestone|sprint|wave|epic|group|slice|pr|commit|change|fix";
/// Words before a number that name more work than one task.
const PHASE_PREFIX: &str = "phase|stage|milestone|m|sprint|wave|epic|week|day|track|part|workstream|iteration|batch|fase|\
    etapa|semana|этап|фаза|阶段|階段|フェーズ|단계";
/// Titles that call the list below them tasks.
const TASKS: &str = "tasks|todo|todos|to do|action items|work items|subtasks|aufgaben|tareas|tarefas|tâches|задачи|任务|任務|\
    タスク|작업";
/// Titles of lists that describe a phase.
const DETAILS: &str = "file|files|why|result|results|output|outputs|outcome|test|tests|commands|exit|done|status";
/// Verbs that start the title of a task.
const VERBS: &str = "add|adjust|apply|audit|build|bump|change|check|clean|commit|configure|connect|convert|create|define|\
    delete|deploy|disable|document|drop|enable|enhance|ensure|expose|extend|extract|finish|fix|generate|handle|\
    implement|improve|initialize|install|integrate|introduce|make|measure|merge|migrate|modify|move|port|publish|\
    refactor|register|remove|rename|replace|rewrite|run|scaffold|set|setup|ship|simplify|split|switch|test|update|\
    upgrade|use|verify|wire|write";
/// Words in the title of a section about the order of tasks.
const ORDER: &str = "dependencies|dependency|order|ordering|sequence|sequencing|parallelization|abhängigkeiten|\
    reihenfolge|dependencias|dependências|dépendances|зависимост|порядок|依赖|依存|의존";
/// Words in the name of a column that says who does a task, or when.
const ASSIGNMENT: &str = "agent|subagent|worker|owner|assignee|teammate|session|who|wave";
/// The names of a column that identifies a task, the preferred name first.
const TASK_COLUMNS: &str = "task id|id|task|tasks|title|story|ticket|work";
/// A title that calls a list tasks has at most this many words.
const MAX_TASKS_TITLE_WORDS: usize = 3;
/// A title of details has at most this many words. A longer one is a sentence, such as "These must be done in order".
const MAX_DETAILS_TITLE_WORDS: usize = 5;

/// Returns the words of a text in lower case.
pub(in crate::plan) fn split(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase)
}

/// Returns the words of a text in lower case with one space between them.
pub(in crate::plan) fn normalized(text: &str) -> String {
    split(text).collect::<Vec<_>>().join(" ")
}

/// Returns true if `word` is exactly one of the phrases of `list`.
pub(in crate::plan) fn is_listed(list: &str, word: &str) -> bool {
    list.split('|').any(|known| known == word)
}

/// Returns true if a text contains a phrase of `list`.
pub(super) fn mentions(list: &str, text: &str) -> bool {
    let text = normalized(text);
    list.split('|')
        .filter(|phrase| text.contains(phrase))
        .any(|phrase| !phrase.is_ascii() || has_whole_phrase(&text, phrase))
}

fn has_whole_phrase(text: &str, phrase: &str) -> bool {
    text.match_indices(phrase).any(|(start, _)| {
        !text[..start].ends_with(char::is_alphanumeric)
            && !text[start + phrase.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Returns a title up to its first bracket.
pub(super) fn without_remark(title: &str) -> &str {
    title.split(['(', '（']).next().unwrap_or(title)
}

/// Returns true if a title consists of words of `list` and fillers. A remark in brackets does not count.
fn consists_of(list: &str, title: &str) -> bool {
    let title = without_remark(title);
    split(title).all(|word| is_listed(list, &word) || is_listed(FILLERS, &word) || word.parse::<u32>().is_ok())
        && split(title).any(|word| is_listed(list, &word))
}

fn is_not_work(title: &str) -> bool {
    !is_imperative(title) && mentions(NOT_WORK, title.split('(').next().unwrap_or(title))
}

/// Returns true for the title of a section that is not work. "Task 4: Verification" and "3. Validation" are work.
pub(super) fn is_aside_heading(text: &str, label: Option<Label<'_>>) -> bool {
    match label {
        // "3. Risks": after a bare number, only the phrases of `NOT_WORK` count.
        Some(label) if label.prefix.is_empty() => is_not_work(label.rest),
        // "Option 2" or "Risk 1".
        Some(label) if is_listed(NOT_WORK_PREFIX, &noun(label.prefix)) => true,
        // "Task 4: Verification": the words before the number decide, and the rest of the title does not.
        Some(label) if label.is_separated => mentions(NOT_WORK, label.prefix),
        // In any other title, all words count.
        _ => {
            let topic = text.split([':', '：']).next().unwrap_or(text);
            is_not_work(text) || is_background(text) || consists_of("checkpoint|verification|gate", topic)
        }
    }
}

/// Returns true for a title that is typical of a design document.
pub(super) fn is_background(title: &str) -> bool {
    consists_of(NOT_WORK_ALONE, title) || is_preamble(title)
}

/// Returns true for a title such as "Overview".
pub(super) fn is_preamble(title: &str) -> bool {
    consists_of(PREAMBLE, title)
}

/// Returns true if a heading is work although it is nested in the introductory section `above`.
pub(super) fn resumes_work(above: &str, text: &str, prefix: &str) -> bool {
    is_preamble(above) && (is_task_prefix(prefix) || is_stage_prefix(prefix) || is_work(text))
}

/// Returns true if a title has any word that suggests work, such as "Implementation" or "Changes".
pub(super) fn is_work(title: &str) -> bool {
    mentions(WORK, title)
}

/// Returns true if a title announces the plan's main list of tasks, as "Implementation steps" does.
pub(super) fn is_task_list(title: &str) -> bool {
    mentions(TASK_LIST, title)
}

/// Returns true for a short title that calls the items below it tasks, such as "Tasks" or "Action items".
pub(super) fn names_tasks(title: &str) -> bool {
    split(without_remark(title)).count() <= MAX_TASKS_TITLE_WORDS && mentions(TASKS, title)
}

/// Returns true for the title of a list that describes a phase, such as "Files" or "Tests".
pub(super) fn names_details(title: &str) -> bool {
    split(without_remark(title)).count() <= MAX_DETAILS_TITLE_WORDS && mentions(DETAILS, title)
}

/// Returns true if the first column of a table assigns the rows to agents or waves.
pub(super) fn is_assignment_table(header: &[String]) -> bool {
    header.first().is_some_and(|name| mentions(ASSIGNMENT, name))
}

/// Returns the column of the tasks, if the first column of a table only assigns them.
pub(super) fn assigned_task_column(header: &[String]) -> Option<usize> {
    if !is_assignment_table(header) {
        return None;
    }
    TASK_COLUMNS.split('|').find_map(|wanted| header.iter().position(|name| normalized(name) == wanted))
}

/// Returns true for the title of a section that tends to list the work again, such as "Timeline".
pub(super) fn is_recap(title: &str) -> bool {
    mentions(RECAP, title)
}

/// Returns true for the title of a section that may state the order of the tasks.
pub(super) fn is_about_order(title: &str) -> bool {
    mentions(ORDER, title)
}

/// Returns true if a title starts with a verb. A leading "Task" is skipped, as in "Task: Add routes".
pub(super) fn is_imperative(title: &str) -> bool {
    split(title).find(|word| word != "task").is_some_and(|word| is_listed(VERBS, &word))
}

pub(super) fn is_task_prefix(prefix: &str) -> bool {
    is_listed(TASK_PREFIX, &noun(prefix))
}

/// Returns true if a prefix numbers something other than tasks, such as requirements or risks.
pub(super) fn is_other_prefix(prefix: &str) -> bool {
    is_listed(NOT_TASK_PREFIX, &noun(prefix)) || is_listed(NOT_WORK_PREFIX, &noun(prefix))
}

pub(super) fn is_story_prefix(prefix: &str) -> bool {
    is_listed("story|us", &noun(prefix))
}

pub(super) fn is_stage_prefix(prefix: &str) -> bool {
    is_listed(STAGE_PREFIX, &noun(prefix))
}

pub(super) fn is_phase_prefix(prefix: &str) -> bool {
    // "第" precedes the number in Chinese and Japanese ordinals, as in "第1阶段" (phase 1).
    is_listed(PHASE_PREFIX, &noun(prefix)) || prefix == "第"
}

/// Returns the last word of a prefix: `group` for `Task Group`.
pub(super) fn noun(prefix: &str) -> String {
    split(prefix).last().unwrap_or_default()
}
