//! Words the rates that were learned from a recording of attempts, and what a prediction from them assumes.

use crate::problem::plural;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::recordings::rates::flags;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::ledger::{self, counted};
use crate::report::wording::outcome::between;
use crate::scenario::{AgentRates, Rate, RateEstimate, RecordedJob, RecordedRates, ScenarioFile};

const RANGE_METHOD: &str = "A likely range combines the uncertainty of the learned numbers with the spread between runs. \
    It leaves out changes from day to day, so it may hold fewer than 95 % of real runs.";

/// Adds the learned rates below the answer, and ends the document with the assumptions and the flags.
pub(crate) fn add_to(document: &mut Document, file: &ScenarioFile, detail: Detail) {
    let Some(rates) = file.rates() else { return };
    document.insert_after_opening(learned(file, rates, detail));
    document.end_section().append(closing(rates, detail));
}

/// Adds the same to a page, as its first section.
pub(crate) fn add_to_page(page: &mut Document, file: &ScenarioFile) {
    let Some(rates) = file.rates() else { return };
    let mut section = Document::default();
    section.heading("Learned from the recording");
    section.append(learned(file, rates, Detail::PAGE)).append(closing(rates, Detail::PAGE));
    page.open_sections_with(section);
}

/// Returns the same as sentences, for a front end with its own layout.
pub(crate) fn sentences(rates: &RecordedRates) -> Vec<String> {
    let mut lines = vec![describe_recording(rates)];
    for rate in Rate::ALL {
        let [name, value, range, evidence] = rate_row(&rates.agents, rate);
        let range = if range.is_empty() { range } else { format!(", likely {range}") };
        lines.push(format!("The {name} is {value}{range} ({evidence})."));
    }
    lines.push(format!("Assumed: {}.", assumptions(&rates.job, &rates.agents).join("; ")));
    lines
}

fn learned(file: &ScenarioFile, rates: &RecordedRates, detail: Detail) -> Document {
    let stated: Vec<Rate> = Rate::ALL.into_iter().filter(|&rate| file.states_rate(rate)).collect();
    let mut document = Document::default();
    document.gap().paragraphs([describe_recording(rates)]);
    document.paragraphs(rates.ledger.as_ref().and_then(|rows| ledger::line(rows, detail)));
    document.table(table(&rates.agents), TableFit::Wrap);
    if !stated.is_empty() {
        let names: Vec<String> = stated.into_iter().map(|rate| format!("the {}", name(rate))).collect();
        document.table_note(&format!("Your settings replace {}.", crate::report::listed(&names)));
    }
    document
}

fn closing(rates: &RecordedRates, detail: Detail) -> Document {
    let mut document = Document::default();
    document.list("Assumed:", &assumptions(&rates.job, &rates.agents));
    if !detail.is_screen() {
        document.paragraphs([RANGE_METHOD]);
    }
    // A front end offers these flags in its own way.
    if !detail.is_front_end() {
        document.line("For a job like it:");
        document.verbatim(format!("  brooks sweep {}\n", flags::for_job_and_agents(&rates.job, &rates.agents)));
    }
    document
}

fn describe_recording(rates: &RecordedRates) -> String {
    let job = &rates.job;
    format!(
        "Recorded: {} in {} by {} in {} (simulated: {}).",
        counted(job.tasks, "task"),
        counted(rates.agents.attempts, "attempt"),
        plural(job.agents, "agent"),
        number::seconds(job.seconds),
        job.check.simulated_seconds().map_or_else(|| "does not finish".to_owned(), number::seconds),
    )
}

/// Returns the three rates, followed by whatever else was learned.
pub(crate) fn table(agents: &AgentRates) -> Table {
    let mut rows = Vec::from(Rate::ALL.map(|rate| rate_row(agents, rate)));
    if let Some(seconds) = agents.repair_seconds {
        let evidence = "the work after conflicts".to_owned();
        rows.push(["time of a repair".to_owned(), number::seconds(seconds), String::new(), evidence]);
    }
    if let Some((per_minute, _)) = agents.rate_limit {
        let evidence = if agents.refusals > 0 { counted(agents.refusals, "refusal") } else { "waits".to_owned() };
        rows.push(["calls allowed a minute".to_owned(), number::count(per_minute), String::new(), evidence]);
    }

    let mut table = Table::new(vec![
        Column::text("figure", "learned"),
        Column::number("value", "value"),
        Column::text("range", "likely range"),
        Column::text("evidence", "from"),
    ]);
    for row in rows {
        table.push(row.map(Cell::text).to_vec());
    }
    table
}

fn name(rate: Rate) -> &'static str {
    match rate {
        Rate::Latency => "time of a task",
        Rate::Errors => "error rate",
        Rate::Conflicts => "conflict probability",
    }
}

/// Returns the name of a rate, its value, its range and its evidence.
fn rate_row(agents: &AgentRates, rate: Rate) -> [String; 4] {
    let Some(RateEstimate { value, low, high }) = agents.estimate(rate) else {
        return [name(rate), "unknown", "", "no tasks overlapped"].map(str::to_owned);
    };

    let show = if rate == Rate::Latency { number::seconds } else { number::percent_of };
    let range = if value > 0.0 { between(low, high, show) } else { format!("up to {}", show(high)) };
    let evidence = match rate {
        Rate::Latency => counted(agents.tasks, "first attempt"),
        Rate::Errors if agents.outside_conflicts > 0 => format!(
            "{} and {} without an overlap",
            counted(agents.errors - agents.outside_conflicts, "failure"),
            counted(agents.outside_conflicts, "conflict")
        ),
        Rate::Errors => counted(agents.errors, "failure"),
        Rate::Conflicts => {
            format!("{} in {}", counted(agents.conflicts, "conflict"), counted(agents.overlaps, "overlap"))
        }
    };
    [name(rate).to_owned(), show(value), range, evidence]
}

/// Lists what the recording cannot show.
pub(crate) fn assumptions(job: &RecordedJob, agents: &AgentRates) -> Vec<String> {
    let mut items = vec!["agents keep this pace in a team of any size".to_owned()];
    if agents.conflicts > 0 {
        items
            .push("all tasks conflict equally; if a few files cause most conflicts, large teams are slower".to_owned());
    }
    if job.is_table() && job.serial_tasks > 0 {
        items.push("the tasks that ran alone are serial, and all others are independent".to_owned());
    } else if job.is_table() {
        items.push("no task has to wait for another".to_owned());
    }
    if job.pause_seconds > 0.0 {
        let pause = number::seconds(job.pause_seconds);
        items.push(format!("a worker's usual pause of {pause} is part of each attempt"));
    }
    if job.failed_tasks > 0 {
        items.push(format!("every task gets done, although the recording gave up on {}", job.failed_tasks));
    }
    if agents.rate_limit.is_some() {
        items.push("the recorded rate limit stays, unless you state another or --set 'rate_limits=[]'".to_owned());
    } else if let Some(cap) = agents.cap {
        items.push(format!("the provider serves {} at once, as its refusals suggest", plural(cap, "call")));
    } else if agents.refusals > 0 {
        items.push(format!("no call is refused; {} did not show a rate limit", counted(agents.refusals, "refusal")));
    }
    items
}
