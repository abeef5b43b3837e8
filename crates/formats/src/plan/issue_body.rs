//! Dependencies that an issue states in its text: `Blocked by #12`, or a list under the heading `Depends on`.
//!
//! The text is scanned word by word. A *phrase* such as "blocked by" gives its relation to the *references* that
//! follow, such as `#12`, until the sentence ends or another word breaks the list. A *label* is a phrase that stands
//! alone in a heading, a line or a table cell, and applies to the list or the cells that come after it.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Link, PlanEntry};
use crate::plan::issue_text::{IssueAddress, project_of, table_cells, visible_lines};
use crate::plan::tree::key_of;
use crate::table::commas::is_digits;

#[derive(Clone, Copy, PartialEq, Eq)]
enum IssueRelation {
    WaitsFor,
    Blocks,
    PartOf,
    /// The issue is a container, and lists the other in a checklist.
    Contains,
}

/// A phrase that announces references.
#[derive(Clone, Copy)]
struct RelationPhrase {
    relation: IssueRelation,
    /// True if other words may come between the phrase and a reference: "depends on the table from #1".
    allows_gap: bool,
}

/// A relation that a text states.
struct Statement {
    /// The issue that the statement is about. `None` means the issue whose text this is.
    subject: Option<String>,
    relation: IssueRelation,
    object: String,
}

/// A relation and the issue that it points to, such as "waits for #12".
struct Mention {
    relation: IssueRelation,
    object: String,
}

impl Mention {
    fn into_statement(self, subject: Option<String>) -> Statement {
        Statement { subject, relation: self.relation, object: self.object }
    }
}

/// The ids that decide whether a word in the text of an issue is a reference.
#[derive(Clone, Copy)]
struct KnownIds<'a> {
    /// The id of the issue whose text is read.
    current: &'a str,
    /// The ids of all issues in the plan.
    all: &'a BTreeSet<String>,
}

/// The result of scanning one line.
struct ScannedLine {
    mentions: Vec<Mention>,
    /// The phrase that is still in force at the end of the line.
    final_phrase: Option<RelationPhrase>,
}

/// The relations that a row of a table states.
struct TableRow {
    /// The issue that the row is about. `None` means the issue whose text this is.
    subject: Option<String>,
    mentions: Vec<Mention>,
}

/// The phrase that applies to a line with a checkbox, unless its list has a label.
const CHECKLIST_PHRASE: RelationPhrase = RelationPhrase { relation: IssueRelation::Contains, allows_gap: false };
/// A table cell with more words than this is not a label.
const MAX_CELL_LABEL_WORDS: usize = 4;
/// A line with at most this many words can be the label of a list, even without a colon or a heading mark.
const MAX_BARE_LABEL_WORDS: usize = 2;

/// Words that may occur within a list of references. Punctuation becomes the empty word, and a ticked box becomes `x`.
const FILLER_WORDS: &[&str] = &["", "and", "on", "by", "for", "issue", "issues", "task", "tasks", "ticket", "x"];
/// Words after which references mean something else.
const STOP_WORDS: &[&str] =
    &["none", "nothing", "see", "related", "relates", "but", "closes", "fixes", "like", "unlike", "unblocks", "pr"];

/// Adds the links that each body states to the entry at the same position.
///
/// `to_entry_id` takes the position of an entry and a reference in its body, such as a URL, and returns the id of the
/// issue referred to.
pub(super) fn add_links(
    entries: &mut [PlanEntry],
    bodies: &[&str],
    ids: &BTreeSet<String>,
    to_entry_id: &mut dyn FnMut(usize, String) -> String,
) {
    let mut parents = BTreeMap::new();
    let positions: BTreeMap<String, usize> = entries.iter().map(|entry| entry.id.clone()).zip(0..).collect();

    for (index, body) in bodies.iter().enumerate() {
        let known = KnownIds { current: &entries[index].id, all: ids };
        for Statement { subject, relation, object } in parse_statements(body, known) {
            let link = Link { id: to_entry_id(index, object), line: entries[index].line };
            let subject_index = match subject {
                Some(id) => positions.get(&to_entry_id(index, id)).copied(),
                None => Some(index),
            };
            // A statement about an issue that is not in the plan is ignored.
            let Some(subject_index) = subject_index else { continue };

            let entry = &mut entries[subject_index];
            if link.id == entry.id {
                continue;
            }
            match relation {
                IssueRelation::WaitsFor => entry.depends_on.push(link),
                IssueRelation::Blocks => entry.blocks.push(link),
                IssueRelation::PartOf => {
                    entry.parent.get_or_insert(link.id);
                }
                IssueRelation::Contains => {
                    parents.insert(link.id, entry.id.clone());
                }
            }
        }
    }

    // A parent that an issue names itself takes precedence over a checklist that contains the issue.
    for entry in entries.iter_mut().filter(|entry| entry.parent.is_none()) {
        entry.parent = parents.remove(&entry.id);
    }
}

/// Returns the references to the issues that block `issue_id`, according to `text`.
pub(super) fn blockers(text: &str, issue_id: &str, ids: &BTreeSet<String>) -> impl Iterator<Item = String> + use<> {
    parse_statements(text, KnownIds { current: issue_id, all: ids })
        .into_iter()
        .filter(|statement| statement.subject.is_none() && statement.relation == IssueRelation::WaitsFor)
        .map(|statement| statement.object)
}

/// Returns all relations that the body of an issue states.
fn parse_statements(body: &str, ids: KnownIds<'_>) -> Vec<Statement> {
    let mut about_this_issue = Vec::new();
    let mut about_other_issues = Vec::new();
    // The phrase that labels the current list, such as the heading "Depends on".
    let mut list_label = None;
    // The label of each column of the current table.
    let mut header = Vec::new();

    for line in visible_lines(body) {
        if let Some(cells) = table_cells(&line) {
            list_label = None;
            let TableRow { subject, mentions } = read_table_row(&cells, &mut header, ids);
            if subject.is_none() {
                about_this_issue.extend(mentions);
            } else {
                about_other_issues.extend(mentions.into_iter().map(|mention| mention.into_statement(subject.clone())));
            }
        } else {
            header.clear();
            about_this_issue.extend(read_text_line(&line, &mut list_label, ids));
        }
    }

    drop_lone_checkbox(&mut about_this_issue);
    about_this_issue.into_iter().map(|mention| mention.into_statement(None)).chain(about_other_issues).collect()
}

/// Returns the mentions in a line outside of tables. Updates `list_label` if the line ends a list or labels a new one.
fn read_text_line(line: &str, list_label: &mut Option<RelationPhrase>, ids: KnownIds<'_>) -> Vec<Mention> {
    let words = words_of(line);
    if !is_list_item(line, words[0], ids) {
        *list_label = None;
    }

    let initial_phrase = if list_label.is_none() && is_checkbox(line) { Some(CHECKLIST_PHRASE) } else { *list_label };
    let ScannedLine { mentions, final_phrase } = scan_line(&words, initial_phrase, ids);

    // A phrase alone on its line is the label of the list below it.
    let has_phrase = final_phrase.is_some_and(|phrase| phrase.relation != IssueRelation::Contains);
    if has_phrase && mentions.is_empty() && looks_like_label(line, &words) {
        *list_label = final_phrase;
    }
    mentions
}

/// Drops the `Contains` mention if there is only one. A tracking issue lists several issues in checkboxes, whereas a
/// single checkbox with a reference is more likely a step of the work.
fn drop_lone_checkbox(mentions: &mut Vec<Mention>) {
    let contained_count = mentions.iter().filter(|mention| mention.relation == IssueRelation::Contains).count();
    if contained_count == 1 {
        mentions.retain(|mention| mention.relation != IssueRelation::Contains);
    }
}

/// Returns true if a line starts with a bullet, a number or a reference.
fn is_list_item(line: &str, first_word: &str, ids: KnownIds<'_>) -> bool {
    matches!(first_word, "-" | "*" | "+")
        || line.starts_with(|c: char| c.is_ascii_digit())
        || parse_reference(first_word, "", ids).is_some()
}

/// Returns true if a box follows the bullet and the space at the start of a line, as in `- [ ]`.
fn is_checkbox(line: &str) -> bool {
    let after_bullet = line.get("- ".len()..).unwrap_or_default();
    ["[ ]", "[x]", "[X]"].iter().any(|checkbox| after_bullet.starts_with(checkbox))
}

/// Returns true for a heading, a line that ends with a colon, and a very short line.
fn looks_like_label(line: &str, words: &[&str]) -> bool {
    let word_count = words.iter().filter(|word| word.contains(char::is_alphanumeric)).count();
    line.starts_with("##") || line.ends_with(':') || word_count <= MAX_BARE_LABEL_WORDS
}

fn words_of(line: &str) -> Vec<&str> {
    line.split(|c: char| c.is_whitespace() || ",()".contains(c)).collect()
}

fn cell_references(cell: &str, ids: KnownIds<'_>) -> Vec<String> {
    words_of(&cell.replace("<br>", " ")).iter().filter_map(|word| parse_reference(word, "", ids)).collect()
}

/// Returns the phrase of a table cell that is only a label, such as "Blocked by".
fn cell_label(cell: &str, ids: KnownIds<'_>) -> Option<RelationPhrase> {
    let words = words_of(cell.trim_start_matches(['#', ' ']));
    let phrase = scan_line(&words, None, ids).final_phrase?;
    if words.len() > MAX_CELL_LABEL_WORDS || !cell_references(cell, ids).is_empty() {
        return None;
    }

    // "Blocked by this" reverses the relation: it lists the issues that wait for the current issue.
    let is_reversed =
        phrase.relation == IssueRelation::WaitsFor && words.iter().skip(1).any(|word| key_of(word) == "this");
    Some(if is_reversed { RelationPhrase { relation: IssueRelation::Blocks, ..phrase } } else { phrase })
}

/// Reads a row of a table. The label of a cell is in the cell to its left, or else in the `header`. A row of labels
/// replaces the header.
fn read_table_row(cells: &[&str], header: &mut Vec<Option<RelationPhrase>>, ids: KnownIds<'_>) -> TableRow {
    let labels: Vec<Option<RelationPhrase>> = cells.iter().map(|cell| cell_label(cell, ids)).collect();
    let has_no_references = cells.iter().all(|cell| cell_references(cell, ids).is_empty());
    let is_first_row = header.is_empty();
    // A later row with only one label is an ordinary row, such as `| Blocked by | none |`.
    let has_several_labels = labels.iter().flatten().count() > 1;
    if has_no_references && (is_first_row || has_several_labels) {
        *header = labels;
        return TableRow { subject: None, mentions: Vec::new() };
    }
    header.resize(header.len().max(cells.len()), None);

    // A first column with a label lists related issues, so it cannot name the subject of the row.
    let subject = if header[0].is_none() { row_subject(cells[0], ids) } else { None };

    let mut mentions = Vec::new();
    for (column, cell) in cells.iter().enumerate() {
        let label_to_left = if column > 0 { labels[column - 1] } else { None };
        let mut initial_phrase = label_to_left.or(header[column]);
        for line in cell.split("<br>") {
            mentions.extend(scan_line(&words_of(line), initial_phrase, ids).mentions);
            initial_phrase = cell_label(line, ids).or(initial_phrase);
        }
    }
    TableRow { subject, mentions }
}

/// Returns the other issue that a row of a table is about. The row's first cell must name that issue, without stating
/// a relation.
fn row_subject(first_cell: &str, ids: KnownIds<'_>) -> Option<String> {
    let states_relation = !scan_line(&words_of(first_cell), None, ids).mentions.is_empty();
    if states_relation {
        return None;
    }

    let id = cell_references(first_cell, ids).into_iter().next()?;
    let is_current_issue = ids.current.rsplit('#').next() == Some(id.as_str());
    if is_current_issue { None } else { Some(id) }
}

/// Finds the mentions in one line. `active_phrase` is the phrase in force at the start of the line.
fn scan_line(words: &[&str], mut active_phrase: Option<RelationPhrase>, ids: KnownIds<'_>) -> ScannedLine {
    let keys: Vec<String> = words.iter().map(|word| key_of(word).replace('#', "")).collect();
    let mut mentions = Vec::new();
    let mut starts_sentence = true;
    let mut previous_key = "";

    for (index, (word, key)) in words.iter().zip(&keys).enumerate() {
        let next = keys.get(index + 1).map_or("", String::as_str);
        if let Some(phrase) = parse_phrase(key, next, starts_sentence) {
            let is_denied = matches!(previous_key, "not" | "no" | "longer" | "never" | "doesnt" | "isnt");
            active_phrase = (!is_denied).then_some(phrase);
        } else if let Some(phrase) = active_phrase {
            if let Some(id) = parse_reference(word, previous_key, ids) {
                mentions.push(Mention { relation: phrase.relation, object: id });
                // After a reference without digits, such as `api`, the next reference must follow directly.
                let allows_gap = phrase.allows_gap && !is_plain_word(word);
                active_phrase = Some(RelationPhrase { allows_gap, ..phrase });
            } else if ends_phrase(phrase, key, previous_key) {
                active_phrase = None;
            }
        }

        // The point in a list number, such as "1." at the start of the line, does not end a sentence.
        let is_list_number = index == 0 && key.starts_with(char::is_numeric);
        let ends_sentence = word.ends_with(['.', ';', '|']) && !is_list_number;
        if ends_sentence {
            active_phrase = None;
        }
        starts_sentence = ends_sentence || (starts_sentence && key.is_empty());
        if !key.is_empty() {
            previous_key = key;
        }
    }
    ScannedLine { mentions, final_phrase: active_phrase }
}

/// Returns true if the word `key`, which is not a reference, ends the list of references after `phrase`.
fn ends_phrase(phrase: RelationPhrase, key: &str, previous_key: &str) -> bool {
    let is_filler = FILLER_WORDS.contains(&key) || (previous_key, key) == ("part", "of");
    let may_be_skipped = phrase.allows_gap || is_filler;
    STOP_WORDS.contains(&key) || !may_be_skipped
}

/// Returns true for a word without digits.
fn is_plain_word(word: &str) -> bool {
    !word.contains(|c: char| c.is_ascii_digit())
}

/// Recognises a phrase that starts with `word`, given the `next` word.
fn parse_phrase(word: &str, next: &str, starts_sentence: bool) -> Option<RelationPhrase> {
    let with_gap = |relation| Some(RelationPhrase { relation, allows_gap: true });
    let without_gap = |relation| Some(RelationPhrase { relation, allows_gap: false });
    match (word, next) {
        ("blocked", "by" | "on") | ("depends" | "depend" | "dependent", "on") | ("dependson" | "blockedby", _) => {
            with_gap(IssueRelation::WaitsFor)
        }
        ("depends" | "dependencies" | "dependency" | "prerequisite" | "prerequisites" | "blockers", _)
            if starts_sentence =>
        {
            with_gap(IssueRelation::WaitsFor)
        }
        ("requires" | "needs" | "after", _) | ("waits" | "waiting", "for" | "on") => {
            without_gap(IssueRelation::WaitsFor)
        }
        ("blocks" | "blocking", _) => without_gap(IssueRelation::Blocks),
        ("parent" | "epic", _) | ("part", "of") if starts_sentence => without_gap(IssueRelation::PartOf),
        _ => None,
    }
}

/// Returns the id that a word refers to: `#12`, the address of an issue, a key such as `ENG-12`, or an id of the plan.
fn parse_reference(word: &str, previous: &str, ids: KnownIds<'_>) -> Option<String> {
    let name = word.trim_matches(|c: char| !c.is_alphanumeric() && c != '#');
    match IssueAddress::parse(name) {
        Some(IssueAddress::Key(key)) => return Some(key.to_owned()),
        Some(IssueAddress::Numbered { .. }) => return Some(name.to_owned()),
        None => {}
    }
    if let Some(number) = name.strip_prefix('#') {
        return is_digits(number).then(|| number.to_owned());
    }

    let is_in_other_repository =
        name.split_once('#').is_some_and(|(repository, number)| repository.contains('/') && is_digits(number));
    let is_key_of_same_project = project_of(name).is_some() && project_of(name) == project_of(ids.current);

    // A bare number is a reference only after a word such as "issue", and a plain word only in backticks.
    let is_unambiguous = if is_digits(name) {
        matches!(previous, "issue" | "issues" | "task" | "tasks")
    } else {
        !is_plain_word(name) || word.starts_with('`')
    };
    let is_id_of_plan = is_unambiguous && ids.all.contains(name);
    (is_in_other_repository || is_key_of_same_project || is_id_of_plan).then(|| name.to_owned())
}
