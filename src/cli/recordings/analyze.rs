//! `brooks analyze`: metrics of recorded runs by group, with significance tests.

use crate::cli::args::{AnalyzeArgs, StudyPreset};
use crate::cli::input::recorded_sizes::{self, Recordings};
use crate::cli::terminal::console::{CommandResult, Console, Failure, command};
use crate::corpus::{CorpusBaseline, Grouping, RecordedRun, SizedRuns, findings, groups, paper};
use crate::report;
use crate::report::recordings::analyze::{Analysis, AnalyzeReport};
use crate::report::wording::terms::Terms;

/// The label that holds a run's team size. For a request, it holds the number of concurrent requests.
const SIZE: &str = "agents";
/// Labels required by `--as paper`.
const PAPER_LABELS: [&str; 4] = ["model", "suite", "p", "architecture"];

pub(in crate::cli) fn analyze(console: &Console, args: &AnalyzeArgs) -> CommandResult {
    let Recordings { sized, counts, billing } = recorded_sizes::read(console, &args.traces, &args.prices)?;
    billing.print_notes(console);
    match args.preset {
        Some(StudyPreset::Paper) if args.page.html.is_some() => {
            Err(Failure::Usage("--html shows groups of runs; expected it without --as".to_owned()))
        }
        Some(StudyPreset::Paper) => print_paper_figures(console, &sized.runs),
        None => {
            compare_groups(console, args, &sized, Terms { is_workflow: counts.are_all_requests(), ..Terms::default() })
        }
    }
}

/// Prints the figures of `--as paper`, which needs the labels that the importer `llm-teams` writes.
fn print_paper_figures(console: &Console, runs: &[RecordedRun]) -> CommandResult {
    if let Some(label) = PAPER_LABELS.iter().find(|label| runs.iter().all(|run| run.label(label).is_empty())) {
        let message = format!("--as paper: no run has the label {label}; expected runs of the importer llm-teams");
        return Err(Failure::Usage(message));
    }
    console.emit_with_footer(&paper::figures(runs), None, None)
}

/// Groups the runs by their labels, and prints how each group compares with the baseline.
fn compare_groups(console: &Console, args: &AnalyzeArgs, sized: &SizedRuns, terms: Terms) -> CommandResult {
    let runs = &sized.runs[..];
    let by = if args.by.is_empty() { default_labels(sized) } else { args.by.clone() };
    check_label_names(runs, &by)?;

    let baseline = with_smallest_size(parse_baseline(&args.baseline, &by)?, sized, &by);
    check_baseline_values(runs, &baseline)?;
    let grouping = Grouping { by: by.clone(), baseline };

    let completed: Vec<&RecordedRun> = runs.iter().filter(|run| run.is_completed()).collect();
    let report = AnalyzeReport {
        runs: runs.len(),
        completed: completed.len(),
        groups: groups(runs, &grouping),
        findings: findings(&completed, &by),
        baseline: grouping.baseline,
        by,
        for_person_s: runs.iter().map(|run| run.for_person_s).sum(),
    };

    if let Some(path) = &args.page.html {
        let mut page = report.page_in(terms);
        page.footer(&report::footer_without_seed(&command()));
        console.write_html(path, page)?;
    }
    console.emit_with_footer(&Analysis { report: &report, terms }, None, None)
}

/// Checks that each label of `--by` occurs in some run.
fn check_label_names(runs: &[RecordedRun], by: &[String]) -> CommandResult {
    let mut known: Vec<&str> = runs.iter().flat_map(|run| run.labels.iter().map(|(name, _)| name.as_str())).collect();
    known.sort_unstable();
    known.dedup();
    if let Some(unknown) = by.iter().find(|name| !known.contains(&name.as_str())) {
        let message = format!("--by {unknown}: no run has this label; expected one of {}", known.join(", "));
        return Err(Failure::Usage(message));
    }
    Ok(())
}

/// Checks that each `LABEL=VALUE` of the baseline occurs in some run.
fn check_baseline_values(runs: &[RecordedRun], baseline: &CorpusBaseline) -> CommandResult {
    let CorpusBaseline::Labels(labels) = baseline else { return Ok(()) };
    for (name, value) in labels {
        let mut values: Vec<&str> = runs.iter().map(|run| run.label(name)).collect();
        values.sort_unstable();
        values.dedup();
        if !values.contains(&value.as_str()) {
            let message =
                format!("--baseline {name}={value}: no run has this value; expected one of {}", values.join(", "));
            return Err(Failure::Usage(message));
        }
    }
    Ok(())
}

/// Returns the labels that differ between runs. Requests at several concurrencies are always grouped by concurrency.
fn default_labels(sized: &SizedRuns) -> Vec<String> {
    if !sized.are_requests || sized.sizes().len() < 2 {
        return Grouping::by_what_differs(&sized.runs);
    }
    let mut labels = sized.conditions();
    labels.push(SIZE.to_owned());
    labels
}

/// Makes the smallest concurrency the baseline, if the requests are grouped by concurrency, none was recorded at a
/// concurrency of 1, and the baseline is `self`.
fn with_smallest_size(baseline: CorpusBaseline, sized: &SizedRuns, by: &[String]) -> CorpusBaseline {
    let is_by_size = sized.are_requests && by.iter().any(|name| name == SIZE);
    match sized.sizes()[..] {
        [smallest, _, ..] if smallest > 1 && is_by_size && baseline == CorpusBaseline::Own => {
            CorpusBaseline::Labels(vec![(SIZE.to_owned(), smallest.to_string())])
        }
        _ => baseline,
    }
}

/// Parses `self`, `solo`, or labels: `n=1,mode=alone`.
fn parse_baseline(text: &str, by: &[String]) -> Result<CorpusBaseline, Failure> {
    match text {
        "self" => Ok(CorpusBaseline::Own),
        "solo" => Ok(CorpusBaseline::Solo),
        labels => parse_labels(labels, by).map(CorpusBaseline::Labels).ok_or_else(|| {
            let expected = format!("self, solo, or LABEL=VALUE,.. of the labels {}", by.join(", "));
            Failure::Usage(format!("--baseline {labels}: expected {expected}"))
        }),
    }
}

/// Splits `n=1,mode=alone` into names and values. Returns `None` if a pair lacks `=` or its name is not in `by`.
fn parse_labels(text: &str, by: &[String]) -> Option<Vec<(String, String)>> {
    let mut labels = Vec::new();
    for pair in text.split(',') {
        let (name, value) = pair.split_once('=')?;
        let name = name.trim();
        if !by.iter().any(|label| label == name) {
            return None;
        }
        labels.push((name.to_owned(), value.trim().to_owned()));
    }
    Some(labels)
}
