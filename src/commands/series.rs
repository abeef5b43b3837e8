//! Answers for a *series*: a recording of one program at several sizes. Its rows are measured, not simulated.

use std::sync::Arc;

use crate::commands::answer::Answer;
use crate::commands::changes::Changes;
use crate::experiment::Sweep;
use crate::experiment::result::is_agents;
use crate::prediction::series::{MeasuredSeries, SeriesSweep};
use crate::problem::{Note, Problems};
use crate::report::sweeps::measured_series::SeriesAdvice;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// The keys that only steer a simulation, and so leave the question as it is.
const SIMULATION_KEYS: [&str; 3] = ["seed", "replications", "adaptive"];

/// A series, and whether the user has asked for sizes.
#[derive(Clone)]
pub(crate) struct SeriesQuestion {
    pub(crate) series: Arc<MeasuredSeries>,
    pub(crate) has_sizes: bool,
}

impl SeriesQuestion {
    /// Returns a key among the changes whose effect only a simulation can show.
    pub(super) fn simulated_key(changes: &Changes) -> Option<&str> {
        changes.paths().find(|path| !is_agents(path) && !SIMULATION_KEYS.contains(path))
    }

    pub(super) fn with(&self, changes: &Changes) -> SeriesQuestion {
        SeriesQuestion { has_sizes: self.has_sizes || changes.paths().any(is_agents), ..self.clone() }
    }

    /// Builds the rows. `pool` is the scenario of the largest run, with the sizes that the user has asked for.
    pub(crate) fn advice(&self, pool: &ScenarioFile, command: &str) -> Result<SeriesAdvice, Problems> {
        let asked = if self.has_sizes { sizes_of(pool) } else { Vec::new() };
        let sweep = SeriesSweep::new(Arc::clone(&self.series), &asked, &|sizes| simulate(pool, sizes))?;
        Ok(SeriesAdvice { sweep, command: command.to_owned(), files: "FILE".to_owned() })
    }

    /// Returns the warning for a caller that simulates the largest run, instead of asking for the answer.
    pub(super) fn simulation_warning(&self) -> Note {
        let text = format!(
            "this is a series, and a simulation treats its run at size {} as a pool over fixed work; `brooks sweep` \
             and Python's advise show the measured sizes",
            self.series.largest().size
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
