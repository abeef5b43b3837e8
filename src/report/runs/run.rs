//! The figures of one run, as JSON and CSV. `diagnosed_run.rs` lays out its screen.
//!
//! The run is compared with a *baseline*, which is one agent alone on the same work, and with the bounds on the speedup
//! that follow from the task graph.

use serde_json::{Map, Value};

use crate::engine::Time;
use crate::experiment::work_bounds::SerialShare;
use crate::experiment::{Laws, PointResult, WorkBounds, sweep};
use crate::record::{Ending, INCIDENTS, METRICS, Metric, Metrics, TimeBudget};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::runs::budget::waiting_json;
use crate::report::runs::reached_limit::{ReachedLimit, certain_failure};
use crate::report::wording::time_uses::{limits_of_run, where_time_went};
use crate::report::{json_interval, json_number, preamble, runs::token_parts};
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::BilledTokens;

/// A run with its baseline and bounds.
#[derive(Clone, Debug)]
pub struct RunReport {
    /// Scenario name.
    pub scenario: String,
    /// Architecture name in the registry.
    pub architecture: String,
    /// The seed.
    pub seed: u64,
    /// Command that repeats the run.
    pub command: String,
    /// Metrics of the run.
    pub run: Metrics,
    /// Metrics of one agent alone on the same work, if it was run.
    pub alone: Option<Metrics>,
    /// The name of the baseline in JSON and CSV: `self` or `solo`.
    pub baseline: String,
    /// The baseline in words.
    pub over: String,
    /// The architecture's name together with the parameters that the scenario gives it.
    pub protocol: String,
    /// The results of all replications of this team and of the baseline, as one point of a sweep, if they were run.
    pub point: Option<PointResult>,
    /// Work and span of the scenario, and the parallel fraction of Amdahl's law.
    pub work: WorkBounds,
    /// Names of the resources with a queue.
    pub queues: Vec<String>,
    /// True if tokens have a price.
    pub has_prices: bool,
    /// Cost by kind of token. `None` if agents have individual prices.
    pub bill: Option<[(&'static str, f64); 4]>,
    /// The limit at which the run stopped, unless it was the time limit.
    pub limit: Option<ReachedLimit>,
    /// If no attempt can succeed in this scenario, the change that is needed.
    pub certain_failure: Option<&'static str>,
    /// Cause of an incomplete run (see [`Witness`](crate::report::runs::witness::Witness)).
    pub witness: Option<String>,
    /// Anomalies, if there are any.
    pub anomalies: Option<String>,
}

impl RunReport {
    /// Describes how the run ended. Unlike the ending in JSON and CSV, this text names the limit that stopped the run.
    pub(crate) fn ending_in_words(&self) -> String {
        match (self.run.ending, &self.limit) {
            (Ending::OutOfTime, Some(limit)) => format!("stopped at {}", limit.name),
            (Ending::OutOfTime, None) => "out of time".to_owned(),
            (ending, _) => ending.name().to_owned(),
        }
    }

    /// Creates the report of a run of `scenario`, which was built from `file`. `alone` is the run of the baseline.
    pub fn new(
        file: &ScenarioFile,
        scenario: &Scenario,
        run: &Metrics,
        alone: Option<&Metrics>,
        command: String,
    ) -> RunReport {
        let run = *run;
        let alone = alone.copied();
        RunReport {
            scenario: scenario.name.clone(),
            architecture: scenario.architecture_name.clone(),
            seed: scenario.seed,
            command,
            run,
            alone,
            baseline: sweep::name_of(&file.baseline()).to_owned(),
            over: sweep::describe(&file.baseline()),
            protocol: file.root().key("architecture").map_or(scenario.architecture_name.clone(), sweep::label),
            point: None,
            work: WorkBounds {
                parallel_fraction: SerialShare::new(scenario).parallel_fraction(),
                ..WorkBounds::new(scenario)
            },
            queues: scenario.resources.iter().map(|resource| resource.name.clone()).collect(),
            has_prices: scenario.has_prices(),
            bill: bill(scenario, &run),
            limit: ReachedLimit::new(&scenario.limits, &run),
            certain_failure: certain_failure(&Spec::of(scenario), &run),
            witness: None,
            anomalies: None,
        }
    }

    /// Returns the baseline run if it completed and this run has more than one agent.
    pub(super) fn completed_alone(&self) -> Option<&Metrics> {
        self.alone.as_ref().filter(|alone| self.run.agents > 1 && alone.ending == Ending::Completed)
    }

    /// Returns one line on what limits the team's speed: the largest uses of time besides work.
    /// [`DiagnosedRun`](crate::report::DiagnosedRun) names the causes.
    pub fn limits(&self) -> String {
        where_time_went(limits_of_run(&self.run, &self.queues).into_iter().map(|limit| (limit.name, limit.share)))
    }

    /// Returns one line: the change without which the run cannot finish, if it is known.
    pub fn advice(&self) -> Option<String> {
        // More tokens, calls or rounds would not help a run that has stalled.
        let limit_advice = match &self.limit {
            Some(limit) if self.run.ending != Ending::Stalled => Some(limit.advice),
            _ => None,
        };
        let advice = self.certain_failure.or(limit_advice)?;
        Some(format!("what would help: {advice}"))
    }

    /// Returns a JSON document.
    pub fn to_json(&self) -> Value {
        let mut document = preamble(self.seed, &self.command);
        let mut put = |key: &str, value: Value| document.insert(key.to_owned(), value);
        put("scenario", self.scenario.as_str().into());
        put("agents", self.run.agents.into());
        put("architecture", self.architecture.as_str().into());
        put("ending", self.run.ending.name().into());
        put("witness", self.witness.as_deref().into());

        for (key, value) in self.measurement_entries() {
            put(key, value);
        }
        for (key, value) in self.speedup_entries() {
            put(key, value);
        }
        put("digest", self.run.digest().to_string().into());
        document.into()
    }

    /// Returns the JSON entries for the measurements of the run: the general metrics, the counts of incidents, the time
    /// budget, and the causes of waiting.
    fn measurement_entries(&self) -> [(&'static str, Value); 4] {
        let run = &self.run;
        let general_metrics = METRICS.iter().filter(|metric| !is_budget_metric(metric.name)).collect();
        // The causes of waiting have their own entry.
        let budget_metrics =
            METRICS.iter().filter(|metric| is_budget_metric(metric.name) && !is_waiting_cause(metric.name)).collect();
        let incident_counts: Map<String, Value> =
            INCIDENTS.iter().map(|row| (row.name.to_owned(), run.incidents.of(row.kind).into())).collect();
        [
            ("metrics", metrics_json(general_metrics, run)),
            ("incidents", incident_counts.into()),
            ("time_budget", metrics_json(budget_metrics, run)),
            ("waiting_by_cause", waiting_json(&run.budget.waiting_by_cause, &self.queues)),
        ]
    }

    /// Returns the JSON entries that compare the run with its baseline and with the bounds on the speedup.
    fn speedup_entries(&self) -> [(&'static str, Value); 7] {
        let laws = self.laws();
        let token_multiplier = self.completed_alone().and_then(|alone| token_parts::multiplier(&self.run, alone));
        let (mean_speedup, mean_speedup_runs) = match &self.point {
            Some(PointResult { speedup: Some(speedup), runs, .. }) => (json_interval(*speedup), Value::from(*runs)),
            _ => (Value::Null, Value::Null),
        };
        [
            ("speedup", self.speedup().map_or(Value::Null, json_number)),
            ("token_multiplier", token_multiplier.map_or(Value::Null, json_number)),
            ("mean_speedup", mean_speedup),
            ("mean_speedup_runs", mean_speedup_runs),
            ("baseline", self.baseline_name().into()),
            ("amdahl_bound", json_number(laws.amdahl)),
            ("work_span_bound", json_number(laws.work_span)),
        ]
    }

    /// Returns the name of the baseline, if the baseline was run.
    fn baseline_name(&self) -> Option<&str> {
        if self.alone.is_some() { Some(&self.baseline) } else { None }
    }

    /// Builds a table of one row with all figures.
    pub fn table(&self) -> Table {
        let run = &self.run;
        let mut fields = vec![
            (Column::text("scenario", "scenario"), Cell::text(&self.scenario)),
            (Column::text("architecture", "architecture"), Cell::text(&self.architecture)),
            (Column::number("agents", "agents"), Cell::count(u64::from(run.agents))),
            (Column::text("ending", "ending"), Cell { shown: self.ending_in_words(), ..Cell::text(run.ending.name()) }),
        ];
        fields.extend(METRICS.iter().map(|metric| metric_field(metric, run)));
        for incident in INCIDENTS {
            let count = u64::from(run.incidents.of(incident.kind));
            fields.push((Column::number(incident.name, incident.name), Cell::count(count)));
        }
        fields.extend(self.speedup_fields());
        fields.push((Column::number("seed", "seed"), Cell::text(self.seed.to_string())));
        fields.push((Column::text("digest", "digest"), Cell::text(run.digest().to_string())));

        let (columns, row): (Vec<Column>, Vec<Cell>) = fields.into_iter().unzip();
        let mut table = Table::new(columns);
        table.push(row);
        table
    }

    /// Returns the columns and cells for the speedup, its baseline and its bounds.
    fn speedup_fields(&self) -> [(Column, Cell); 4] {
        let laws = self.laws();
        let speedup_title = if self.baseline == "solo" { "speedup" } else { "speedup vs baseline" };
        [
            (Column::number("speedup", speedup_title), Cell::speedup(self.speedup())),
            (Column::text("baseline", "baseline"), Cell::optional(self.baseline_name(), Cell::text)),
            (Column::number("amdahl_bound", "Amdahl"), Cell::speedup(Some(laws.amdahl))),
            (Column::number("work_span_bound", "critical path"), Cell::speedup(Some(laws.work_span))),
        ]
    }

    /// Returns CSV: a header and a row with all figures.
    pub fn to_csv(&self) -> String {
        self.table().to_csv()
    }

    pub(in crate::report) fn laws(&self) -> Laws {
        Laws::new(&self.work, self.run.agents)
    }

    /// Returns the baseline's makespan divided by the team's makespan, if both runs completed.
    pub(in crate::report) fn speedup(&self) -> Option<f64> {
        let alone = self.alone.as_ref().filter(|alone| alone.ending == Ending::Completed)?;
        let is_comparable = self.run.ending == Ending::Completed && self.run.makespan > Time::ZERO;
        is_comparable.then(|| alone.makespan.as_secs() / self.run.makespan.as_secs())
    }
}

/// Splits the cost of a run by kind of token, if the scenario's prices apply to all calls. They do not if agents have
/// individual prices, if a prompt has reached a higher tier, or in a workflow, whose calls are priced separately.
fn bill(scenario: &Scenario, run: &Metrics) -> Option<[(&'static str, f64); 4]> {
    let has_uniform_prices =
        scenario.has_prices() && scenario.team_prices().by_agent.is_empty() && scenario.graph.script().is_none();
    let tokens = BilledTokens {
        input: run.input_tokens,
        cache_write: run.cache_write_tokens,
        cached_input: run.cached_tokens,
        output: run.output_tokens,
    };
    let has_surcharges = scenario.prices.cost(tokens).to_bits() != run.cost.to_bits();
    (has_uniform_prices && !has_surcharges).then(|| scenario.prices.bill(tokens))
}

/// Returns the column of a metric, and the cell with its value in `run`.
fn metric_field(metric: &Metric, run: &Metrics) -> (Column, Cell) {
    let cell = Cell::optional(metric.known(run), |value| Cell::number(value, shown(metric.unit, value)));
    (Column::number(metric.name, title(metric.name)), cell)
}

fn metrics_json(metrics: Vec<&Metric>, run: &Metrics) -> Value {
    let pairs =
        metrics.into_iter().map(|metric| (metric.name.to_owned(), metric.known(run).map_or(Value::Null, json_number)));
    Value::from(pairs.collect::<Map<_, _>>())
}

/// Returns a readable title for the most common metrics, and the name itself for any other metric.
pub(crate) fn title(name: &str) -> &str {
    match name {
        "makespan_s" => "time",
        "llm_calls" => "calls",
        "input_tokens" => "tokens in",
        "output_tokens" => "tokens out",
        other => other,
    }
}

/// Formats a metric's value for display. `unit` is the metric's unit, such as `s`, `tokens` or `$`.
pub(crate) fn shown(unit: &str, value: f64) -> String {
    match unit {
        "s" => number::seconds(value),
        "tokens" => number::tokens(value),
        "$" => number::money(value),
        _ if value.fract() == 0.0 && value >= 0.0 => number::count(value as u64),
        _ => number::significant(value),
    }
}

/// True if a metric is a part of the time budget or a cause of waiting.
fn is_budget_metric(name: &str) -> bool {
    if is_waiting_cause(name) {
        return true;
    }
    // The metric for a part of the budget is named after the part, with the suffix of seconds.
    let Some(name_without_unit) = name.strip_suffix("_s") else { return false };
    TimeBudget::default().parts().iter().any(|(part_name, _)| *part_name == name_without_unit)
}

/// True if a metric is a cause of waiting.
fn is_waiting_cause(name: &str) -> bool {
    name.starts_with("waiting_") && name != "waiting_s"
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{WaitCause, WaitingByCause};

    fn report() -> RunReport {
        let seconds = |s: u64| Time::from_us(s * 1_000_000);
        let mut waiting = WaitingByCause::default();
        waiting.add(WaitCause::Queue(0), seconds(40));
        waiting.add(WaitCause::Barrier, seconds(110));
        let run = Metrics {
            agents: 4,
            makespan: seconds(112),
            rounds: 9,
            idle_rounds: 1,
            llm_calls: 36,
            lost_claims: 10,
            conflicts: 17,
            conflicts_noticed: 12,
            failed_tests: 6,
            input_tokens: 214_300,
            reading_tokens: 41_000,
            history_tokens: 60_300,
            output_tokens: 31_200,
            cost: 1.1109,
            quality: 1.0,
            budget: TimeBudget {
                work: seconds(139),
                coordination: seconds(27),
                waiting: seconds(150),
                lost: seconds(94),
                rework: seconds(18),
                service: seconds(20),
                waiting_by_cause: waiting,
            },
            ..Metrics::default()
        };
        let alone = Metrics {
            agents: 1,
            makespan: seconds(151),
            cost: 0.42,
            input_tokens: 90_000,
            output_tokens: 10_000,
            ..Metrics::default()
        };
        RunReport {
            scenario: "paper-p09".to_owned(),
            architecture: "self_claim".to_owned(),
            seed: 42,
            command: "brooks run paper-p09 --agents 4 --architecture self_claim --seed 42".to_owned(),
            run,
            alone: Some(alone),
            baseline: "solo".to_owned(),
            over: "solo: one agent alone".to_owned(),
            protocol: "self_claim (claims: at_commit)".to_owned(),
            point: None,
            work: WorkBounds { work: 2000.0, span: 200.0, parallel_fraction: 0.9, amount: 2000.0 },
            queues: vec!["tests".to_owned()],
            bill: None,
            has_prices: true,
            limit: None,
            certain_failure: None,
            witness: None,
            anomalies: None,
        }
    }

    #[test]
    fn text_report_shows_the_answer_the_counts_and_the_command_to_repeat() {
        let expected = format!(
            "\
In this run, 4 agents take 1m 52s and cost $1.11. One agent takes 2m 31s and costs $0.42.

Calls         36, with 214 k tokens in and 31 k out.
Rounds        9, of which 1 completed no task.
Incidents     5 unnoticed conflicts and 10 lost claims.
Amdahl's law  In this run 4 agents reach 1.35x of the law's 3.08x (44 %).

Where the time went: waiting at the barrier 25 %, duplicated work 21 %, waiting in the queue tests 9 %.

seed 42 · brooks {} · repeat: brooks run paper-p09 --agents 4 --architecture self_claim --seed 42
",
            crate::report::VERSION
        );
        assert_eq!(report().to_text(), expected);
    }

    #[test]
    fn verdict_states_the_speedup_how_the_run_ended_and_the_team_size() {
        let mut report = report();
        report.alone = Some(Metrics { agents: 1, makespan: Time::from_secs(98.6), ..report.run });
        assert!(report.verdict().ends_with(": in this run, speedup 0.88x of at most 4.00x"), "{}", report.verdict());
        report.alone = Some(Metrics { agents: 1, makespan: Time::from_secs(504.0), ..report.run });
        assert!(
            report.verdict().ends_with("speedup 4.50x, above the bound of 4.00x for agents as fast as the baseline")
        );

        report.run.ending = Ending::Stalled;
        report.witness =
            Some("2 of 3 tasks done; everybody waits for \"parse\", which agent 1 claimed and forgot".to_owned());
        assert_eq!(
            report.verdict(),
            "stalled after 1m 52s with 4 agents, self_claim (claims: at_commit): 2 of 3 tasks done; everybody waits for \"parse\", which agent 1 claimed \
             and forgot"
        );
        assert_eq!(report.to_json()["speedup"], Value::Null);

        report.run = Metrics { agents: 1, makespan: Time::from_secs(60.0), ..Metrics::default() };
        assert_eq!(report.verdict(), "done in 1m 00s with 1 agent; the critical path allows a team at most 10.0x");
        report.run.budget.work = Time::from_secs(60.0);
        assert_eq!(report.limits(), "where the time went: nearly all of it is work");
    }

    #[test]
    fn json_and_csv_keep_their_stable_keys() {
        let json = report().to_json();
        let keys = |value: &Value| -> Vec<String> { value.as_object().expect("an object").keys().cloned().collect() };
        for key in
            ["schema_version", "brooks", "seed", "command", "scenario", "agents", "architecture", "ending", "digest"]
        {
            assert!(!json[key].is_null(), "{key}");
        }
        for key in "makespan_s rounds idle_rounds llm_calls messages_sent deliveries concurrent_writes rewrites_any \
                    rewrites_cross_agent temporal_violations failed_tests straggler_gap_s barrier_waste input_tokens \
                    output_tokens cost quality"
            .split_whitespace()
        {
            assert!(json["metrics"][key].is_number(), "{key}");
        }

        let parts = ["work_s", "service_s", "coordination_s", "waiting_s", "lost_s", "rework_s"];
        assert_eq!(keys(&json["time_budget"]), parts);
        assert_eq!(
            json["waiting_by_cause"].to_string(),
            r#"{"dependencies_s":0,"lead_s":0,"lock_s":0,"queue_s":{"tests":40},"barrier_s":110,"messages_s":0,"backoff_s":0,"down_s":0,"none_s":0}"#
        );
        assert!(json["metrics"]["waiting_barrier_s"].is_null() && json["metrics"]["conflicts_noticed"] == 12);
        assert_eq!(json["metrics"]["llm_calls"].to_string(), "36");

        let csv = report().to_csv();
        assert!(csv.starts_with("scenario,architecture,agents,ending,makespan_s,rounds,"));
        assert!(csv.lines().nth(1).is_some_and(|row| row.starts_with("paper-p09,self_claim,4,completed,112,9,1,36,")));
        assert!(report().to_markdown().starts_with("**In this run, 4 agents take 1m 52s"));
    }
}
