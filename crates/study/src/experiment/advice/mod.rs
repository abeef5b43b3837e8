//! Recommends one team among those that were simulated.
//!
//! [`choose`] is the rule for teams of agents; it weighs time, cost and quality. `policy.rs` decides when another rule
//! takes its place.
//!
//! `advise` is a simpler rule that picks a team by one figure alone. It treats all teams within an "indifference zone"
//! of the best value as equally good, and prefers the smallest of them.

mod focus;
mod groups;
mod limits;
mod outcome;
mod policy;
mod race;
mod rule;
mod rule_inputs;
mod ties;

pub(crate) use focus::Correction;
pub use focus::Focus;
pub use groups::{SweepAdvice, group_rows, is_choice};
pub use limits::TeamLimits;
pub use outcome::TeamOutcome;
pub use policy::{Contest, Mismatch, Policy, RealRun, RunEvidence, Subject, TimeMetric};
pub(crate) use race::TeamRace;
pub use rule::{AdviceGoal, COMPLETING, Candidate, INDIFFERENCE, TeamChoice, choose, is_reliable};
pub use rule::{FastestAmong, QUALITY_TOLERANCE};
pub(crate) use rule_inputs::{Criterion, RuleInputs, RuleMetrics};
pub use ties::ties_in_time;
pub(crate) use ties::{ADVANTAGE_SLACK, Contender, TeamDecision};

/// A team that was tried.
#[derive(Clone, Copy, Debug)]
pub struct TriedTeam<'a> {
    /// Team size.
    pub agents: u32,
    /// Architecture, with its parameters.
    pub architecture: &'a str,
    /// Time, or another figure for which lower is better; `None` if no run completed.
    pub value: Option<f64>,
    /// Half-width of the 95 % interval of the value in a comparison; 0 if unknown.
    pub half_width: f64,
    /// False if the team completes too rarely, or breaks a limit.
    pub is_eligible: bool,
}

/// The advised team among those that were tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TeamAdvice {
    /// Index of the smallest team whose mean is within the indifference zone of the best.
    pub team: usize,
    /// Size of the smallest team of this architecture that may be as good, given the noise.
    pub least: u32,
    /// How larger teams compare with the advised one.
    pub larger: LargerTeams,
}

/// How teams larger than the advised one do. Except for `Worse`, only teams of the same architecture count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LargerTeams {
    /// None was tried.
    NotTried,
    /// None is better by more than the indifference zone; the largest one has this size.
    NoBetter(u32),
    /// A single agent is advised, and all eligible larger teams of any architecture lie outside the indifference zone.
    Worse,
    /// None completes often enough.
    Incomplete,
}

/// Picks a team by one figure alone. `zone` is the largest difference that does not matter, in the unit of the values.
/// Returns `None` if no team is eligible.
///
/// Within the zone, a smaller team is preferred to a better one. Among teams of equal size, the better one wins.
pub fn advise(teams: &[TriedTeam<'_>], zone: f64) -> Option<TeamAdvice> {
    let eligible = eligible_teams(teams);
    let best = eligible.iter().min_by(|a, b| a.value.total_cmp(&b.value))?;
    // The last term absorbs rounding errors.
    let zone_end = best.value + zone + 1e-9 * best.value.abs();

    let in_zone = eligible.iter().filter(|other| other.value <= zone_end);
    let advised = in_zone.min_by(|a, b| a.team.agents.cmp(&b.team.agents).then(a.value.total_cmp(&b.value)))?;

    let mut fewest_agents = advised.team.agents;
    for other in &eligible {
        let noise = other.team.half_width.hypot(best.team.half_width);
        let may_be_in_zone = other.value - noise <= zone_end;
        if other.team.architecture == advised.team.architecture && may_be_in_zone {
            fewest_agents = fewest_agents.min(other.team.agents);
        }
    }

    let larger = judge_larger_teams(advised.team, teams, &eligible, zone_end);
    Some(TeamAdvice { team: advised.index, least: fewest_agents, larger })
}

/// Returns the advice for a team that another rule has chosen. That rule has already weighed the smaller teams, and it
/// weighs more than one figure, so larger teams are never called worse.
pub(crate) fn advise_chosen(teams: &[TriedTeam<'_>], chosen: usize) -> TeamAdvice {
    let team = &teams[chosen];
    let larger = describe_larger_teams(team, teams, &eligible_teams(teams));
    TeamAdvice { team: chosen, least: team.agents, larger }
}

/// An eligible team that has a finite value.
struct EligibleTeam<'a> {
    /// Index among all teams that were tried.
    index: usize,
    team: &'a TriedTeam<'a>,
    value: f64,
}

fn eligible_teams<'a>(teams: &'a [TriedTeam<'a>]) -> Vec<EligibleTeam<'a>> {
    let mut eligible = Vec::new();
    for (index, team) in teams.iter().enumerate().filter(|(_, team)| team.is_eligible) {
        if let Some(value) = team.value.filter(|value| value.is_finite()) {
            eligible.push(EligibleTeam { index, team, value });
        }
    }
    eligible
}

/// Compares the teams that are larger than `advised` with it. `zone_end` is the highest value in the indifference zone.
fn judge_larger_teams(
    advised: &TriedTeam<'_>,
    tried: &[TriedTeam<'_>],
    eligible: &[EligibleTeam<'_>],
    zone_end: f64,
) -> LargerTeams {
    let larger: Vec<_> = eligible.iter().filter(|other| other.team.agents > advised.agents).collect();
    let are_all_worse = !larger.is_empty() && larger.iter().all(|other| other.value > zone_end);
    if advised.agents == 1 && are_all_worse {
        return LargerTeams::Worse;
    }
    describe_larger_teams(advised, tried, eligible)
}

/// Says how far the sizes of the advised architecture go beyond `advised`.
fn describe_larger_teams(
    advised: &TriedTeam<'_>,
    tried: &[TriedTeam<'_>],
    eligible: &[EligibleTeam<'_>],
) -> LargerTeams {
    let larger = eligible.iter().filter(|other| other.team.agents > advised.agents);
    let same_architecture = larger.filter(|other| other.team.architecture == advised.architecture);
    if let Some(largest) = same_architecture.map(|other| other.team.agents).max() {
        return LargerTeams::NoBetter(largest);
    }

    let was_tried = tried.iter().any(|team| team.architecture == advised.architecture && team.agents > advised.agents);
    if was_tried { LargerTeams::Incomplete } else { LargerTeams::NotTried }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn team(agents: u32, architecture: &str, value: f64) -> TriedTeam<'_> {
        TriedTeam { agents, architecture, value: Some(value), half_width: 0.0, is_eligible: true }
    }

    fn advised(teams: &[TriedTeam<'_>]) -> Option<(u32, u32, LargerTeams)> {
        let advice = advise(teams, 2.0)?;
        Some((advice.least, teams[advice.team].agents, advice.larger))
    }

    #[test]
    fn the_smallest_team_that_is_nearly_as_good_as_the_best_is_advised() {
        let claims = [(1, 300.0), (4, 110.0), (8, 101.0), (16, 100.0)].map(|(n, value)| team(n, "self_claim", value));
        assert_eq!(advised(&claims), Some((8, 8, LargerTeams::NoBetter(16))));
        assert_eq!(advised(&claims[..2]), Some((4, 4, LargerTeams::NotTried)));
        // A smaller team of another architecture is as good.
        let both = [claims.as_slice(), &[team(4, "preassigned", 101.5)]].concat();
        assert_eq!(advise(&both, 2.0).map(|advice| advice.team), Some(4));
    }

    #[test]
    fn noisy_results_extend_the_advised_range_to_smaller_teams() {
        let mut teams = [(4, 112.0), (6, 104.0), (8, 100.0), (12, 100.0)].map(|(n, value)| team(n, "a", value));
        for team in &mut teams {
            team.half_width = 2.0;
        }
        assert_eq!(advised(&teams), Some((6, 8, LargerTeams::NoBetter(12))));
    }

    #[test]
    fn unreliable_teams_are_never_advised() {
        let mut teams = [(1, 300.0), (4, 100.0), (8, 10.0)].map(|(n, value)| team(n, "a", value));
        teams[2].is_eligible = false;
        assert_eq!(advised(&teams), Some((4, 4, LargerTeams::Incomplete)));
        assert_eq!(advise(&teams[2..], 2.0), None);
        assert_eq!(advise(&[], 2.0), None);
    }

    #[test]
    fn one_agent_is_advised_where_every_team_is_worse() {
        let teams = [(1, 100.0), (2, 130.0), (4, 103.0)].map(|(n, value)| team(n, "a", value));
        assert_eq!(advised(&teams), Some((1, 1, LargerTeams::Worse)));
        let teams = [(1, 100.0), (2, 130.0), (4, 99.0)].map(|(n, value)| team(n, "a", value));
        assert_eq!(advised(&teams), Some((1, 1, LargerTeams::NoBetter(4))));
    }
}
