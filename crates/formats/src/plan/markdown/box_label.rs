//! The labels in the body of a task, such as `**Acceptance criteria**:`, which say what the checkboxes below them are.

use crate::plan::markdown::words;

/// Labels of checks, also at the start of a checkbox: `- [ ] Acceptance: the page loads`.
const CRITERIA: &str = "acceptance|acceptance criteria|criteria|ac|evidence|proof|definition of done|dod|done when|\
    akzeptanzkriterien|abnahmekriterien|criterios|critérios|critères|критерии|验收|驗收|完成标准|受け入れ|完了条件|완료 기준|완료 조건";
/// Further labels of checks. At the start of a checkbox, these words name a step.
const CHECKS: &str = "verification|verify|validation|validate|check|checks|qa|test|tests|testing|scenarios|expected|\
    success|exit|gate|gates|verificación|verificação|vérification|проверка|验证|検証|검증";
/// Labels of work, in addition to those that `words::is_work` knows.
const SUBTASKS: &str = "subtasks|substeps";
/// A label has at most this many words, without a remark in brackets.
const MAX_LABEL_WORDS: usize = 5;

/// What a label says about the checkboxes below it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BoxLabel {
    /// They tell when the task is finished.
    Checks,
    /// They are parts of the task.
    Work,
    /// They could be either, as under "Deliverables".
    Unclear,
}

impl BoxLabel {
    /// Reads a line that is nothing but a label: `Evidence:`, `**Evidence**` or `#### Evidence`.
    pub(super) fn of_line(line: &str) -> Option<BoxLabel> {
        let is_bold = line.starts_with("**") && line.ends_with("**");
        let has_colon = line.trim_end_matches(['*', '_']).ends_with([':', '：']);
        if !is_bold && !has_colon && !line.starts_with('#') {
            return None;
        }

        let name = short_name(line)?;
        Some(if words::mentions(CRITERIA, name) {
            BoxLabel::Checks
        } else if words::names_tasks(name) || words::mentions(SUBTASKS, name) {
            BoxLabel::Work
        } else if words::mentions(CHECKS, name) {
            BoxLabel::Checks
        } else if words::is_work(name) {
            BoxLabel::Work
        } else {
            BoxLabel::Unclear
        })
    }

    /// Reads the text of a checkbox that labels itself as a check, such as `AC2: the page loads`.
    pub(super) fn of_checkbox(text: &str) -> Option<BoxLabel> {
        let (before_colon, _) = text.split_once([':', '：'])?;
        let name = short_name(before_colon)?.trim_end_matches(|c: char| !c.is_alphabetic());
        words::is_listed(CRITERIA, &words::normalized(name)).then_some(BoxLabel::Checks)
    }

    /// Returns the label that applies once `next` has followed `current`. Criteria often have subdivisions, such as
    /// "If TDD:", so an unclear label does not end them.
    pub(super) fn after(current: Option<BoxLabel>, next: Option<BoxLabel>) -> Option<BoxLabel> {
        match (current, next) {
            (Some(BoxLabel::Checks), Some(BoxLabel::Unclear)) | (_, None) => current,
            _ => next,
        }
    }
}

/// Returns a label without its remark in brackets, or `None` if it is too long to be a label.
fn short_name(label: &str) -> Option<&str> {
    let name = words::without_remark(label);
    (words::split(name).count() <= MAX_LABEL_WORDS).then_some(name)
}
