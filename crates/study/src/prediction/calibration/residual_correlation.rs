//! Estimates how strongly the calls that a team makes at one step are slow or fast together.
//!
//! A residual is the logarithm of a call's latency over its expected latency. The estimate is the intraclass
//! correlation (Fisher 1925) of the residuals, and the classes depend on the recordings:
//!
//! - With recorded teams, a class holds the calls of one round.
//! - With single agents, a class holds the calls of several runs that wrote the same files, as agents with the same
//!   observation would.
//! - With single agents and preassigned tasks, the correlation is 0. The agents of such a team write different files,
//!   so the recordings contain no common factor beyond the run effect.

use std::collections::BTreeMap;

use crate::prediction::calibration::Demonstration;
use crate::scaling::stats;
use crate::scenario::learned_profile::COMMON;
use crate::team::RecordedCall;

/// Fewest calls with another call in their class. With fewer, the default correlation `COMMON` is used.
const MIN_CALLS: usize = 30;

struct Call {
    run: usize,
    agent: usize,
    /// The call's residual, minus the mean residual of its agent.
    residual: f64,
}

/// What the calls of one class have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum ClassKey {
    /// In a team: the run, and the position of the call among its agent's calls.
    Round { run: usize, position: usize },
    /// For single agents: the shape of the task graph, and the hash of the written files.
    SameFiles { graph_shape: u64, files: u64 },
}

/// Returns the correlation, from 0 to 1. `residual` is the logarithm of a call's latency over its expected latency.
pub(super) fn estimate(
    demonstrations: &[&Demonstration],
    is_dealt: bool,
    residual: &dyn Fn(&Demonstration, &RecordedCall) -> f64,
) -> f64 {
    let demonstrations =
        || demonstrations.iter().enumerate().filter(|(_, demonstration)| demonstration.is_dealt == is_dealt);
    let has_teams = demonstrations().any(|(_, demonstration)| demonstration.trajectories.len() > 1);
    if is_dealt && !has_teams {
        return 0.0;
    }

    let mut classes: BTreeMap<ClassKey, Vec<Call>> = BTreeMap::new();
    for (run, demonstration) in demonstrations() {
        let is_team = demonstration.trajectories.len() > 1;
        if has_teams && !is_team {
            continue;
        }
        for (agent, (calls, file_sets)) in demonstration.trajectories.iter().zip(&demonstration.wrote).enumerate() {
            let residuals: Vec<f64> = calls.iter().map(|call| residual(demonstration, call)).collect();
            let Some(mean) = stats::mean(residuals.iter().copied()) else { continue };
            for (position, (residual, &files)) in residuals.iter().zip(file_sets).enumerate() {
                let key = if has_teams {
                    ClassKey::Round { run, position }
                } else if files > 0 {
                    ClassKey::SameFiles { graph_shape: demonstration.work.shape, files }
                } else {
                    // The call wrote no file.
                    continue;
                };
                classes.entry(key).or_default().push(Call { run, agent, residual: residual - mean });
            }
        }
    }

    correlation(classes.values())
}

/// Returns the intraclass correlation of calls of different runs or agents. Each call has the same weight.
fn correlation<'c>(classes: impl Iterator<Item = &'c Vec<Call>>) -> f64 {
    let mut products = 0.0;
    let mut squares = 0.0;
    let mut calls = 0;
    for class in classes {
        for call in class {
            let mut peer_sum = 0.0;
            let mut peers = 0.0;
            for peer in class.iter().filter(|other| other.run != call.run || other.agent != call.agent) {
                peer_sum += peer.residual;
                peers += 1.0;
            }
            if peers > 0.0 {
                products += call.residual * peer_sum / peers;
                squares += call.residual * call.residual;
                calls += 1;
            }
        }
    }

    if calls < MIN_CALLS || squares <= 0.0 {
        return COMMON;
    }
    (products / squares).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Purpose, rng::Keys};

    /// Estimate from classes of three calls of different runs, with that correlation.
    fn estimated(common: f64, groups: usize) -> f64 {
        let mut stream = Keys::new(1, 2).stream(Purpose::RandomEffect, 3);
        let group = |_: usize| {
            let shared = stream.normal() * common.sqrt();
            (0..3)
                .map(|run| Call { run, agent: 0, residual: shared + stream.normal() * (1.0 - common).sqrt() })
                .collect()
        };
        let groups: Vec<Vec<Call>> = (0..groups).map(group).collect();
        correlation(groups.iter())
    }

    #[test]
    fn a_known_correlation_between_residuals_is_recovered() {
        for common in [0.0, 0.3, 0.6, 1.0] {
            let estimate = estimated(common, 3_000);
            assert!((estimate - common).abs() < 0.03, "{common}: {estimate}");
        }
        assert!((estimated(1.0, 9) - COMMON).abs() < 1e-12, "27 calls are too few");
        assert!((estimated(1.0, 10) - 1.0).abs() < 1e-9);
        // Calls of one agent are not compared with each other.
        let alone: Vec<Call> = (0..100).map(|_| Call { run: 0, agent: 0, residual: 1.0 }).collect();
        assert!((correlation(std::iter::once(&alone)) - COMMON).abs() < 1e-12);
    }
}
