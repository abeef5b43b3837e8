//! The answer to `optimal --objective load`: the requests per minute that the rate limits allow.
//!
//! The search simulates *trials* at several request rates. The capacity is the highest rate whose trial passed, which
//! means that few requests failed and that the deadline, if there is one, was met.
//!
//! A recording may not show whether calls share a model server and slow each other down. In that case `if_shared` holds
//! the capacity if they do, and the report gives a range.

use serde_json::{Value, json};

use crate::experiment::doubts::sentences;
use crate::experiment::requests::LimitUse;
use crate::prediction::what_if::{Capacity, FEWEST_FOR_INTERVAL, LoadTrial, NARROW, TOLERATED_FAILURES};
use crate::problem::{Note, one_line, plural};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::recordings::workflow::load::{bottleneck_name, limit_name, max_tokens_warning, per_minute};
use crate::report::recordings::workflow::{doubt, servers};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, csv};
use crate::report::sweeps::request_table::rate_number;
use crate::report::wording::outcome::between;
use crate::report::{footer, listed, with_header};
use crate::scenario::servers_text;

pub(crate) struct CapacityReport {
    pub(crate) capacity: Capacity,
    pub(crate) command: String,
}

/// Formats a time. Times from 10 s to 10 minutes stay in seconds, as deadlines are usually given.
fn seconds(value: f64) -> String {
    if (10.0..600.0).contains(&value) { format!("{} s", number::plain(value)) } else { number::seconds(value) }
}

impl CapacityReport {
    /// States the capacity and the limit that constrains it, or why there is no capacity.
    pub(crate) fn verdict(&self) -> String {
        let capacity = &self.capacity;
        if let Some(passed) = &capacity.passed {
            return self.describe_capacity(passed);
        }
        match &capacity.failed {
            Some(lightest_trial) => format!(
                "No load is possible: even at {}, {}.",
                per_minute(lightest_trial.rate),
                self.failure_reason(lightest_trial)
            ),
            None => "No capacity is given, because the simulation does not reproduce this recording.".to_owned(),
        }
    }

    /// Returns a text such as "Up to 40 requests a minute with p95 under 30 s. The token limit is the constraint."
    fn describe_capacity(&self, passed: &LoadTrial) -> String {
        let within =
            self.capacity.deadline.map_or(String::new(), |deadline| format!(" with p95 under {}", seconds(deadline)));
        // The rate keeps its three digits, because rounding could take it past the rate that failed.
        let max_rate = format!("{} a minute", plural(number::plain(passed.rate), "request"));
        let limit = self.constraint_name();
        match self.capacity.if_shared {
            Some((_, rate_if_shared)) => format!(
                "The capacity{within} could be anything from {} to {max_rate}, at which the {limit} is the constraint.",
                rate_number(rate_if_shared)
            ),
            None => format!("Up to {max_rate}{within}. The {limit} is the constraint."),
        }
    }

    /// Names the constraint: a rate limit, a set of slots, the model server or the deadline.
    fn constraint_name(&self) -> String {
        let is_at_server_limit = self.capacity.is_server_tightest && self.capacity.failed.is_none();
        if let Some(owner) = &self.capacity.tightest_slots
            && is_at_server_limit
        {
            return bottleneck_name(owner);
        }
        match self.capacity.binding() {
            Some(limit) => limit_name(limit),
            None if is_at_server_limit => "model server".to_owned(),
            None => "deadline".to_owned(),
        }
    }

    /// Returns the reasons to doubt the capacity, which come from gaps in the recording.
    pub(crate) fn doubts(&self) -> Vec<Note> {
        let capacity = &self.capacity;
        let shared = capacity.if_shared.as_ref().map(|(models, _)| {
            let names: Vec<_> =
                models.iter().map(|sharing| one_line(sharing.model.as_deref().unwrap_or("the model"))).collect();
            let names = listed(&names);
            let remedy = servers::remedy(models);
            format!("The recording cannot show whether calls to {names} slow each other down. {remedy}")
        });

        let candidates = [
            ("shared_server", "capacity", shared),
            ("small_sample", "capacity", self.sample_size_doubt()),
            ("unknown_speed", "time", doubt::unknown_speeds(&capacity.unknown_speeds)),
        ];
        candidates.into_iter().filter_map(|(kind, affects, text)| Some(Note::doubt(kind, affects, text?))).collect()
    }

    /// Describes how much the capacity could differ with another recording. Returns `None` if a model server may be
    /// shared, since that uncertainty matters more.
    fn sample_size_doubt(&self) -> Option<String> {
        let capacity = &self.capacity;
        if !capacity.is_found() || capacity.if_shared.is_some() {
            return None;
        }
        let recorded = capacity.recorded.as_ref()?.requests();
        let requests = plural(number::count(recorded as u64), "recorded request");
        let Some(interval) = capacity.interval else {
            return (recorded < FEWEST_FOR_INTERVAL)
                .then(|| format!("This rests on {requests}, too few for an interval; record 20 or more."));
        };

        let remedy = if interval.low <= 0.0 {
            " Some requests miss the deadline at any load; record more to tell how many.".to_owned()
        } else if interval.more_requests == 0 {
            String::new()
        } else {
            format!(
                " About {} more would narrow that to ±{}.",
                number::count(interval.more_requests),
                number::percent_of(NARROW)
            )
        };
        let [low, high] = [interval.low, interval.high].map(rate_number);
        Some(format!("From {requests}, the capacity is {low} to {high} (90 % interval).{remedy}"))
    }

    /// Explains why a trial did not pass.
    fn failure_reason(&self, trial: &LoadTrial) -> String {
        if !trial.is_complete {
            "the run stops at one of the scenario's limits".to_owned()
        } else if let Some(deadline) = self.capacity.deadline
            && self.capacity.is_late(trial)
        {
            format!("p95 is {}, over the deadline of {}", seconds(trial.p95), seconds(deadline))
        } else {
            format!("the limits fail {} of the requests", number::percent_of(trial.failed_share))
        }
    }

    /// Returns the headline: the verdict, the doubts about it, and the request times at the capacity.
    fn lines(&self) -> Vec<String> {
        let capacity = &self.capacity;
        let mut lines = vec![self.verdict()];
        lines.extend(sentences(&self.doubts()));

        if let Some(passed) = capacity.passed
            && capacity.if_shared.is_none()
        {
            let mut line =
                format!("Requests then take {} (median) and {} (p95).", seconds(passed.p50), seconds(passed.p95));
            // The failed trial has a higher rate, and shows what goes wrong beyond the capacity.
            if let Some(failed) = &capacity.failed {
                line = format!("{line} At {}, {}.", number::plain(failed.rate), self.failure_reason(failed));
            }
            lines.push(line);
        }
        if let Some([low, high]) = capacity.p95_range {
            let range = between(low, high, seconds);
            lines.push(format!(
                "Single runs at this load have a p95 of {range}; a higher workload.requests.count narrows that."
            ));
        }

        if capacity.is_trial_short() {
            let warning = "The trials are too short for a queue to build up, so this may be too high; raise workload.requests.count.";
            lines.push(warning.to_owned());
        }
        lines.extend(max_tokens_warning(&capacity.limits));
        lines
    }

    fn table(&self) -> Table {
        let mut columns = vec![Column::text("limit", "limit")];
        let titles = ["allows a minute", "a request uses", "requests at most", "used"];
        columns.extend(titles.map(|title| Column::number(title, title)));
        let mut table = Table::new(columns);
        for limit in &self.capacity.limits {
            table.push(vec![
                Cell::text(limit_name(limit)),
                Cell::shown(Some(limit.per_minute), number::plain),
                Cell::shown(Some(limit.per_request), number::plain),
                Cell::shown(Some(limit.sustained()), number::plain),
                Cell::shown(self.capacity.passed.map(|passed| passed.rate / limit.sustained()), number::percent),
            ]);
        }
        table
    }

    /// Returns notes on the method, the assumptions and the model servers.
    fn notes(&self) -> Vec<String> {
        let mut notes = vec![self.describe_method(), self.describe_assumptions()];
        if !self.capacity.servers.is_empty() {
            let basis = if self.capacity.has_fitted_servers { "Fitted to the recording" } else { "Stated" };
            notes.push(format!("{basis}: servers={}.", one_line(&servers_text(&self.capacity.servers))));
        }
        notes
    }

    /// Says what each trial simulates, and when it passes.
    fn describe_method(&self) -> String {
        let Capacity { recorded, requests, runs, concurrency, .. } = &self.capacity;
        let source = recorded.as_ref().map_or(String::new(), |recorded| match recorded.requests() {
            1 => ", all like the recorded one".to_owned(),
            count => format!(", drawn from the {} recorded ones", number::count(count as u64)),
        });
        let has_own_range = recorded.is_some() || self.capacity.p95_range.is_some();
        let noise = if has_own_range { "" } else { " Another seed moves the result by a few percent." };
        format!(
            "Simulated: {} requests at each rate{source}, at a concurrency of {concurrency}. A rate passes if the limits \
             fail at most {} of them.{noise}",
            number::count(*requests as u64 * runs),
            number::percent(TOLERATED_FAILURES),
        )
    }

    /// Returns a text such as "Assumed: requests arrive at random, load does not slow calls down, and no other traffic
    /// competes."
    fn describe_assumptions(&self) -> String {
        let (attempts, is_stated) = &self.capacity.attempts;
        let replaced = if self.capacity.replaces_arrivals { " (not by workload.requests.interarrival)" } else { "" };
        let attempts = plural(attempts, "attempt");
        let retries = if *is_stated { String::new() } else { format!(", a call has {attempts} (retry.attempts)") };
        let speed = if self.capacity.has_queues || self.capacity.if_shared.is_some() {
            ""
        } else {
            ", load does not slow calls down"
        };
        format!("Assumed: requests arrive at random{replaced}{retries}{speed}, and no other traffic competes.")
    }

    /// Names what limits the load, or returns `None` if no trial shows that.
    fn summary_limit(&self) -> Option<String> {
        let capacity = &self.capacity;
        if capacity.passed.is_some() {
            return Some(self.constraint_name());
        }
        let lightest_trial = capacity.failed.filter(|trial| trial.is_complete)?;
        Some(if capacity.is_late(&lightest_trial) { "deadline".to_owned() } else { self.constraint_name() })
    }

    /// Returns the main figures as a flat JSON object, which is also the one row of the CSV.
    fn summary(&self) -> Value {
        let capacity = &self.capacity;
        let passed = capacity.passed;
        let max_rate = match passed {
            Some(trial) => Some(trial.rate),
            // If even the lightest trial failed, the capacity is zero.
            None => capacity.failed.is_some().then_some(0.0),
        };
        json!({
            "requests_per_minute": max_rate,
            "limit": self.summary_limit(),
            "deadline_s": capacity.deadline,
            "request_p50_s": passed.map(|trial| trial.p50),
            "request_p95_s": passed.map(|trial| trial.p95),
            "failed_share": passed.map(|trial| trial.failed_share),
            "requests": capacity.requests,
            "concurrency": capacity.concurrency,
            "ci90_low": capacity.interval.map(|interval| interval.low),
            "ci90_high": capacity.interval.map(|interval| interval.high),
            "more_requests": capacity.interval.map(|interval| interval.more_requests),
            "if_server_shared": capacity.if_shared.as_ref().map(|&(_, rate_if_shared)| rate_if_shared),
        })
    }
}

impl Report for CapacityReport {
    fn document(&self, _: Detail) -> Document {
        let mut document = Document::titled(format!("{}: capacity", self.capacity.name));
        document.wrapped_headline(self.lines()).gap();
        if !self.capacity.limits.is_empty() {
            document.table(self.table(), TableFit::Wrap).gap();
        }
        document.paragraphs(self.notes()).footer(&footer(self.capacity.seed, &self.command));
        document
    }

    fn json(&self) -> Value {
        let contents = json!({
            "scenario": self.capacity.name, "objective": "load", "verdict": self.lines(), "capacity": self.summary(),
            "limits": self.capacity.limits.iter().map(limit_json).collect::<Value>(), "assumptions": self.notes(),
            "unreliable": self.capacity.is_unreliable(),
        });
        with_header(Some(self.capacity.seed), &self.command, contents)
    }

    fn csv(&self) -> String {
        let summary = self.summary();
        let fields = summary.as_object().into_iter().flatten().map(|(key, value)| (key.as_str(), csv_field(value)));
        let (keys, values): (Vec<&str>, Vec<String>) = fields.unzip();
        csv([keys, values.iter().map(String::as_str).collect()].into_iter())
    }
}

fn limit_json(limit: &LimitUse) -> Value {
    json!({
        "limit": limit_name(limit), "model": limit.model, "per_minute": limit.per_minute,
        "per_request": limit.per_request, "sustained_requests_per_minute": limit.sustained(),
    })
}

fn csv_field(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        number => number.to_string(),
    }
}
