//! The result of a search, in each format.

use serde_json::{Value, json};

use super::{rows, wording};
use crate::faults::{Behaviour, FaultyRun, Findings, Problem};
use crate::problem::{first_few, listed, one_line, plural};
use crate::replies::FaultKind;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::shell::shell_word;

const MAX_NAMED_STEPS: usize = 5;

pub(super) struct FaultReport<'a> {
    pub(super) findings: &'a Findings,
    /// False if neither `-n` nor the recording states the size.
    pub(super) has_size: bool,
    /// Pictures with their headings.
    pub(super) timelines: Vec<(String, String)>,
}

impl FaultReport<'_> {
    fn headline(&self) -> String {
        let Findings { runs, problems, planned, .. } = self.findings;
        let tested = runs.iter().filter(|run| run.is_tested()).count();
        let counted =
            if tested < *planned { format!("{tested} of {}", plural(planned, "run")) } else { plural(tested, "run") };
        let counted = format!("{counted} with one faulty call{}", if *planned > 1 { " each" } else { "" });
        match problems.len() {
            _ if tested == 0 => "No fault was tested.".to_owned(),
            0 => format!("No problem was found in {counted}."),
            count => format!("The program has {}, found in {counted}.", plural(count, "problem")),
        }
    }

    fn runs_of<'a>(&'a self, problem: &'a Problem) -> impl Iterator<Item = &'a FaultyRun> {
        problem.runs.iter().map(|&position| &self.findings.runs[position])
    }

    /// Returns the flags that make this run again.
    fn repeat(&self, run: &FaultyRun) -> String {
        let mut flags = format!("--faults {}", shell_word(&wording::flag_value(run)));
        if self.findings.clean_runs.len() > 1 {
            flags = format!("{flags} -n {}", self.findings.clean_runs[run.clean].combination.size());
        }
        flags
    }

    /// Names the combination of a run, if the search has several.
    fn at_size(&self, run: &FaultyRun) -> String {
        let clean_runs = &self.findings.clean_runs;
        if clean_runs.len() > 1 { format!(" at {}", clean_runs[run.clean].combination) } else { String::new() }
    }

    fn describe(&self, problem: &Problem) -> String {
        let run = &self.findings.runs[problem.runs[0]];
        format!("If {}{}, {}.", wording::condition(run), self.at_size(run), wording::effect(&problem.symptom))
    }

    fn problem_lines(&self, problem: &Problem) -> Vec<(&'static str, String)> {
        let run = &self.findings.runs[problem.runs[0]];
        let mut text = self.describe(problem);
        if let Some(remedy) = wording::remedy(&problem.symptom, run.kind) {
            text = format!("{text} {remedy}");
        }
        if let Some(place) = wording::place(run) {
            text = format!("{text} ({place})");
        }

        let mut lines = vec![(wording::problem_name(problem.symptom.kind()), text)];
        lines.extend(wording::evidence(&problem.symptom).into_iter().map(|line| ("", line)));
        if problem.runs.len() > 1 {
            let kinds = listed(&distinct(self.runs_of(problem).map(|run| run.kind.name())));
            let steps = distinct(self.runs_of(problem).map(|run| one_line(&run.step)));
            lines.push(("", format!("Found with {kinds}, in {}.", listed(&first_few(steps, MAX_NAMED_STEPS)))));
        }
        if problem.is_repeatable == Some(false) {
            lines.push(("", "A second run with this fault ended differently.".to_owned()));
        }
        lines.push(("", format!("Repeat: {}", self.repeat(run))));
        lines
    }

    /// Returns the kinds whose runs all have no problem, and behave in an accepted way.
    fn kinds_where(&self, is_accepted: fn(&Behaviour) -> bool) -> Vec<&'static str> {
        let has_passed = |&kind: &FaultKind| {
            let mut runs = self.findings.runs.iter().filter(|run| run.kind == kind && run.is_tested()).peekable();
            runs.peek().is_some()
                && runs.all(|run| run.verdict.symptoms.is_empty() && is_accepted(&run.verdict.behaviour))
        };
        FaultKind::ALL.into_iter().filter(has_passed).map(FaultKind::name).collect()
    }

    fn summary(&self) -> Vec<String> {
        let recovered = self.kinds_where(|behaviour| matches!(behaviour, Behaviour::Recovers));
        let mut reported = self.kinds_where(|behaviour| !matches!(behaviour, Behaviour::Ignores));
        reported.retain(|kind| !recovered.contains(kind));

        let mut sentences = Vec::new();
        if !recovered.is_empty() {
            sentences.push(format!("It recovers from {}.", listed(&recovered)));
        }
        if !reported.is_empty() {
            sentences.push(format!("Under {}, it fails or writes something new.", listed(&reported)));
        }
        sentences.extend(self.findings.most_expensive().map(|run| self.describe_expense(run)));
        sentences
    }

    fn describe_expense(&self, run: &FaultyRun) -> String {
        let clean = &self.findings.clean_runs[run.clean];
        let seconds = number::seconds(run.seconds - clean.seconds);
        let cost = self.findings.notable_added_cost(run).map_or_default(|cost| format!(" and {}", number::money(cost)));
        format!(
            "The most expensive fault that it survives: if {}{}, that adds {seconds}{cost} to a run of {}.",
            wording::condition(run),
            self.at_size(run),
            number::seconds(clean.seconds)
        )
    }

    fn caption(&self) -> String {
        let [clean] = &self.findings.clean_runs[..] else { return String::new() };
        let cost = clean.cost.map_or_default(|cost| format!(" and costs {}", number::money(cost)));
        format!("A clean run takes {}{cost}.", number::seconds(clean.seconds))
    }

    fn problem_json(&self, problem: &Problem) -> Value {
        let run = &self.findings.runs[problem.runs[0]];
        let sizes = self.runs_of(problem).map(|run| self.findings.clean_runs[run.clean].combination.size());
        json!({
            "problem": wording::problem_name(problem.symptom.kind()),
            "faults": distinct(self.runs_of(problem).map(|run| run.kind.name())),
            "steps": distinct(self.runs_of(problem).map(|run| &run.step)),
            "agents": self.has_size.then(|| distinct(sizes)),
            "text": self.describe(problem),
            "evidence": wording::evidence(&problem.symptom),
            "remedy": wording::remedy(&problem.symptom, run.kind),
            "place": wording::place(run),
            "repeat": self.repeat(run),
            "repeatable": problem.is_repeatable,
        })
    }
}

impl Report for FaultReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = Document::titled("Faults");
        document.wrapped_headline([self.headline()]).gap();
        if !self.findings.problems.is_empty() && !detail.is_terminal() {
            document.heading("Problems");
        }
        let mut lines = Vec::new();
        for problem in &self.findings.problems {
            lines.extend(self.problem_lines(problem));
            if detail.is_terminal() {
                lines.push(("", String::new()));
            }
        }
        if !lines.is_empty() {
            document.labelled_lines(lines);
        }
        document.paragraphs(self.summary());

        for (heading, picture) in &self.timelines {
            document.main_figure(heading, picture);
        }
        let runs = self.findings.runs.len();
        if runs == 1 || (runs > 0 && !detail.is_screen()) {
            if !detail.is_terminal() {
                document.heading("Runs");
            }
            document.end_section().captioned_table(&self.caption(), rows::short_table(self.findings), TableFit::Wrap);
        }
        document
    }

    fn json(&self) -> Value {
        let mut headline = vec![self.headline()];
        headline.extend(self.findings.problems.iter().map(|problem| self.describe(problem)));
        headline.extend(self.summary());
        json!({
            "headline": headline,
            "problems": self.findings.problems.iter().map(|problem| self.problem_json(problem)).collect::<Vec<_>>(),
            "rows": rows::table(self.findings, self.has_size).to_json(),
            "complete": self.findings.is_complete(),
        })
    }

    fn csv(&self) -> String {
        rows::table(self.findings, self.has_size).to_csv()
    }
}

/// Returns the items in their order, each once.
fn distinct<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut found = Vec::new();
    for item in items {
        if !found.contains(&item) {
            found.push(item);
        }
    }
    found
}
