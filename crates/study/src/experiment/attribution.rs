//! Attribution of a difference in makespan to the uses of the agents' time.
//!
//! The time budget of a run adds up to its agents times its makespan. So the mean time of an agent in each use adds up to
//! the makespan, and the differences of the uses add up to the difference of the makespans.

use crate::record::{Ending, METRICS, Metric, Metrics};
use crate::scaling::Welford;
use crate::scaling::stats::{Interval, t95};

/// Uses of time, in the order in which they are shown: metrics of agent time.
pub const TIME_USES: [&str; 15] = [
    "work_s",
    "service_s",
    "coordination_s",
    "waiting_dependencies_s",
    "waiting_lead_s",
    "waiting_lock_s",
    "waiting_queue_s",
    "waiting_barrier_s",
    "waiting_messages_s",
    "waiting_backoff_s",
    "waiting_down_s",
    "waiting_none_s",
    "waiting_unknown_s",
    "lost_s",
    "rework_s",
];

/// Runs of one side of a comparison.
#[derive(Clone, Debug)]
pub struct SideRuns {
    /// Name of the side.
    pub label: String,
    /// Name of the architecture; empty if it is unknown.
    pub architecture: String,
    /// Figures of the runs.
    pub runs: Vec<Metrics>,
}

/// Contribution of one figure to a difference.
#[derive(Clone, Copy, Debug)]
pub struct Contribution {
    /// Mean of each side.
    pub means: [f64; 2],
    /// Second less first.
    pub difference: Interval,
}

/// Difference of two sides.
#[derive(Clone)]
pub struct TimeAttribution {
    /// Names of the sides.
    pub labels: [String; 2],
    /// Architectures of the sides; empty if they are unknown.
    pub architectures: [String; 2],
    /// Team sizes of the sides.
    pub agents: [u32; 2],
    /// Completed runs of each side; the others are left out.
    pub completed: [usize; 2],
    /// All runs of each side.
    pub runs: [usize; 2],
    /// True if run k of one side is compared with run k of the other, on the same random numbers.
    pub is_paired: bool,
    /// The makespan, seconds.
    pub makespan: Contribution,
    /// Mean time of an agent in each of [`TIME_USES`], seconds.
    pub uses: Vec<Contribution>,
    /// Further figures, with their metrics: calls, tokens, cost, quality.
    pub further: Vec<(&'static Metric, Contribution)>,
}

/// Compares two sides; none if no run of a side, or no pair, is completed.
pub fn attribute([first, second]: [&SideRuns; 2], is_paired: bool) -> Option<TimeAttribution> {
    let is_complete = |run: &&Metrics| run.ending == Ending::Completed;
    let completed = [first, second].map(|side| side.runs.iter().filter(is_complete).count());
    let pairs: Vec<(&Metrics, &Metrics)> =
        first.runs.iter().zip(&second.runs).filter(|(a, b)| is_complete(a) && is_complete(b)).collect();
    let sides: [Vec<&Metrics>; 2] = if is_paired {
        [pairs.iter().map(|pair| pair.0).collect(), pairs.iter().map(|pair| pair.1).collect()]
    } else {
        [first, second].map(|side| side.runs.iter().filter(is_complete).collect())
    };
    if sides.iter().any(Vec::is_empty) {
        return None;
    }
    let compare = |of: &dyn Fn(&Metrics) -> f64| {
        let moments = [0, 1].map(|side: usize| sides[side].iter().map(|run| of(run)).collect::<Welford>());
        let half_width = if is_paired {
            let differences: Welford = pairs.iter().map(|(a, b)| of(b) - of(a)).collect();
            differences.half_width(t95(differences.n()))
        } else {
            moments[0].half_width(t95(moments[0].n())).hypot(moments[1].half_width(t95(moments[1].n())))
        };
        let means = [moments[0].mean(), moments[1].mean()];
        Contribution { means, difference: Interval { estimate: means[1] - means[0], half_width } }
    };
    let metric = |name: &str| METRICS.iter().find(|metric| metric.name == name);
    let an_agents = |name: &&str| {
        let of = metric(name)?.of;
        Some(compare(&|run| of(run) / f64::from(run.agents.max(1))))
    };
    let further = ["llm_calls", "input_tokens", "output_tokens", "cost", "quality"].into_iter().filter_map(metric);
    Some(TimeAttribution {
        labels: [first.label.clone(), second.label.clone()],
        architectures: [first.architecture.clone(), second.architecture.clone()],
        agents: [first, second].map(|side| side.runs.first().map_or(0, |run| run.agents)),
        completed,
        runs: [first.runs.len(), second.runs.len()],
        is_paired,
        makespan: compare(&|run| run.makespan.as_secs()),
        uses: TIME_USES.iter().filter_map(an_agents).collect(),
        further: further.map(|metric| (metric, compare(&metric.of))).collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::ScenarioFile;
    use crate::scenario::library::no_files;
    use crate::simulation::simulate;

    fn side(label: &str, settings: &[(&str, &str)]) -> SideRuns {
        let settings: Vec<_> = settings.iter().map(|&(path, value)| (path.to_owned(), value.to_owned())).collect();
        let file = ScenarioFile::open("conflicts", &no_files()).and_then(|file| file.with(&settings));
        let scenario = file.and_then(|file| file.scenario()).expect("valid");
        let runs = (0..20).map(|run| simulate(&scenario, run)).collect();
        SideRuns { label: label.to_owned(), architecture: scenario.architecture_name, runs }
    }

    #[test]
    fn the_uses_of_time_add_up_to_the_difference() {
        let sides = [side("4 agents", &[("agents", "4")]), side("locks", &[("agents", "9"), ("consistency", "lock")])];
        for is_paired in [true, false] {
            let answer = attribute([&sides[0], &sides[1]], is_paired).expect("completed runs");
            let sum: f64 = answer.uses.iter().map(|of| of.difference.estimate).sum();
            assert!((sum - answer.makespan.difference.estimate).abs() < 1e-6, "{sum} {:?}", answer.makespan);
            assert!(sum.abs() > 1.0, "a difference is seen");
        }
    }

    #[test]
    fn a_side_does_not_differ_from_itself() {
        let own = side("own", &[]);
        let answer = attribute([&own, &own], true).expect("completed runs");
        assert!(answer.uses.iter().chain([&answer.makespan]).all(|of| of.difference.estimate == 0.0));
        assert!(attribute([&own, &SideRuns { runs: Vec::new(), ..own.clone() }], false).is_none());
    }
}
