//! `brooks analyze`: metrics of recorded runs by group, with significance tests.

use crate::cli::args::{AnalyzeArgs, StudyPreset};
use crate::cli::console::{CommandResult, Console, Failure, command};
use crate::cli::{prices, traces};
use crate::corpus::{CorpusBaseline, Grouping, RecordedRun, findings, groups, paper};
use crate::report;
use crate::report::analyze::{Analysis, AnalyzeReport};
use crate::report::wording::terms::Terms;
use crate::team::Prices;
use crate::trace::read::RunCounts;

/// Labels required by the preset.
const PAPER_LABELS: [&str; 4] = ["model", "suite", "p", "architecture"];

pub(super) fn analyze(console: &Console, args: &AnalyzeArgs) -> CommandResult {
    let mut billing = prices::Billing::new(&args.prices)?;
    let (mut runs, mut counts) = (Vec::new(), RunCounts::default());
    traces::each(console, &args.traces, |trace| {
        let mut run = RecordedRun::from_trace(&trace, Prices::default());
        // Summaries leave out NaN, so an unknown cost does not lower a mean.
        run.metrics.cost = billing.bill(&trace).and_then(|bill| bill.total()).unwrap_or(f64::NAN);
        runs.push(run);
        counts.add(&trace);
        Ok(())
    })?;
    billing.print_notes(console);
    match args.preset {
        Some(StudyPreset::Paper) if args.page.html.is_some() => {
            Err(Failure::Usage("--html shows groups of runs; expected it without --as".to_owned()))
        }
        Some(StudyPreset::Paper) => as_paper(console, &runs),
        None => in_groups(console, args, &runs, Terms { is_workflow: counts.are_all_requests(), ..Terms::default() }),
    }
}

fn as_paper(console: &Console, runs: &[RecordedRun]) -> CommandResult {
    if let Some(label) = PAPER_LABELS.iter().find(|label| runs.iter().all(|run| run.label(label).is_empty())) {
        let message = format!("--as paper: no run has the label {label}; expected runs of the importer llm-teams");
        return Err(Failure::Usage(message));
    }
    console.emit_with_footer(&paper::figures(runs), None, None)
}

fn in_groups(console: &Console, args: &AnalyzeArgs, runs: &[RecordedRun], terms: Terms) -> CommandResult {
    let by = if args.by.is_empty() { Grouping::by_what_differs(runs) } else { args.by.clone() };
    let mut known: Vec<&str> = runs.iter().flat_map(|run| run.labels.iter().map(|(name, _)| name.as_str())).collect();
    known.sort_unstable();
    known.dedup();
    if let Some(unknown) = by.iter().find(|name| !known.contains(&name.as_str())) {
        let message = format!("--by {unknown}: no run has this label; expected one of {}", known.join(", "));
        return Err(Failure::Usage(message));
    }
    let grouping = Grouping { by: by.clone(), baseline: baseline(&args.baseline, &by)? };
    if let CorpusBaseline::Labels(labels) = &grouping.baseline {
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
    }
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
        console.write_html(path, report.page_in(report::footer_without_seed(&command()), terms).to_html())?;
    }
    console.emit_with_footer(&Analysis { report: &report, terms }, None, None)
}

/// Parses `self`, `solo`, or labels: `n=1,mode=alone`.
fn baseline(text: &str, by: &[String]) -> Result<CorpusBaseline, Failure> {
    match text {
        "self" => Ok(CorpusBaseline::Own),
        "solo" => Ok(CorpusBaseline::Solo),
        labels => {
            let pairs = labels.split(',').map(|pair| {
                let (name, value) = pair.split_once('=')?;
                let name = name.trim();
                by.iter().any(|label| label == name).then(|| (name.to_owned(), value.trim().to_owned()))
            });
            pairs.collect::<Option<Vec<_>>>().map(CorpusBaseline::Labels).ok_or_else(|| {
                let expected = format!("self, solo, or LABEL=VALUE,.. of the labels {}", by.join(", "));
                Failure::Usage(format!("--baseline {labels}: expected {expected}"))
            })
        }
    }
}
