//! Report of `brooks anomalies`: verdict with advice, a table of all anomalies, and the stories that show them.
//!
//! An anomaly is a fault of concurrent work, such as a lost update or a deadlock. A story describes one occurrence in a
//! sentence, and quotes the log entries that show it.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::corpus::anomalies::{ANOMALIES, Anomaly, Judged, Judgement, Occurrence};
use crate::problem::{one_line, plural};
use crate::record::{Ending, Entry, Facts, IncidentKind};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::{listed, narrative::narrate};
use crate::trace::{Trace, replay};

/// The maximum number of stories that are printed without `--all`.
const MAX_STORIES: usize = 3;

/// Anomalies of one run or several.
#[derive(Clone, Debug)]
pub(crate) struct AnomalyReport {
    runs: u64,
    /// Number of runs that a limit has cut off.
    cut_off_runs: u64,
    /// The maximum number of stories that are kept per anomaly.
    story_limit: usize,
    /// The totals of each anomaly, in the order of [`ANOMALIES`].
    sums: Vec<AnomalySums>,
    /// The lowest Jain's fairness index of any run.
    fairness: Option<f64>,
}

/// Results for one anomaly.
#[derive(Clone, Debug, Default)]
struct AnomalySums {
    found: u64,
    /// Occurrences that may have happened: the recording shows their circumstances, but not their effect.
    possible: u64,
    /// Occurrences in which agents wait for each other's locks in a cycle.
    lock_cycles: u64,
    /// Runs with at least one occurrence.
    runs: u64,
    /// Runs that cannot be judged, by the field that they lack.
    missing_fields: BTreeMap<&'static str, u64>,
    /// Number of occurrences by the change that prevents them.
    advice: BTreeMap<&'static str, u64>,
    stories: Vec<AnomalyStory>,
}

/// One occurrence of an anomaly, in words.
#[derive(Clone, Debug)]
struct AnomalyStory {
    run: String,
    sentence: String,
    /// The log entries that show it, one per line.
    lines: String,
}

/// A story that may be printed, with its ranks.
struct RankedStory<'a> {
    /// The name of its anomaly.
    name: &'static str,
    story: &'a AnomalyStory,
    /// 0 for the most severe anomaly that was found.
    severity_rank: usize,
    /// 0 for the first story of its anomaly.
    ordinal: usize,
}

impl AnomalyReport {
    /// Returns an empty report. If `all` is true, it keeps a story for every occurrence instead of only the first few.
    pub(crate) fn new(all: bool) -> AnomalyReport {
        let story_limit = if all { usize::MAX } else { MAX_STORIES };
        let sums = vec![AnomalySums::default(); ANOMALIES.len()];
        AnomalyReport { runs: 0, cut_off_runs: 0, story_limit, sums, fairness: None }
    }

    /// Adds a run.
    pub(crate) fn add(&mut self, trace: &Trace, judgement: &Judgement) {
        self.runs += 1;
        if judgement.ending == Some(Ending::OutOfTime) {
            self.cut_off_runs += 1;
        }
        if let Some(fairness) = judgement.fairness {
            self.fairness = Some(self.fairness.map_or(fairness, |lowest| lowest.min(fairness)));
        }

        // The facts are needed only for stories, so they are rebuilt from the trace on first use.
        let mut facts = None;
        for (sums, judged) in self.sums.iter_mut().zip(&judgement.anomalies) {
            sums.count_run(judged);
            let room = self.story_limit - sums.stories.len();
            for occurrence in judged.occurrences().iter().take(room) {
                let facts = facts.get_or_insert_with(|| replay::facts(trace));
                sums.stories.push(AnomalyStory::new(&trace.header.trace, facts, occurrence));
            }
        }
    }

    /// Returns true if an anomaly was found.
    pub(crate) fn has_found(&self) -> bool {
        self.found_anomalies().next().is_some()
    }

    /// Returns true if the runs lack the fields for every check.
    pub(crate) fn has_checked_nothing(&self) -> bool {
        self.sums.iter().all(|sums| self.is_unchecked(sums))
    }

    /// Returns the number of runs that a limit has cut off.
    pub(crate) fn cut_runs(&self) -> u64 {
        self.cut_off_runs
    }

    /// Returns the anomalies that occurred, with their totals, the most severe first.
    fn found_anomalies(&self) -> impl Iterator<Item = (&'static Anomaly, &AnomalySums)> {
        ANOMALIES.iter().zip(&self.sums).filter(|(_, sums)| sums.found > 0)
    }

    /// Returns the anomalies that were found, with their numbers: `7 lost updates and 1 deadlock`.
    pub(crate) fn found_names(&self) -> String {
        listed(&self.found_anomalies().map(|(anomaly, sums)| count_and_name(anomaly, sums)).collect::<Vec<_>>())
    }

    /// Returns one line: the anomalies that were found, and the advice against the most severe one.
    pub(crate) fn verdict(&self) -> String {
        let within = if self.runs == 1 { String::new() } else { format!(" in {} runs", number::count(self.runs)) };
        if let Some((most_severe, sums)) = self.found_anomalies().next() {
            let found = self.found_anomalies().count();
            let all = ANOMALIES.len();
            let advice = sums.advice(most_severe);
            return format!("{found} of {all} anomaly types found{within}: {}; {advice}", self.found_names());
        }

        let unchecked = self.sums.iter().filter(|sums| self.is_unchecked(sums)).count();
        let checked = ANOMALIES.len() - unchecked;
        if self.has_checked_nothing() {
            return format!("cannot check for anomalies{within}: the recording lacks the required fields");
        }
        let caveat =
            if unchecked == 0 { String::new() } else { format!("; not checked for lack of data: {unchecked}") };
        format!("no anomalies found{within} (types checked: {checked}{caveat})")
    }

    /// Returns true if no run could be checked for an anomaly.
    fn is_unchecked(&self, sums: &AnomalySums) -> bool {
        sums.unchecked_runs() == self.runs
    }

    /// Returns the stories to print, the most severe anomaly first. If they are limited, every anomaly gets one story
    /// before any gets a second.
    fn shown_stories(&self) -> Vec<RankedStory<'_>> {
        let mut stories = Vec::new();
        for (severity_rank, (anomaly, sums)) in self.found_anomalies().enumerate() {
            let (name, _) = names_in_prose(anomaly, sums);
            for (ordinal, story) in sums.stories.iter().enumerate() {
                stories.push(RankedStory { name, story, severity_rank, ordinal });
            }
        }

        if self.story_limit < usize::MAX {
            // Pick the stories in turns across the anomalies, and then group them by anomaly again.
            stories.sort_by_key(|story| (story.ordinal, story.severity_rank));
            stories.truncate(MAX_STORIES);
            stories.sort_by_key(|story| (story.severity_rank, story.ordinal));
        }
        stories
    }

    fn found_cell(&self, sums: &AnomalySums) -> Cell {
        let tint = if sums.found > 0 { Tint::Bad } else { Tint::Plain };
        if self.is_unchecked(sums) { Cell::none() } else { Cell::count(sums.found).tinted(tint) }
    }

    /// Returns a cell with a count, which is unknown if no run could be checked.
    fn count_cell(&self, sums: &AnomalySums, count: u64) -> Cell {
        if self.is_unchecked(sums) { Cell::none() } else { Cell::count(count) }
    }

    /// Builds the full table, for programs.
    pub(crate) fn full_table(&self) -> Table {
        let mut table = Table::new(vec![
            Column::text("anomaly", "anomaly"),
            Column::number("found", "found"),
            Column::number("possible", "of these possible"),
            Column::number("runs", "runs with it"),
            Column::number("judged_runs", "runs judged"),
            Column::text("evidence", "evidence"),
            Column::text("advice", "advice"),
        ]);

        for (anomaly, sums) in ANOMALIES.iter().zip(&self.sums) {
            table.push(vec![
                Cell::text(anomaly.name),
                self.found_cell(sums),
                self.count_cell(sums, sums.possible),
                self.count_cell(sums, sums.runs),
                Cell::count(self.runs - sums.unchecked_runs()),
                Cell::text(self.evidence(anomaly, sums)),
                Cell::text(sums.advice(anomaly)),
            ]);
        }
        table
    }

    /// Returns the evidence for an anomaly, or the reason why it cannot be judged.
    fn evidence(&self, anomaly: &Anomaly, sums: &AnomalySums) -> String {
        let fields = listed(&sums.missing_fields.keys().collect::<Vec<_>>());
        if self.is_unchecked(sums) {
            return format!("not checked: needs {fields}");
        }

        let mut parts = Vec::new();
        if let Some(story) = sums.stories.first() {
            let runs = plural(number::count(sums.runs), "run");
            let runs_prefix = if self.runs > 1 { format!("in {runs}; ") } else { String::new() };
            parts.push(format!("{runs_prefix}{}{}", possible_prefix(sums), story.sentence));
        } else {
            parts.push("none".to_owned());
        }
        // The fairness index measures how evenly the agents are served, so it belongs to the evidence for starvation.
        if anomaly.name == "starvation"
            && let Some(fairness) = self.fairness
        {
            let least = if self.runs > 1 { "lowest " } else { "" };
            parts.push(format!("{least}Jain's fairness index {fairness:.2}"));
        }
        if !sums.missing_fields.is_empty() {
            let runs = number::count(sums.unchecked_runs());
            parts.push(format!("{runs} of {} runs not checked: needs {fields}", number::count(self.runs)));
        }
        parts.join("; ")
    }

    /// Returns JSON for programs.
    pub(crate) fn to_json(&self) -> Value {
        let anomalies = ANOMALIES.iter().zip(&self.sums).map(|(anomaly, sums)| {
            let is_unchecked = self.is_unchecked(sums);
            let known = |count: u64| if is_unchecked { Value::Null } else { count.into() };
            let stories = sums.stories.iter().map(|story| {
                let lines: Vec<&str> = story.lines.lines().map(str::trim).collect();
                json!({ "run": story.run, "story": story.sentence, "entries": lines })
            });

            json!({
                "anomaly": anomaly.name, "found": known(sums.found), "possible": known(sums.possible),
                "runs": known(sums.runs), "judged_runs": self.runs - sums.unchecked_runs(),
                "needs": sums.missing_fields.keys().collect::<Vec<_>>(), "advice": sums.advice(anomaly),
                "stories": stories.collect::<Vec<_>>(),
            })
        });
        json!({
            "verdict": self.verdict(), "runs": self.runs, "cut_runs": self.cut_off_runs, "jain_index": self.fairness,
            "anomalies": anomalies.collect::<Vec<_>>(),
        })
    }
}

impl AnomalySums {
    /// Adds the counts of one run, but not its stories.
    fn count_run(&mut self, judged: &Judged) {
        if let Judged::Lacks(field) = judged {
            *self.missing_fields.entry(field).or_default() += 1;
        }

        let occurrences = judged.occurrences();
        if !occurrences.is_empty() {
            self.runs += 1;
        }
        self.found += occurrences.len() as u64;
        self.possible += occurrences.iter().filter(|occurrence| occurrence.is_possible).count() as u64;
        self.lock_cycles += occurrences.iter().filter(|occurrence| has_lock_cycle(occurrence)).count() as u64;
        for advice in occurrences.iter().filter_map(|occurrence| occurrence.advice) {
            *self.advice.entry(advice).or_default() += 1;
        }
    }

    /// Returns the number of runs that lack a field which the check for this anomaly needs.
    fn unchecked_runs(&self) -> u64 {
        self.missing_fields.values().sum()
    }

    /// Returns the change that prevents the most occurrences. If no occurrence names a change, returns the general
    /// advice for the anomaly.
    fn advice(&self, anomaly: &Anomaly) -> &'static str {
        // `max_by_key` returns the last of equals, so `rev` makes a tie go to the first.
        let most_frequent = self.advice.iter().rev().max_by_key(|(_, count)| **count);
        most_frequent.map_or(anomaly.advice, |(advice, _)| advice)
    }
}

impl AnomalyStory {
    fn new(run: &str, facts: &Facts, occurrence: &Occurrence) -> AnomalyStory {
        let name_of = |id: Option<_>| id.map_or("another agent", |id| facts.agent(id));
        let agent = name_of(occurrence.agent);
        let other = name_of(occurrence.other);
        let task = occurrence.task.map_or("a task".to_owned(), |task| format!("\"{}\"", facts.task(task)));
        let sentence = occurrence
            .story
            .replace("{number}", &number::count(occurrence.number))
            .replace("{agent}", agent)
            .replace("{other}", other)
            .replace("{file}", occurrence.file.map_or("a file", |file| facts.artifact(file)))
            .replace("{task}", &task);
        AnomalyStory { run: run.to_owned(), sentence, lines: narrate::excerpt(facts, &occurrence.entries) }
    }
}

fn has_lock_cycle(occurrence: &Occurrence) -> bool {
    let is_cycle =
        |entry: &Entry| matches!(entry, Entry::Incident(incident) if incident.kind == IncidentKind::Deadlocked);
    occurrence.entries.iter().any(is_cycle)
}

/// Returns the singular and plural name of an anomaly. Like `explore`, prose says "deadlock" only for cycles of locks.
fn names_in_prose(anomaly: &Anomaly, sums: &AnomalySums) -> (&'static str, &'static str) {
    if anomaly.name == "deadlock" && sums.lock_cycles < sums.found {
        ("stall", "stalls")
    } else {
        (anomaly.name, anomaly.plural)
    }
}

/// Returns a number with the name of an anomaly: `1 deadlock`, `17 possible lost updates`.
fn count_and_name(anomaly: &Anomaly, sums: &AnomalySums) -> String {
    let (singular, plural) = names_in_prose(anomaly, sums);
    let name = if sums.found == 1 { singular } else { plural };
    let possible = if sums.possible == sums.found { "possible " } else { "" };
    format!("{} {possible}{name}", number::count(sums.found))
}

/// Returns a prefix for the evidence if all occurrences are merely possible.
fn possible_prefix(sums: &AnomalySums) -> &'static str {
    if sums.possible == sums.found { "possible: " } else { "" }
}

impl Report for AnomalyReport {
    fn document(&self, detail: Detail) -> Document {
        let mut document = Document::default();
        let mut table = self.full_table();
        table.retain(|column, _| {
            !detail.is_terminal() || matches!(column.key.as_str(), "anomaly" | "found" | "evidence")
        });
        document.headline([self.verdict()]).gap().table(table, TableFit::Whole);
        if self.sums.iter().any(|sums| sums.possible > 0) {
            document.gap().line("possible: work may have been lost, but the recording does not show whether it was");
        }

        let stories = self.shown_stories();
        for RankedStory { name, story, .. } in &stories {
            let run = if self.runs == 1 { String::new() } else { format!("{}: ", one_line(&story.run)) };
            document.gap().line(format!("{name}: {run}{}", story.sentence)).verbatim(&story.lines);
        }

        let found: u64 = self.sums.iter().map(|sums| sums.found).sum();
        if found > stories.len() as u64 {
            let shown = stories.len();
            let found = number::count(found);
            document.gap().line(format!("showing {shown} of {found} occurrences; use --all to see all"));
        }
        document
    }

    fn json(&self) -> Value {
        self.to_json()
    }

    fn csv(&self) -> String {
        self.full_table().to_csv()
    }
}
