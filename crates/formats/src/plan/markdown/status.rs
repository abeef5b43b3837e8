//! Decides whether a task of a Markdown plan is finished.

use std::collections::BTreeSet;

use crate::plan::markdown::names::{NodeNames, Referent};
use crate::plan::markdown::{Outline, OutlineKind, statements, words};

const TICKS: [char; 4] = ['✅', '✓', '✔', '☑'];
const REMARK_STARTS: [char; 6] = ['(', '[', '（', '【', '—', '–'];
const FINISHED: &str = "done|complete|completed|finished|shipped|implemented|merged|resolved|fixed|closed|cancelled|\
    canceled|dropped|skipped|erledigt|abgeschlossen|umgesetzt|completado|concluído|terminé|готово|выполнено|завершено|\
    完成|已完成|完了|완료";
const UNFINISHED: &str =
    "not|partial|partially|mostly|almost|pending|progress|remaining|when|except|nicht|未|部分|待|미완|не готов";
const STATUS_LABEL: &str = "status|state|estado|statut|статус|状态|狀態|状態|ステータス|상태";
/// Words before "status" that keep it the status of the work itself, unlike "review" or "HTTP".
const STATUS_QUALIFIERS: &str =
    "task|subtask|story|ticket|item|step|phase|milestone|work|implementation|completion|progress|current|overall|final";
/// The marks of an open checkbox. The first one is empty, for `[ ]`.
const OPEN_MARKS: &str = "|~|-|/|>|!|?|wip|todo|blocked";
/// Words that cancel a mark of completion in a title, as in "(partially done)".
const TITLE_NEGATIONS: &str = "not|partial|partially";
/// Words that make completion a condition, as in "start when 1-2 are complete".
const CONDITIONS: &str = "when|after|once|until|if|before|requires|needs|depends|blocked";
/// Remarks and statuses that put a task off.
const FUTURE: &str = "future|future work|future phase|deferred|postponed|later|post mvp|post launch|out of scope";
/// Words that may follow a word of `FINISHED` in a remark, as in "(fixed in v2)".
const REMARK_CONTINUATIONS: &str = "in|on|this|via";
/// Words that start a date in such a remark, as in "(done 3 Nov)".
const DATES: &str = "today|yesterday|last|jan|january|feb|february|mar|march|apr|april|may|jun|june|jul|july|aug|august|\
    sep|sept|september|oct|october|nov|november|dec|december";
/// The text before a colon can be a status label if it has fewer bytes than this.
const STATUS_LABEL_BYTES: usize = 40;

/// Returns `Some(true)` if a checkbox mark means finished, `Some(false)` if it means open, and `None` for an unknown
/// mark.
pub(super) fn of_mark(mark: &str) -> Option<bool> {
    let mark = mark.to_lowercase();
    if mark.starts_with(TICKS) || words::is_listed("x|done|skip|skipped", &mark) {
        Some(true)
    } else {
        words::is_listed(OPEN_MARKS, &mark).then_some(false)
    }
}

/// Decides whether nodes are finished. For a checkbox, only its mark counts. Any other node is finished if its title,
/// its status line or all its checkboxes say so. If they say nothing, the enclosing phase or the document decides.
pub(super) struct StatusReader<'o, 'a> {
    outline: &'o Outline<'a>,
    /// The cached results of `inherited_status`.
    inherited: Vec<Option<bool>>,
    /// The tasks and phases that a progress table lists as finished.
    finished_in_tables: BTreeSet<usize>,
}

impl<'o, 'a> StatusReader<'o, 'a> {
    pub(super) fn new(outline: &'o Outline<'a>) -> StatusReader<'o, 'a> {
        StatusReader { outline, inherited: vec![None; outline.nodes.len()], finished_in_tables: BTreeSet::new() }
    }

    /// Records the tasks and phases that the status column of a progress table lists as finished.
    pub(super) fn with_tables(mut self, names: &NodeNames) -> StatusReader<'o, 'a> {
        for ((_, header), rows) in self.outline.tables.iter().filter_map(|table| table.split_first()) {
            let Some(column) = header.iter().position(|name| words::is_listed(STATUS_LABEL, &words::normalized(name)))
            else {
                continue;
            };
            // In any other table, the numbers in the first column do not refer to tasks or phases.
            let is_progress = words::is_stage_prefix(&header[0]) || words::is_task_prefix(&header[0]);
            if !is_progress {
                continue;
            }

            let finished_rows =
                rows.iter().filter(|(_, cells)| cells.get(column).is_some_and(|cell| is_finished_value(cell)));
            for (_, cells) in finished_rows {
                if let [Referent::Span(node, _)] = statements::subjects_of_row(names, header, cells)[..] {
                    self.finished_in_tables.insert(node);
                }
            }
        }
        self
    }

    pub(super) fn is_finished(&mut self, index: usize) -> bool {
        let outline = self.outline;
        let node = &outline.nodes[index];
        if node.kind == OutlineKind::Checkbox {
            return of_mark(node.mark) == Some(true);
        }

        self.stated_status(index)
            .or_else(|| self.status_of_steps(index))
            .unwrap_or_else(|| self.inherited_status(node.parent))
    }

    /// Returns true if a node, or a part of the plan around it, is marked as future work.
    pub(super) fn is_future(&self, index: usize) -> bool {
        let outline = self.outline;
        let mut cells = outline.cells(index).into_iter().flat_map(|(_, cells)| cells);
        let mut nodes = std::iter::once(index).chain(outline.ancestors(index)).filter(|&node| node != outline.title);
        cells.any(|cell| is_future_remark(cell))
            || nodes.any(|node| remarks(outline.nodes[node].text).any(is_future_remark))
    }

    /// Returns true if a line such as `Status: done` stands at the top of the document.
    pub(super) fn is_document_finished(&self) -> bool {
        self.status_line(self.outline.title) == Some(true)
    }

    /// Returns whether all checkboxes below a node are ticked, or `None` if there are none. Checkboxes that are not
    /// work, such as criteria, count only if there are no others.
    fn status_of_steps(&self, index: usize) -> Option<bool> {
        let outline = self.outline;
        let boxes = outline.below(index, &outline.checkboxes);
        if boxes.is_empty() {
            return None;
        }

        let has_steps = boxes.iter().any(|&step| outline.nodes[step].aside.is_none());
        if has_steps {
            return Some(!self.has_open_step(index));
        }
        Some(boxes.iter().all(|&step| of_mark(outline.nodes[step].mark) == Some(true)))
    }

    /// Returns true if a checkbox below the node is open and is work.
    pub(super) fn has_open_step(&self, index: usize) -> bool {
        let outline = self.outline;
        let mut steps = outline.below(index, &outline.checkboxes).iter().map(|&step| &outline.nodes[step]);
        steps.any(|step| step.aside.is_none() && of_mark(step.mark) != Some(true))
    }

    /// Returns true if the descendants of a node count as finished when they state no status.
    fn inherited_status(&mut self, index: usize) -> bool {
        if let Some(known) = self.inherited[index] {
            return known;
        }

        let node = &self.outline.nodes[index];
        // The title of an unnumbered node is not searched for ticks: in "✅ Tasks", the tick is decoration.
        let stated = if node.label.is_some() {
            self.stated_status(index)
        } else {
            let status_by_title = lists_finished(node.text).then_some(true);
            self.status_line(index).or(status_by_title)
        };

        let is_finished = stated.unwrap_or_else(|| index != 0 && self.inherited_status(node.parent));
        self.inherited[index] = Some(is_finished);
        is_finished
    }

    /// Returns the status that a progress table, or the node's mark, title or status line, states.
    fn stated_status(&self, index: usize) -> Option<bool> {
        let node = &self.outline.nodes[index];
        // A tick that is alone in its cell may answer another question, such as "parallel?".
        let cells = self.outline.cells(index).map_or(&[][..], |(_, cells)| cells);
        let title = cells.iter().find(|cell| cell.contains(char::is_alphabetic) && cell.contains(' '));
        let is_marked = is_marked_finished(node.text) || title.is_some_and(|title| is_marked_finished(title));
        if self.finished_in_tables.contains(&index) || of_mark(node.mark) == Some(true) || is_marked {
            return Some(true);
        }
        self.status_line(index)
    }

    /// Returns whether a line such as `Status: done` says that the node is finished, or `None` without such a line.
    fn status_line(&self, index: usize) -> Option<bool> {
        let outline = self.outline;
        let in_introduction = outline.introduction(index).iter().find_map(|line| status_in(line.text));
        // Outside a numbered task or phase, a heading "Status" introduces a report on many tasks.
        if in_introduction.is_some() || outline.nodes[index].label.is_none() {
            return in_introduction;
        }

        let children = (index + 1..outline.nodes[index].end).filter(|&child| outline.nodes[child].parent == index);
        children.filter(|&child| outline.nodes[child].is_heading()).find_map(|heading| {
            let title = outline.nodes[heading].text;
            if is_status_label(title) {
                return outline.introduction(heading).get(1).map(|line| is_finished_value(line.text));
            }
            status_in(title)
        })
    }
}

/// Returns whether a line such as `Task status: done` or `Status - done` says finished, or `None` for any other line.
fn status_in(line: &str) -> Option<bool> {
    let (label, value) =
        line.split_once([':', '：']).or_else(|| line.split_once(" - ")).or_else(|| line.split_once('—'))?;
    is_status_label(label).then(|| is_finished_value(value))
}

fn is_status_label(label: &str) -> bool {
    // "Current state" describes the product, so only the word "status" may have a qualifier.
    let may_be_qualified = words::mentions("status", label);
    // Words that are not ASCII are allowed, because the label may be in two languages.
    let is_allowed = |word: String| {
        !word.is_ascii()
            || words::is_listed(STATUS_LABEL, &word)
            || (may_be_qualified && words::is_listed(STATUS_QUALIFIERS, &word))
    };
    label.len() < STATUS_LABEL_BYTES && words::mentions(STATUS_LABEL, label) && words::split(label).all(is_allowed)
}

/// Recognises the headings "Done" and "Completed phases".
fn lists_finished(title: &str) -> bool {
    let mut words = words::split(title);
    let Some(first_word) = words.next() else { return false };
    // "Complete tasks" may be an instruction, so "complete" counts only as the whole title.
    let may_be_instruction = first_word == "complete" && title.contains(' ');
    words::is_listed(FINISHED, &first_word)
        && !may_be_instruction
        && words.all(|word| words::is_listed("phases|tasks|work|steps|milestones|items|stories|features", &word))
}

/// Returns true if the first clause of a status says finished: `Done (2 May)` or `✅`, but not `Complete except tests`.
fn is_finished_value(value: &str) -> bool {
    let clause = value.split(['(', '—', ',', ';', '|', '.']).next().unwrap_or(value);
    let starts_finished = words::split(clause).next().is_some_and(|word| words::mentions(FINISHED, &word));
    let is_bare_tick = clause.contains(TICKS) && !clause.contains(char::is_alphabetic);
    (starts_finished || is_bare_tick) && !words::mentions(UNFINISHED, clause)
}

/// Recognises `✅`, `~~title~~`, `(done)`, `- Complete` and `DONE`, but not "Complete the form".
fn is_marked_finished(title: &str) -> bool {
    // The first struck-out part must be more than half of the title.
    let struck_text = title.split("~~").nth(1);
    let is_mostly_struck_out = struck_text.is_some_and(|struck| 2 * struck.len() > title.len());
    if is_mostly_struck_out {
        return true;
    }

    let has_mark = title.split(REMARK_STARTS).any(states_completion)
        || remarks(title).any(is_finished_remark)
        || title.split_whitespace().any(|word| word.eq_ignore_ascii_case("[x]"));
    has_mark && !words::mentions(TITLE_NEGATIONS, title)
}

/// Returns true if a clause starts with a tick, or has a tick or a word such as `DONE` that is not a condition.
fn states_completion(clause: &str) -> bool {
    let clause = clause.trim_start_matches(['*', ' ']);
    let mut clause_words = clause.split(|c: char| !c.is_alphabetic());
    let has_capitals = clause_words.any(|word| matches!(word, "DONE" | "COMPLETE" | "COMPLETED"));
    let is_condition = words::split(clause).take(2).any(|word| words::is_listed(CONDITIONS, &word));
    clause.starts_with(TICKS) || ((has_capitals || clause.contains(TICKS)) && !is_condition)
}

/// Returns the parts of a title that follow a bracket or a dash.
fn remarks(title: &str) -> impl Iterator<Item = &str> {
    title.split(REMARK_STARTS).skip(1).chain(title.rsplit_once(" - ").map(|(_, remark)| remark))
}

fn is_future_remark(remark: &str) -> bool {
    let remark = remark.split([')', ']', ',', '/', ':']).next().unwrap_or(remark);
    words::is_listed(FUTURE, &words::normalized(remark))
}

/// Recognises the remarks `done)` and `fixed in v2)`, but not `fixed width)`.
fn is_finished_remark(remark: &str) -> bool {
    let remark = remark.split([')', ']', ',']).next().unwrap_or(remark);
    let mut words = words::split(remark).filter(|word| word.starts_with(char::is_alphabetic));
    words.next().is_some_and(|word| words::is_listed(FINISHED, &word))
        && words
            .next()
            .is_none_or(|word| words::is_listed(REMARK_CONTINUATIONS, &word) || words::is_listed(DATES, &word))
}
