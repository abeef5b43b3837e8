//! Finds the *markers* in a line: the phrases that introduce a dependency, such as "depends on".

/// Phrases that can only introduce a dependency.
///
/// Lines are lowered only in ASCII, which keeps their byte offsets. The Cyrillic phrases in these lists therefore lack
/// their first letter, `з`, so that they also match after a capital `З`.
const EXPLICIT: &str = "depends on|depend on|depends upon|depends_on|depends-on|dependson|depends|dependent on|blocked by|\
    blocked_by|blocked-by|blockedby|waits for|waits_for|waits-for|waitsfor|abhängig von|depende de|dépend de|ависит от";
/// Phrases that may also introduce a library or a condition.
const AMBIGUOUS: &str = "dependencies|dependency|deps|prerequisites|prerequisite|prereqs|prereq|requires|require|needs|\
    after|wait for|builds on|abhängigkeiten|abhaengigkeiten|dependencias|dependências|dépendances|ависимости|依赖|依賴|\
    前置|依存|의존성|의존|선행";
/// Phrases that name later tasks.
const REVERSED: &str = "blocks|unblocks|before";
/// The punctuation after which a marker starts a clause.
const CLAUSE_PUNCTUATION: &str = "([（;,|—.·:";
/// The maximum number of markers that are read from one line.
const MAX_MARKERS: usize = 16;

/// The list of phrases that a marker is from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MarkerKind {
    Explicit,
    Ambiguous,
    Reversed,
}

/// An occurrence of a marker in a line.
struct MarkerMatch {
    /// The byte offset in the line.
    start: usize,
    phrase: &'static str,
    kind: MarkerKind,
}

impl MarkerMatch {
    fn end(&self) -> usize {
        self.start + self.phrase.len()
    }
}

/// A phrase such as "depends on", with the text after it.
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the wording")]
pub(super) struct MarkedClause<'t> {
    /// The byte offset of the phrase in its line.
    pub(super) start: usize,
    /// The text after the phrase, up to the next marker.
    pub(super) value: &'t str,
    /// True if the phrase can only introduce a dependency, unlike "requires".
    pub(super) is_explicit: bool,
    /// True if the phrase names later tasks, as "blocks" does.
    pub(super) is_reversed: bool,
    /// True after "no", "not" or "without".
    pub(super) is_negated: bool,
    pub(super) has_colon: bool,
    /// True if the phrase starts the line or follows punctuation.
    pub(super) starts_clause: bool,
    pub(super) in_brackets: bool,
}

impl MarkedClause<'_> {
    /// Returns true if the phrase introduces a list, as in "Requires: T1" or "Depends on T1", and is not in the middle
    /// of a sentence.
    pub(super) fn is_label(&self) -> bool {
        self.starts_clause && (self.has_colon || self.is_explicit)
    }
}

/// Returns true if a remark in brackets starts with a phrase such as "after".
pub(super) fn starts_with_marker(remark: &str) -> bool {
    // The opening bracket is at offset 0.
    clauses(remark).first().is_some_and(|clause| clause.start <= 1)
}

/// Returns `Some(true)` if a table column lists later tasks, `Some(false)` if it lists earlier ones, and `None` if it
/// lists no tasks.
pub(super) fn column_direction(name: &str) -> Option<bool> {
    // "Before" and "After" compare two states.
    if ["before", "after"].iter().any(|word| name.eq_ignore_ascii_case(word)) {
        return None;
    }

    let clause = clauses(name).into_iter().next()?;
    // The marker may start at offset 2, because a Cyrillic marker lacks its first letter, which has two bytes.
    let is_whole_name = clause.start <= 2 && !clause.value.contains(char::is_alphanumeric);
    is_whole_name.then_some(clause.is_reversed)
}

/// Finds the markers of a line. The value of each ends where the next starts.
pub(super) fn clauses(line: &str) -> Vec<MarkedClause<'_>> {
    let lower = line.to_ascii_lowercase();
    let markers = find_markers(line, &lower);

    let mut clauses = Vec::new();
    for (index, marker) in markers.iter().enumerate() {
        let value_end = markers.get(index + 1).map_or(line.len(), |next| next.start);
        // The Chinese characters are the ends of longer forms of a marker: 依赖于 and 依赖关系.
        let value = line[marker.end()..value_end].trim_start_matches(['*', '_', '于', '关', '系']);

        let before = trim_decoration(&lower[..marker.start]);
        let previous_word = before.rsplit(|c: char| !c.is_alphabetic()).next();
        // "Task dependencies:" is a label too.
        let is_qualified = marker.phrase == "dependencies"
            && ["task", "phase", "story", "hard"].contains(&before.trim_start_matches(['*', '_', ' ']));

        clauses.push(MarkedClause {
            start: marker.start,
            value,
            is_explicit: marker.kind == MarkerKind::Explicit,
            is_reversed: marker.kind == MarkerKind::Reversed,
            is_negated: matches!(previous_word, Some("no" | "not" | "without")),
            has_colon: value.trim_start().starts_with([':', '：']),
            starts_clause: !before.ends_with(char::is_alphanumeric) || is_qualified,
            in_brackets: has_open_bracket(before),
        });
    }
    clauses
}

/// Trims the end of the text before a marker, so that it ends in a word or in punctuation that starts a clause.
fn trim_decoration(before: &str) -> &str {
    let before = before.trim_end_matches(|c: char| !c.is_alphanumeric() && !CLAUSE_PUNCTUATION.contains(c));
    // The Cyrillic markers lack their first letter, so that letter is still at the end of `before`.
    before.trim_end_matches(['З', 'з']).trim_end_matches([' ', '*', '_'])
}

/// Returns true if the last opening bracket comes after the last closing bracket of the same shape.
fn has_open_bracket(text: &str) -> bool {
    // `None` is less than any offset.
    text.rfind('[') > text.rfind(']') || text.rfind(['(', '（']) > text.rfind([')', '）'])
}

/// Returns the markers of a line from left to right. `lower` is `line` in ASCII lower case.
fn find_markers(line: &str, lower: &str) -> Vec<MarkerMatch> {
    let lists =
        [(EXPLICIT, MarkerKind::Explicit), (AMBIGUOUS, MarkerKind::Ambiguous), (REVERSED, MarkerKind::Reversed)];
    let mut markers = Vec::new();
    for (list, kind) in lists {
        for phrase in list.split('|').filter(|phrase| lower.contains(phrase)) {
            let starts = lower.match_indices(phrase).map(|(start, _)| start);
            let word_starts = starts.filter(|&start| is_whole_word(line, start, phrase));
            markers.extend(word_starts.take(MAX_MARKERS).map(|start| MarkerMatch { start, phrase, kind }));
        }
    }

    // Of overlapping markers, the first and longest is kept: "depends on" rather than "depends".
    markers.sort_by_key(|marker| (marker.start, std::cmp::Reverse(marker.phrase.len())));
    markers.dedup_by(|next, kept| next.start < kept.end());
    markers.truncate(MAX_MARKERS);
    markers
}

/// Returns false if the marker at `start` is part of a longer word or of code, such as `x.after(..)`. A marker that
/// is not ASCII matches anywhere.
fn is_whole_word(line: &str, start: usize, marker: &str) -> bool {
    let before = &line[..start];
    let after = &line[start + marker.len()..];
    let is_in_word =
        before.ends_with(|c: char| c.is_ascii_alphanumeric()) || after.starts_with(|c: char| c.is_ascii_alphanumeric());
    let is_code = before.ends_with(['.', '/']) || after.starts_with(['`', '/', '(']);
    !marker.is_ascii() || (!is_in_word && !is_code)
}
