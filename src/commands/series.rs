//! Answers for a *series*: a recording of one program at several sizes. Its rows are measured, not simulated.

use std::sync::Arc;

use crate::commands::agent_flag::invalid;
use crate::commands::answer::Answer;
use crate::commands::changes::{Changes, MODEL_FOR_ALL};
use crate::commands::limits::{parse_budget, parse_deadline};
use crate::experiment::Sweep;
use crate::experiment::result::is_agents;
use crate::prediction::series::{Budget, SeriesCurves, SeriesLimits};
use crate::problem::{Note, Problems};
use crate::report::sweeps::measured_series::SeriesAdvice;
use crate::scenario::{Node, PriceFile, ScenarioFile, TEAM_SIZE};

/// The keys that only steer a simulation, and so leave the question as it is.
const SIMULATION_KEYS: [&str; 3] = ["seed", "replications", "adaptive"];

/// A series, and what the user has asked of it.
#[derive(Clone)]
pub(crate) struct SeriesQuestion {
    pub(crate) series: Arc<SeriesCurves>,
    pub(crate) has_sizes: bool,
    pub(crate) options: SeriesOptions,
}

/// The values of `--deadline`, `--budget` and `--model`, as they were typed. They need no simulation.
#[derive(Clone, Debug, Default)]
pub(crate) struct SeriesOptions {
    pub(crate) deadline: Option<String>,
    pub(crate) budget: Option<String>,
    pub(crate) model: Option<String>,
}

impl SeriesOptions {
    pub(crate) fn limits(&self) -> Result<SeriesLimits, Problems> {
        let deadline = self.deadline.as_deref().map(parse_deadline).transpose();
        let budget = self.budget.as_deref().map(parse_series_budget).transpose();
        Ok(SeriesLimits {
            deadline: deadline.map_err(|why| invalid("deadline", &why))?,
            budget: budget.map_err(|why| invalid("budget", &why))?,
        })
    }
}

/// A rehearsal reads its budget before it knows its prices, so the text alone decides on the unit.
fn parse_series_budget(text: &str) -> Result<Budget, String> {
    let is_dollars = !text.contains("tok");
    parse_budget(text, is_dollars).map(if is_dollars { Budget::Dollars } else { Budget::Tokens })
}

impl SeriesQuestion {
    pub(crate) fn new(series: Arc<SeriesCurves>) -> SeriesQuestion {
        SeriesQuestion { series, has_sizes: false, options: SeriesOptions::default() }
    }

    /// Returns a key among the changes whose effect only a simulation can show.
    pub(super) fn simulated_key(changes: &Changes) -> Option<&str> {
        changes.paths().find(|path| !is_agents(path) && *path != MODEL_FOR_ALL && !SIMULATION_KEYS.contains(path))
    }

    pub(super) fn with(&self, changes: &Changes) -> SeriesQuestion {
        let mut question = self.clone();
        question.has_sizes |= changes.paths().any(is_agents);
        if let Some(model) = changes.model_for_all() {
            question.options.model = Some(model.to_owned());
        }
        question
    }

    /// Builds the rows. `pool` is the scenario of the largest run, with the sizes that the user has asked for. Another
    /// model is looked up in `prices`.
    pub(crate) fn advice(
        &self,
        pool: &ScenarioFile,
        prices: &PriceFile,
        command: &str,
    ) -> Result<SeriesAdvice, Problems> {
        let repriced = self.options.model.as_ref().map(|model| self.series.priced_as(model, prices)).transpose()?;
        let series = repriced.as_ref().unwrap_or(&self.series);
        let asked = if self.has_sizes { sizes_of(pool) } else { Vec::new() };
        let answer = series.answer(&asked, self.options.limits()?, &|sizes| simulate(pool, sizes))?;
        Ok(SeriesAdvice { answer, command: command.to_owned(), files: "FILE".to_owned(), missing: Vec::new() })
    }

    /// Returns the warning for a caller that simulates the largest run, instead of asking for the answer.
    pub(super) fn simulation_warning(&self) -> Note {
        let text = format!(
            "this is a series, and a simulation treats its run at size {} as a pool over fixed work; `brooks sweep` \
             and Python's advise show the measured sizes",
            self.series.first().largest().size
        );
        Note::warning("series-as-pool", text)
    }
}

impl Answer<'_> {
    pub(crate) fn for_series(advice: SeriesAdvice) -> Answer<'static> {
        let command = advice.command.clone();
        Answer::new(advice, &command)
    }
}

fn sizes_of(file: &ScenarioFile) -> Vec<u32> {
    let sizes: Vec<&Node> = match file.axes().iter().find(|axis| is_agents(&axis.path)) {
        Some(axis) => axis.values.iter().collect(),
        None => file.root().get(TEAM_SIZE).into_iter().collect(),
    };
    sizes.into_iter().filter_map(Node::whole).map(|size| size as u32).collect()
}

/// Returns the mean span of a pool's calls at each of the sizes.
fn simulate(pool: &ScenarioFile, sizes: &[u32]) -> Result<Vec<Option<f64>>, Problems> {
    let pool = pool.clone().without_time_outside_calls()?;
    let file = pool.with_axis("agents", &sizes.iter().map(u32::to_string).collect::<Vec<_>>().join(","))?;
    let result = Sweep::new(&file, file.replications()).stopping_early().run(&|_| ())?;
    let time_at = |size: &u32| Some(result.rows.iter().find(|row| row.agents == *size)?.makespan()?.mean);
    Ok(sizes.iter().map(time_at).collect())
}
