//! Finds the tasks and phases that a phrase such as "Task 2, Phases 3-4 and `schema`" refers to.
//!
//! The word before a number, such as "Task" or "Phases", is called its *noun*. A noun carries over to later numbers, so
//! "Tasks 2, 5" names two tasks. The parameter `from` is the node whose text is being read: if several nodes have the
//! same name, the last one before `from` is meant.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::markdown::{Outline, OutlineKind, label, words};
use crate::plan::size_notes;

const WORDS_FOR_NOTHING: &str =
    "none|no|nothing|n|na|nil|null|keine|ninguna|ninguno|nenhuma|aucune|нет|无|無|なし|없음";
const WORDS_FOR_ALL: &str = "all|everything|alle|todas|todos|toutes|все|所有|全部|すべて|모든";
const WORDS_FOR_PREVIOUS: &str = "previous|prior|preceding|above";
const RANGE_WORDS: &str = "to|through|thru|bis";
const CONJUNCTIONS: &str = "and|or|und|y|e|et|и|和|与|及|と|및";
/// Words that say what a task must be, as in "after 1-3 are complete".
const STATE_WORDS: &str = "is|are|complete|completes|completed|done|finish|finishes|finished|merged";
/// Words after which a phrase no longer lists dependencies.
const ENDS_LIST: &str = "parallel|but|not|can|may|should|except|independent|independently";
/// The maximum number of characters in a noun that is attached to other text, in a script without spaces.
const MAX_ATTACHED_NOUN: usize = 4;

/// What a task waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Referent {
    /// The tasks from the first node to the last, with their descendants.
    Span(usize, usize),
    AllEarlier,
    Previous,
}

/// The references in a phrase. A *value* is a part of the phrase between separators such as commas.
#[derive(Default)]
pub(super) struct Mentions<'t> {
    pub(super) found: Vec<Referent>,
    /// Values that look like a reference but name nothing.
    pub(super) unknown: Vec<&'t str>,
    /// Other values that name nothing.
    pub(super) prose: Vec<&'t str>,
    /// True for "none".
    pub(super) is_nothing: bool,
}

/// The tasks and the headings above them, by the ways in which people refer to them.
#[derive(Default)]
pub(in crate::plan) struct NodeNames {
    /// By noun and number: `("phase", "2")`. A task also has the empty noun.
    numbered: BTreeMap<(String, String), Vec<usize>>,
    /// The nouns that occur in `numbered`.
    nouns: BTreeSet<String>,
    /// By name or title.
    by_name_or_title: BTreeMap<String, Vec<usize>>,
    /// Phases by the first word of their title.
    nicknames: BTreeMap<String, Vec<usize>>,
    /// The tasks that have a name, as in `api: Add routes`.
    pub(super) with_name: BTreeSet<usize>,
    /// The nodes that a phrase can refer to, with their kinds: the tasks and the headings above them.
    pub(super) members: BTreeMap<usize, OutlineKind>,
}

#[derive(Clone, Copy, PartialEq)]
enum Lexeme<'t> {
    Word(&'t str),
    Number(&'t str),
    Dash,
}

/// Tracks whether the next number of a phrase ends a range, as 4 does in "Tasks 2-4".
#[derive(Default)]
struct RangeState<'t> {
    previous_number: Option<&'t str>,
    /// The first number of the range, once a dash or a word such as "to" has followed it.
    start: Option<&'t str>,
}

impl RangeState<'_> {
    /// Starts a range at the previous number.
    fn open(&mut self) {
        self.start = self.previous_number;
    }
}

impl NodeNames {
    /// Indexes the `tasks` and the headings above them. `ids` has the id of each task.
    pub(in crate::plan) fn new(outline: &Outline<'_>, tasks: &[usize], ids: &[String]) -> NodeNames {
        let mut members = BTreeMap::new();
        for &task in tasks {
            members.insert(task, outline.nodes[task].kind);
            for above in outline.ancestors(task) {
                if above != outline.title && outline.nodes[above].is_heading() {
                    members.insert(above, outline.nodes[above].kind);
                }
            }
        }

        let mut names = NodeNames::default();
        for &index in members.keys() {
            let task_id = tasks.binary_search(&index).ok().map(|task| ids[task].as_str());
            names.add_node(outline, index, task_id);
        }
        names.members = members;
        // A node without a title must not match an empty reference.
        names.by_name_or_title.remove("");
        names
    }

    /// Indexes a node by its number, name and title. `task_id` is `None` for a heading above tasks.
    fn add_node(&mut self, outline: &Outline<'_>, index: usize, task_id: Option<&str>) {
        let node = &outline.nodes[index];
        let is_task = task_id.is_some();
        if let Some(label) = node.label {
            self.add_label(label.prefix, label.number, index, is_task);
        }

        if let Some(id) = task_id.filter(|id| id.starts_with(char::is_alphabetic)) {
            self.by_name_or_title.entry(words::normalized(id)).or_default().push(index);
            // An id is a name if the author wrote it, and it is not just the task's number, such as `T3`.
            let is_written_in_plan = node.text.contains(id);
            let is_task_number = node.label.is_some_and(|label| label.id == id);
            if is_written_in_plan && !is_task_number {
                self.with_name.insert(index);
            }
        }

        let title = node.title();
        self.by_name_or_title.entry(words::normalized(words::without_remark(title))).or_default().push(index);
        if !is_task {
            self.add_aliases(title, index);
        }
    }

    /// Indexes a node under each noun by which its number can be referred to.
    fn add_label(&mut self, prefix: &str, number: &str, node: usize, is_task: bool) {
        let noun = words::noun(prefix);
        // A bare "2." can be referred to as "Task 2" if it is a task, and as "Phase 2" if it is a heading above tasks.
        if noun.is_empty() {
            let default_nouns = if is_task { ["task", "step"] } else { ["phase", "section"] };
            for default_noun in default_nouns {
                self.add(default_noun, number, node);
            }
        } else {
            self.add(&noun, number, node);
        }

        if is_task || noun.is_empty() {
            self.add("", number, node);
        }
    }

    fn add(&mut self, noun: &str, number: &str, node: usize) {
        let noun = canonical_noun(noun);
        self.numbered.entry((noun.to_owned(), canonical_number(number))).or_default().push(node);
        if !self.nouns.contains(noun) {
            self.nouns.insert(noun.to_owned());
        }
    }

    /// `Phase 3: User Story 1` is also `US1`, and `Phase 1: Setup` is also `Setup`.
    fn add_aliases(&mut self, title: &str, node: usize) {
        if let Some(word) = words::split(title).next() {
            self.nicknames.entry(word).or_default().push(node);
        }
        for pair in lex(title).windows(2) {
            if let [Lexeme::Word(word), Lexeme::Number(number)] = *pair
                && canonical_noun(&word.to_lowercase()) == "story"
                && !self.numbered.contains_key(&("story".to_owned(), canonical_number(number)))
            {
                self.add("story", number, node);
            }
        }
    }

    /// Returns the first task or phase that has the same label as `text`.
    pub(super) fn with_label(&self, text: &str) -> Option<usize> {
        let label = label::parse(text).filter(|label| !label.prefix.is_empty())?;
        self.by_number(&self.known_noun(&words::noun(label.prefix))?, label.number, 0)
    }

    fn by_number(&self, noun: &str, number: &str, from: usize) -> Option<usize> {
        self.numbered.get(&(noun.to_owned(), canonical_number(number))).map(|nodes| nearest(nodes, from))
    }

    /// Returns the singular of `word` if the plan numbers something with this noun: `phase` for `Phases`. In a script
    /// without spaces, the noun may be only the end of the word.
    fn known_noun(&self, word: &str) -> Option<String> {
        let word = word.to_lowercase();
        let mut forms = vec![word.as_str()];
        // Plural endings, as in "Phases", "Phasen" and "Schritte".
        forms.extend(word.strip_suffix(['s', 'n', 'e']));
        if !word.is_ascii() {
            forms.extend(word.char_indices().rev().take(MAX_ATTACHED_NOUN).map(|(start, _)| &word[start..]));
        }
        forms
            .into_iter()
            .map(canonical_noun)
            .find(|noun| !noun.is_empty() && self.nouns.contains(*noun))
            .map(str::to_owned)
    }

    /// Resolves the references in `text`, which belongs to the node `from`.
    ///
    /// With `is_list`, the text is known to list dependencies, so names and bare numbers count. Otherwise the text may
    /// be prose, in which only references at the start, such as "Task 3" or "T3", count.
    pub(super) fn mentions<'t>(&self, text: &'t str, from: usize, is_list: bool) -> Mentions<'t> {
        let PhraseParts { outside_brackets: main_parts, remarks } = split_remarks(text);
        let is_nothing = match main_parts.iter().flat_map(|part| words::split(part)).next() {
            Some(first_word) => words::is_listed(WORDS_FOR_NOTHING, &first_word),
            None => remarks.is_empty(),
        };
        if is_nothing {
            return Mentions { is_nothing, ..Mentions::default() };
        }

        // In a list, a bare number is a task, which has the empty noun. In prose, a bare number is not a reference.
        let noun = if is_list { Some(String::new()) } else { None };
        let mut reader = PhraseReader { names: self, from, is_list, noun, mentions: Mentions::default() };
        for value in main_parts.into_iter().flat_map(|part| part.split([',', ';', '&', '+', '，', '、'])) {
            if reader.read_value(value) == ListState::Ended {
                break;
            }
        }

        // Remarks in brackets are searched only if the list itself names nothing.
        if is_list && reader.mentions.found.is_empty() {
            for remark in remarks {
                reader.read_remark(remark);
            }
        }
        reader.mentions
    }

    /// Returns the task or phase with this name or title.
    fn by_name(&self, name: &str, from: usize) -> Option<Referent> {
        if !name.contains(char::is_alphabetic) {
            return None;
        }
        let node = nearest(self.by_name_or_title.get(&words::normalized(name))?, from);
        Some(Referent::Span(node, node))
    }

    /// Returns true if the referent is a task with a name, as in `api: Add routes`.
    fn has_name(&self, referent: Referent) -> bool {
        matches!(referent, Referent::Span(node, _) if self.with_name.contains(&node))
    }

    /// Returns true for a value such as "20 min" that is not also the number of a task.
    fn is_size(&self, value: &str, from: usize) -> bool {
        value.starts_with(|c: char| c.is_ascii_digit())
            && self.by_number("", value, from).is_none()
            && size_notes::parse(value).is_some()
    }

    /// Resolves "all previous tasks", "the previous one" and "Setup completion".
    fn resolve_prose(&self, value: &str) -> Option<Referent> {
        let first = words::split(value).find(|word| word != "the" && word != "completion" && word != "of")?;
        if words::mentions(WORDS_FOR_ALL, &first) {
            return Some(Referent::AllEarlier);
        }
        if words::is_listed(WORDS_FOR_PREVIOUS, &first) {
            // A plural, as in "previous tasks", means all of them.
            return Some(if value.ends_with('s') { Referent::AllEarlier } else { Referent::Previous });
        }
        match self.nicknames.get(&first)?[..] {
            [node] => Some(Referent::Span(node, node)),
            _ => None,
        }
    }
}

/// Whether more dependencies may follow in a phrase.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ListState {
    Continues,
    Ended,
}

/// Whether the numbered references in a text match tasks or phases.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lookup {
    AllKnown,
    SomeUnknown,
}

/// Reads one phrase from left to right, and collects its references.
struct PhraseReader<'n, 't> {
    names: &'n NodeNames,
    /// The node whose text is being read.
    from: usize,
    /// True if the phrase is known to list dependencies, and false if it may be prose.
    is_list: bool,
    /// The noun that applies to the next number. The empty noun stands for any task. With `None`, a number is not a
    /// reference.
    noun: Option<String>,
    mentions: Mentions<'t>,
}

impl<'t> PhraseReader<'_, 't> {
    /// Reads one value of a comma-separated list.
    fn read_value(&mut self, value: &'t str) -> ListState {
        let value = value.trim_matches(|c: char| !c.is_alphanumeric());
        if self.is_list
            && let Some(referent) = self.names.by_name(value, self.from)
        {
            self.mentions.found.push(referent);
            return ListState::Continues;
        }

        // A size such as "20 min" may stand in the same list as the dependencies.
        if value.is_empty() || self.names.is_size(value, self.from) {
            return ListState::Continues;
        }

        let count_before = self.mentions.found.len();
        if self.read_numbers(value) == Lookup::SomeUnknown {
            self.mentions.unknown.push(value);
        } else if self.is_list && self.mentions.found.len() == count_before {
            self.read_unnumbered_value(value);
        }

        // Prose is read only for as long as each value is a reference.
        let has_reference = self.mentions.found.len() > count_before;
        if self.is_list && has_reference && self.noun.is_none() {
            // The words after a number, as in "05-parser, 07-checker", do not keep the next number from being a task.
            self.noun = Some(String::new());
        }
        let may_continue = self.is_list || has_reference;
        if may_continue && !words::mentions(ENDS_LIST, value) { ListState::Continues } else { ListState::Ended }
    }

    /// Reads a remark in brackets. A number counts only after a noun, and unknown references are not reported.
    fn read_remark(&mut self, remark: &str) {
        self.noun = None;
        self.read_numbers(remark);
    }

    /// Reads a value without a numbered reference. It may be names separated by spaces, or words such as "all".
    fn read_unnumbered_value(&mut self, value: &'t str) {
        let names = self.names;
        let candidates = value.split(' ').filter(|word| !words::is_listed(CONJUNCTIONS, word));
        let find_named_task = |word: &str| names.by_name(word, self.from).filter(|&found| names.has_name(found));
        let named_tasks: Vec<Referent> = candidates.map_while(find_named_task).collect();

        if !named_tasks.is_empty() {
            self.mentions.found.extend(named_tasks);
        } else if let Some(referent) = names.resolve_prose(value) {
            self.mentions.found.push(referent);
        } else if value.contains(' ') || names.with_name.is_empty() {
            self.mentions.prose.push(value);
        } else {
            // In a plan whose tasks have names, a single word is probably a misspelt name.
            self.mentions.unknown.push(value);
        }
    }

    /// Collects numbered references such as "Tasks 2-4 and 7".
    fn read_numbers(&mut self, text: &str) -> Lookup {
        let lexemes = lex(text);
        let mut lookup = Lookup::AllKnown;
        let mut range = RangeState::default();

        for (index, &lexeme) in lexemes.iter().enumerate() {
            let number = match lexeme {
                Lexeme::Number(number) => number,
                Lexeme::Word(word) if self.is_letter_number(word) => word,
                Lexeme::Dash => {
                    range.open();
                    continue;
                }
                Lexeme::Word(word) => match self.read_word(word, &mut range) {
                    ListState::Continues => continue,
                    ListState::Ended => break,
                },
            };
            let Some(noun) = self.noun.clone() else { continue };

            let next = lexemes.get(index + 1).copied();
            if !is_quantity(&noun, number, next) {
                let is_known = self.add_reference(&noun, number, &range);
                // A number before a dash need not exist alone, because it may start an id such as "2-1".
                if !is_known && next != Some(Lexeme::Dash) {
                    lookup = Lookup::SomeUnknown;
                }
            }
            range = RangeState { previous_number: Some(number), start: None };
        }
        lookup
    }

    /// Records the task or phase with this noun and number. Returns false if the plan has no such task or phase.
    fn add_reference(&mut self, noun: &str, number: &str, range: &RangeState<'_>) -> bool {
        // An id such as "2-1" takes precedence over a range.
        if let Some(node) = self.find_hyphenated_id(noun, range.start, number) {
            self.mentions.found.push(Referent::Span(node, node));
            return true;
        }
        let Some(node) = self.names.by_number(noun, number, self.from) else { return false };
        self.add_numbered_node(node, range);
        true
    }
    /// Applies a word between numbers to the current noun and to `range`.
    fn read_word(&mut self, word: &str, range: &mut RangeState<'_>) -> ListState {
        let lower = word.to_lowercase();
        if words::is_listed(RANGE_WORDS, &lower) {
            range.open();
        } else if let Some(plan_noun) = self.names.known_noun(word) {
            self.noun = Some(plan_noun);
        } else if words::is_listed(ENDS_LIST, &lower) {
            return ListState::Ended;
        } else if !words::is_listed(CONJUNCTIONS, &lower) {
            if !self.is_list {
                return ListState::Ended;
            }
            // After any other word, neither the noun nor an open range applies to later numbers.
            self.noun = None;
            *range = RangeState::default();
        }
        ListState::Continues
    }

    /// Returns the node whose number is written as `before_dash`, a hyphen and `number`, as in "2-1".
    fn find_hyphenated_id(&self, noun: &str, before_dash: Option<&str>, number: &str) -> Option<usize> {
        let before_dash = before_dash?;
        self.names.by_number(noun, &format!("{before_dash}-{number}"), self.from)
    }

    /// Records a reference to `node`. The end of a range, such as 4 in "Tasks 2-4", extends the previous span.
    fn add_numbered_node(&mut self, node: usize, range: &RangeState<'_>) {
        let ends_range = range.start.is_some();
        match self.mentions.found.last_mut() {
            Some(Referent::Span(first, last)) if ends_range && *first < node => *last = node,
            _ => self.mentions.found.push(Referent::Span(node, node)),
        }
    }

    /// Returns true if `word` is in capitals and serves as a number of the current noun, as `B` does in "Phase B".
    fn is_letter_number(&self, word: &str) -> bool {
        let Some(noun) = self.noun.as_deref() else { return false };
        word.chars().all(|c| c.is_ascii_uppercase()) && self.names.by_number(noun, word, self.from).is_some()
    }
}

/// Returns true for a whole number that has no noun and is followed by a unit, as in "3 retries".
fn is_quantity(noun: &str, number: &str, next: Option<Lexeme<'_>>) -> bool {
    let has_unit = matches!(next, Some(Lexeme::Word(word)) if is_unit(word));
    noun.is_empty() && !number.contains('.') && has_unit
}

/// Returns true if a word after a number may be its unit.
fn is_unit(word: &str) -> bool {
    word.starts_with(char::is_lowercase)
        && !words::is_listed(CONJUNCTIONS, word)
        && !words::is_listed(RANGE_WORDS, word)
        && !words::is_listed(STATE_WORDS, word)
}

/// Chooses among nodes with the same name: the last one before the node `from`, or else the first.
fn nearest(nodes: &[usize], from: usize) -> usize {
    nodes[nodes.partition_point(|&node| node < from).saturating_sub(1)]
}

fn canonical_noun(noun: &str) -> &str {
    match noun {
        "t" => "task",
        "us" | "stories" => "story",
        "u" => "unit",
        "m" => "milestone",
        _ => noun,
    }
}

fn canonical_number(number: &str) -> String {
    number.trim_start_matches('0').to_lowercase()
}

/// A phrase that is split at its round brackets.
struct PhraseParts<'t> {
    outside_brackets: Vec<&'t str>,
    /// The texts inside the brackets.
    remarks: Vec<&'t str>,
}

/// Splits a phrase into the parts outside and inside round brackets. The phrase ends at the end of its sentence, or at
/// a closing bracket that it did not open.
fn split_remarks(text: &str) -> PhraseParts<'_> {
    let mut outside = Vec::new();
    let mut inside = Vec::new();
    let mut start = 0;
    let mut round_depth = 0;
    let mut square_depth = 0;

    for (index, c) in text.char_indices() {
        let next = index + c.len_utf8();
        match c {
            '(' | '（' => {
                if round_depth == 0 {
                    outside.push(&text[start..index]);
                    start = next;
                }
                round_depth += 1;
            }
            ')' | '）' if round_depth > 0 => {
                round_depth -= 1;
                if round_depth == 0 {
                    inside.push(&text[start..index]);
                    start = next;
                }
            }
            '[' => square_depth += 1,
            ']' if square_depth > 0 => square_depth -= 1,
            _ if round_depth == 0 && ends_phrase(c, &text[next..]) => {
                outside.push(&text[start..index]);
                return PhraseParts { outside_brackets: outside, remarks: inside };
            }
            _ => {}
        }
    }

    if round_depth == 0 {
        outside.push(&text[start..]);
    } else {
        inside.push(&text[start..]);
    }
    PhraseParts { outside_brackets: outside, remarks: inside }
}

/// Returns true if the character `c`, which is outside round brackets and followed by `rest`, ends a phrase.
fn ends_phrase(c: char, rest: &str) -> bool {
    // A point ends the phrase only before a space, so that `1.2` stays whole.
    let is_full_stop = c == '.' && rest.starts_with(' ');
    is_full_stop || matches!(c, ')' | '）' | ']' | '|' | '。')
}

/// Splits a text into words, numbers and range dashes.
///
/// A hyphen after a word, as in "task-2", is not a dash. A single ASCII letter may be a number, as in "Phases A-C", so
/// a hyphen after it is a dash.
fn lex(text: &str) -> Vec<Lexeme<'_>> {
    let mut lexemes = Vec::new();
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        let mut end = c.len_utf8();
        if c.is_ascii_digit() {
            end = label::number_end(rest, 0, b".");
            lexemes.push(Lexeme::Number(&rest[..end]));
        } else if c.is_alphabetic() {
            end = rest.find(|c: char| !c.is_alphabetic()).unwrap_or(rest.len());
            lexemes.push(Lexeme::Word(&rest[..end]));
        } else if "-–~".contains(c) || rest.starts_with("..") {
            let follows_word = matches!(lexemes.last(), Some(Lexeme::Word(word)) if word.len() > 1);
            if !follows_word {
                lexemes.push(Lexeme::Dash);
            }
        }
        rest = &rest[end..];
    }
    lexemes
}
