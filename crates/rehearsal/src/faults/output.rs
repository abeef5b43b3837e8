//! Compares the output and the files of two runs, as unordered lines.
//!
//! Each line is divided into what the model wrote and what the program wrote, its *label*. In `ticket 3: The kettle
//! leaks`, the label is `ticket 3`. A new label is a message of the program. The same label with another reply is a
//! changed result.

use std::collections::{BTreeMap, BTreeSet};

use super::verdict::ChangedLine;
use super::words::{Phrases, Word, words};
use crate::runner::Observation;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Stdout,
    Stderr,
    File,
    /// A file with `log` in its name.
    Log,
}

/// What two lines must share to be equal.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Content {
    /// In a file, this starts with the words of its path.
    label: Vec<Word>,
    /// Each quote of replies, with the word before it. Both the quotes and their words are sorted, because a line may
    /// list several replies in their order of arrival.
    quotes: Vec<(Option<Word>, Vec<Word>)>,
}

struct Line<'a> {
    text: &'a str,
    source: Source,
    content: Content,
    /// True if the line itself has only words of replies.
    is_bare: bool,
    length: usize,
}

pub(super) struct Output<'a> {
    lines: Vec<Line<'a>>,
    phrases: Phrases,
}

impl<'a> Output<'a> {
    /// `replies` must be the same for two outputs that are compared.
    pub(super) fn new(run: &'a Observation, replies: &Phrases) -> Output<'a> {
        let mut output = Output { lines: Vec::new(), phrases: Phrases::default() };
        output.add(&run.stdout, Source::Stdout, &[], replies);
        output.add(&run.stderr, Source::Stderr, &[], replies);
        for file in &run.files {
            let path = file.path.to_string_lossy();
            let source = if path.to_lowercase().contains("log") { Source::Log } else { Source::File };
            output.add(file.text.as_deref().unwrap_or_default(), source, &words(&path), replies);
        }
        output
    }

    fn add(&mut self, text: &'a str, source: Source, path: &[Word], replies: &Phrases) {
        let lines: Vec<(&str, Vec<Word>)> = text.split(['\n', '\r']).map(|line| (line, words(line))).collect();
        // A quote may continue on the next line.
        let all: Vec<Word> = lines.iter().flat_map(|(_, words)| words).copied().collect();
        let mut is_quoted = replies.cover(&all).into_iter();
        self.phrases.add_output(&all);

        for (text, words) in lines.into_iter().filter(|(_, words)| !words.is_empty()) {
            let marked: Vec<(Word, bool)> = words.into_iter().zip(is_quoted.by_ref()).collect();
            let mut content = Content { label: path.to_vec(), quotes: Vec::new() };
            for run in marked.chunk_by(|one, other| one.1 == other.1) {
                let mut words: Vec<Word> = run.iter().map(|&(word, _)| word).collect();
                if run[0].1 {
                    words.sort_unstable();
                    content.quotes.push((content.label.last().copied(), words));
                } else {
                    content.label.extend(words);
                }
            }
            content.quotes.sort();
            let is_bare = content.label.len() == path.len();
            self.lines.push(Line { text, source, content, is_bare, length: marked.len() });
        }
    }

    pub(super) fn has_reply(&self, reply: &str) -> bool {
        self.phrases.has_reply(reply)
    }

    /// Returns the lines in which the program has written something of its own that the clean run lacks.
    fn new_messages(&self, clean: &Output<'_>, ignored: &[Word]) -> Vec<&Line<'a>> {
        let label_of = |line: &Line<'_>| -> Vec<Word> {
            line.content.label.iter().copied().filter(|word| !ignored.contains(word)).collect()
        };
        let known: BTreeSet<Vec<Word>> = clean.lines.iter().map(label_of).collect();
        // A new file, such as `failed/3.txt`, is a message too.
        let is_known = |line: &Line<'_>| {
            let label = label_of(line);
            known.contains(&label)
                || label.is_empty()
                || (line.is_bare && known.iter().any(|it| it.starts_with(&label)))
        };
        self.lines.iter().filter(|line| !is_known(line)).collect()
    }

    pub(super) fn has_new_message(&self, clean: &Output<'_>) -> bool {
        !self.new_messages(clean, &[]).is_empty()
    }

    /// The same, but a reply without text may have been printed as `None`.
    pub(super) fn has_new_message_except_null(&self, clean: &Output<'_>) -> bool {
        !self.new_messages(clean, &words("None null undefined")).is_empty()
    }

    /// Returns a new message if all of them differ from lines of the clean run only in their numbers.
    pub(super) fn only_changed_count(&self, clean: &Output<'_>) -> Option<ChangedLine> {
        let without_digits = |line: &Line<'_>| line.text.replace(|letter: char| letter.is_ascii_digit(), "");
        let known: BTreeMap<String, &str> = clean.lines.iter().map(|line| (without_digits(line), line.text)).collect();
        let changes = self.new_messages(clean, &[]).into_iter().map(|line| {
            let before = known.get(&without_digits(line))?;
            Some(ChangedLine::Replaced { clean: (*before).to_owned(), now: line.text.to_owned() })
        });
        changes.collect::<Option<Vec<_>>>()?.into_iter().next()
    }

    fn results(&self) -> impl Iterator<Item = &Line<'a>> {
        self.lines.iter().filter(|line| line.source != Source::Stderr)
    }

    fn counts(&self) -> BTreeMap<&Content, usize> {
        let mut counts = BTreeMap::new();
        for line in self.results() {
            *counts.entry(&line.content).or_default() += 1;
        }
        counts
    }

    /// Returns the lines of results that the other run lacks.
    fn missing_from(&self, other: &Output<'_>) -> Vec<&Line<'a>> {
        let others = other.counts();
        self.results().filter(|line| !others.contains_key(&line.content)).collect()
    }

    /// Returns the first line of results that the other run lacks.
    pub(super) fn first_change(&self, other: &Output<'_>) -> Option<ChangedLine> {
        let line = *self.missing_from(other).first()?;
        Some(ChangedLine::Missing(line.text.to_owned()))
    }

    /// Returns the share of this output's results that the other run has too, by their words.
    pub(super) fn share_in(&self, other: &Output<'_>) -> f64 {
        let total: usize = self.results().map(|line| line.length).sum();
        let missing: usize = self.missing_from(other).iter().map(|line| line.length).sum();
        (total - missing) as f64 / total.max(1) as f64
    }

    /// Returns a line whose label has other text in the faulty run. Without a broken stream, at least two replies must
    /// have changed places, because one label may stand before a list in any order.
    pub(super) fn changed_result(&self, faulty: &Output<'_>, has_broken_stream: bool) -> Option<ChangedLine> {
        let mut new_lines = BTreeMap::new();
        for line in faulty.missing_from(self) {
            new_lines.entry(&line.content.label).or_insert(line);
        }

        let mut changed = self.missing_from(faulty);
        changed.retain(|line| new_lines.contains_key(&line.content.label) && (has_broken_stream || !line.is_bare));
        let quotes: usize = changed.iter().map(|line| line.content.quotes.len()).sum();
        let line = changed.first()?;
        let now = new_lines[&line.content.label].text.to_owned();
        (has_broken_stream || quotes > 1).then(|| ChangedLine::Replaced { clean: line.text.to_owned(), now })
    }

    /// Returns a line that the faulty run has written to a file more often. A log may have a line for each attempt.
    pub(super) fn doubled_line(&self, faulty: &Output<'_>) -> Option<ChangedLine> {
        if faulty.missing_from(self).iter().any(|line| line.source == Source::File) {
            return None;
        }
        let [before, now] = [self.counts(), faulty.counts()];
        let mut lines = self.results().filter(|line| line.source == Source::File);
        let line = lines.find(|line| now.get(&line.content) > before.get(&line.content))?;
        Some(ChangedLine::Doubled(line.text.to_owned()))
    }
}
