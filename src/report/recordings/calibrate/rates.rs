//! Reports on a profile that was learned from recordings of attempts.

use serde_json::{Value, json};

use crate::problem::{one_line, plural};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::recordings::calibrate::calls::CallReport;
use crate::report::recordings::rates::{data, flags, words};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::ledger::counted;
use crate::scenario::{AgentRates, RecordedJob};
use crate::trace::attempts::AttemptLog;

/// The CSV columns of every profile of a team with a task list. Those after `base_s` describe only a learned policy.
const TEAM_COLUMNS: &str =
    "model runs completed calls base_s per_file_s sigma sigma_left sigma_runs lag1 tokens_per_second";

pub(crate) struct RatesReport<'a> {
    /// The report that has the keys of every simple profile.
    pub(crate) calls: CallReport<'a>,
    pub(crate) agents: &'a AgentRates,
    /// The largest of the recorded jobs, simulated with the profile.
    pub(crate) job: &'a RecordedJob,
    pub(crate) logs: &'a [&'a AttemptLog],
}

impl RatesReport<'_> {
    fn conflict_probability(&self) -> String {
        self.agents.conflict_probability.map_or_else(|| "unknown".to_owned(), |rate| number::percent_of(rate.value))
    }

    fn headline(&self) -> Vec<String> {
        let rates = format!(
            "A task takes {}, the error rate is {}, and the conflict probability is {}.",
            number::seconds(self.agents.latency.value),
            number::percent_of(self.agents.error_rate.value),
            self.conflict_probability()
        );
        let source = format!(
            "This was learned from {} in {}.",
            counted(self.agents.attempts, "attempt"),
            counted(self.logs.len(), "run")
        );
        let simulated = match self.job.check.simulated_seconds() {
            Some(seconds) => format!("gives {}", number::seconds(seconds)),
            None => "does not finish it".to_owned(),
        };
        let check = format!(
            "The {} took {} with {}; the profile {simulated}.",
            if self.logs.len() > 1 { "largest job" } else { "job" },
            number::seconds(self.job.seconds),
            plural(self.job.agents, "agent")
        );
        vec![rates, source, check]
    }

    fn assumptions(&self) -> Vec<String> {
        let mut items = words::assumptions(self.job, self.agents);
        if self.agents.conflict_probability.is_none() {
            items.push("tasks never conflict; try --conflict-probability 0,0.02,0.1 in the sweep".to_owned());
        }
        items
    }

    /// Returns the ranges of the recorded teams and jobs. The parallel fraction is that of the largest job.
    fn envelope(&self) -> Value {
        let agents = self.logs.iter().map(|log| log.agents);
        let tasks = self.logs.iter().map(|log| log.tasks.len());
        let parallel = self.job.parallel_fraction();
        json!({
            "agents": [agents.clone().min(), agents.max()], "tasks": [tasks.clone().min(), tasks.max()],
            "parallel_fraction": [parallel, parallel], "context": null,
        })
    }

    fn team_table(&self) -> Table {
        let profile = self.calls.profile;
        let mut row = vec![Cell::text(profile.model.as_deref().unwrap_or("unknown"))];
        row.extend([self.logs.len(), self.logs.len(), profile.calls].map(|count| Cell::count(count as u64)));
        row.push(Cell::shown(Some(profile.mean_seconds), number::seconds));

        let mut table = Table::new(TEAM_COLUMNS.split(' ').map(|key| Column::text(key, key)).collect());
        row.resize(table.columns().len(), Cell::default());
        table.push(row);
        for (key, rate) in
            [("error_rate", Some(self.agents.error_rate)), ("conflict_probability", self.agents.conflict_probability)]
        {
            table.push_column(Column::number(key, key), [Cell::shown(rate.map(|rate| rate.value), number::percent_of)]);
        }
        table
    }

    fn sweep_command(&self) -> String {
        format!("brooks sweep {} {}", flags::for_job(self.job), self.calls.profile_flag())
    }
}

impl Report for RatesReport<'_> {
    fn document(&self, _: Detail) -> Document {
        let mut document = Document::default();
        document.headline(self.headline()).gap();
        document.table(words::table(self.agents), TableFit::Wrap).gap();
        document.list("Assumed:", &self.assumptions()).gap();
        document.line("To find the best number of agents, run this with your own number of tasks:");
        document.verbatim(format!("  {}\n", one_line(&self.sweep_command())));
        document
    }

    fn json(&self) -> Value {
        let mut document = self.calls.json();
        document["way"] = "attempts".into();
        document["verdict"] = self.headline().into();
        document["limits"] = self.assumptions().into();
        document["next"] = self.sweep_command().into();
        document["models"][0]["runs"] = self.logs.len().into();
        document["models"][0]["completed"] = self.logs.len().into();
        document["models"][0]["envelope"] = self.envelope();
        document["rates"] = data::to_json(self.job, self.agents);
        if self.job.is_table() {
            document["requests"] = self.agents.tasks.into();
            document["log"]["calls_per_task"] = (self.agents.attempts as f64 / self.agents.tasks as f64).into();
        }
        document
    }

    fn csv(&self) -> String {
        if !self.job.is_table() {
            return self.team_table().to_csv();
        }
        let mut table = self.calls.table();
        let row = ["conflict probability", &self.conflict_probability(), "conflict_probability"];
        table.push(row.map(Cell::text).to_vec());
        table.to_csv()
    }
}
