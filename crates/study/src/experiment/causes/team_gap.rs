//! Divides the gap between two teams into the part that exists with one agent and the part that the team adds.
//!
//! The gap is the slower team's mean time divided by the faster team's. If it is 4 for the teams and 2.5 with one agent
//! each, the team adds a factor of 1.6. Each cause is then switched off in all four, and is named for a part that
//! shrinks.

use crate::engine::math;
use crate::experiment::causes::contrast::TeamPair;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{Trial, TrialRun};
use crate::experiment::sweep::baseline_settings;
use crate::scaling::stats::paired_difference;
use crate::scenario::Baseline;

/// The most runs of each team without a cause. The noisy teams of the paper need that many.
const MOST_RERUNS: u64 = 100;
/// A confidence interval needs at least this many runs.
const FEWEST_RERUNS: u64 = 2;
/// Both sides must finish in this share of the replications. Fewer would say little about either.
const MIN_FINISHED_PAIRS: f64 = 0.25;
/// A factor that is closer to one than this is a tie.
const TIE: f64 = 0.01;
/// A cause is named if its removal takes away this share of a part, on a logarithmic scale.
const NAMED_SHARE: f64 = 0.25;
/// A part is said to disappear if a removal takes away this share of it.
const WHOLE_SHARE: f64 = 0.95;
const MOST_CAUSES: usize = 2;

/// Why one team takes longer than another.
pub struct TeamGap {
    /// The index of the slower team.
    pub slower: usize,
    pub runs: u64,
    /// The slower team's time divided by the faster team's. It is the product of the parts.
    pub factor: f64,
    /// The gap with one agent each. It is `None` for a stream or a workflow, and if one agent cannot do the job.
    pub alone: Option<GapPart>,
    /// The rest of the gap. It is `None` if both teams have only one agent.
    pub added: Option<GapPart>,
}

/// One factor of a gap.
pub struct GapPart {
    pub factor: f64,
    /// True if the factor differs from one beyond chance.
    pub is_clear: bool,
    /// The mean time of the slower and of the faster side.
    pub seconds: [f64; 2],
    /// The mean number of model calls of the slower and of the faster side.
    pub calls: [f64; 2],
    /// The main cause comes first. Causes are sought only for a part that clearly widens the gap.
    pub causes: Vec<GapCause>,
}

/// A cause whose removal shrinks a part of a gap.
pub struct GapCause {
    pub cause: Cause,
    /// The factor of the part if the cause is switched off on both sides.
    pub factor_without: f64,
    /// True if next to nothing of the part is left without the cause.
    pub is_whole: bool,
    /// True if the cause is an advantage of the faster side rather than a loss of the slower side.
    pub helps_faster: bool,
}

impl GapPart {
    /// Returns true if this part clearly makes the slower team slower.
    pub fn widens(&self) -> bool {
        self.is_clear && self.factor > 1.0
    }
}

/// The ratio of the times of two sides, or the quotient of two such ratios.
#[derive(Clone)]
struct TimeRatio {
    factor: f64,
    seconds: [f64; 2],
    calls: [f64; 2],
    /// For each replication, the logarithm of the factor plus that replication's deviation from it (the delta method),
    /// so that their mean has the factor's confidence interval. It is `None` unless all runs of the replication finish.
    logarithms: Vec<Option<f64>>,
}

impl TimeRatio {
    /// Compares the replications in which both sides finish. Returns `None` if there are too few of them.
    fn new(sides: [&[TrialRun]; 2]) -> Option<TimeRatio> {
        let pairs = sides[0].iter().zip(sides[1]);
        let finished: Vec<_> =
            pairs.clone().filter(|(first, second)| first.is_complete && second.is_complete).collect();
        let count = finished.len() as f64;
        if count < MIN_FINISHED_PAIRS * sides[0].len() as f64 {
            return None;
        }

        let mut seconds = [0.0; 2];
        let mut calls = [0.0; 2];
        for (first, second) in finished {
            for (index, run) in [first, second].into_iter().enumerate() {
                seconds[index] += run.time / count;
                calls[index] += run.calls() / count;
            }
        }

        let factor = seconds[0] / seconds[1];
        if !factor.is_normal() {
            return None;
        }
        let logarithms = pairs.map(|(first, second)| {
            let deviation = first.time / seconds[0] - second.time / seconds[1];
            (first.is_complete && second.is_complete).then(|| math::ln(factor) + deviation)
        });
        Some(TimeRatio { factor, seconds, calls, logarithms: logarithms.collect() })
    }

    fn divided_by(&self, other: &TimeRatio) -> TimeRatio {
        let pairs = self.logarithms.iter().zip(&other.logarithms);
        let logarithms = pairs.map(|(own, other)| own.zip(*other).map(|(own, other)| own - other)).collect();
        TimeRatio { factor: self.factor / other.factor, seconds: self.seconds, calls: self.calls, logarithms }
    }

    /// Returns true if the ratio differs from one beyond chance.
    fn is_clear(&self) -> bool {
        let mean = paired_difference(self.logarithms.iter().flatten().map(|&logarithm| (logarithm, 0.0)));
        let excludes_one =
            mean.is_some_and(|mean| if self.factor > 1.0 { mean.low() > 0.0 } else { mean.high() < 0.0 });
        excludes_one && (self.factor - 1.0).abs() >= TIE
    }

    fn widens(&self) -> bool {
        self.factor > 1.0 && self.is_clear()
    }

    fn into_part(self, mut causes: Vec<GapCause>) -> GapPart {
        let is_clear = self.is_clear();
        causes.sort_by(|a, b| a.factor_without.total_cmp(&b.factor_without));
        // Removing dependencies makes another job, so what the teams do is named before the shape of the job.
        causes.sort_by_key(|found| found.cause.is_about_tasks());
        causes.truncate(MOST_CAUSES);
        GapPart { factor: self.factor, is_clear, seconds: self.seconds, calls: self.calls, causes }
    }
}

/// Two sides with their runs under all causes.
struct MeasuredPair {
    pair: TeamPair,
    runs: [Vec<TrialRun>; 2],
}

impl MeasuredPair {
    fn new(subject: Subject<'_>, sides: [Trial; 2], runs: u64) -> Option<MeasuredPair> {
        let pair = TeamPair::new(subject, sides, |_| runs)?;
        let runs = pair.sides.each_ref().map(|side| side.run(0..runs, &pair.samplers));
        Some(MeasuredPair { pair, runs })
    }

    /// Returns the ratio of the first `count` runs, without the cause if one is given.
    fn ratio(&self, removed: Option<&Cause>, count: u64) -> Option<TimeRatio> {
        let [first, second] = [0, 1].map(|index| {
            let side = &self.pair.sides[index];
            let variant = without(side, removed);
            if variant.differs_from(side) {
                variant.run(0..count, &self.pair.samplers)
            } else {
                self.runs[index][..count as usize].to_vec()
            }
        });
        TimeRatio::new([first.as_slice(), second.as_slice()])
    }
}

/// The teams, with the slower one first, and the same sides with one agent each.
struct GapExperiment {
    teams: MeasuredPair,
    alone: Option<MeasuredPair>,
}

/// The gap and its parts under one switch.
struct Division {
    whole: TimeRatio,
    alone: Option<TimeRatio>,
    added: TimeRatio,
}

impl GapExperiment {
    fn divide(&self, removed: Option<&Cause>, count: u64) -> Option<Division> {
        let whole = self.teams.ratio(removed, count)?;
        let Some(pair) = &self.alone else {
            return Some(Division { added: whole.clone(), whole, alone: None });
        };
        let alone = pair.ratio(removed, count)?;
        Some(Division { added: whole.divided_by(&alone), whole, alone: Some(alone) })
    }

    /// Returns the causes to try. Taking a fixed assignment from the faster team would only turn it into another team,
    /// which explains nothing.
    fn candidates(&self) -> Vec<&Cause> {
        let [slower, _] = &self.teams.pair.sides;
        let is_tried =
            |cause: &&Cause| cause.kind.key != "assignment" || without(slower, [*cause]).differs_from(slower);
        self.teams.pair.causes.iter().filter(is_tried).collect()
    }

    /// Returns the causes of the part with one agent, and those of the added part.
    fn find_causes(&self, subject: Subject<'_>, runs: u64) -> (Vec<GapCause>, Vec<GapCause>) {
        let mut alone_causes = Vec::new();
        let mut added_causes = Vec::new();

        let candidates = self.candidates();
        let events = self.teams.pair.events + self.alone.as_ref().map_or(0, |alone| alone.pair.events);
        let affordable = subject.spare_runs(events) / candidates.len().max(1) as u64;
        let count = subject.stated_runs().unwrap_or(affordable.clamp(FEWEST_RERUNS, MOST_RERUNS)).min(runs);
        let Some(before) = self.divide(None, count) else { return (alone_causes, added_causes) };

        for cause in candidates {
            let Some(after) = self.divide(Some(cause), count) else { continue };
            if let (Some(with_cause), Some(without_cause)) = (&before.alone, &after.alone) {
                alone_causes.extend(explain(cause, with_cause, without_cause));
            }
            // The added part also shrinks if a removal only widens the gap with one agent. That is not an explanation.
            let narrowing = math::ln(before.whole.factor / after.whole.factor);
            if narrowing >= NAMED_SHARE * math::ln(before.added.factor) {
                added_causes.extend(explain(cause, &before.added, &after.added));
            }
        }
        (alone_causes, added_causes)
    }
}

/// Returns the cause if its removal takes a notable share from a part, beyond chance.
fn explain(cause: &Cause, before: &TimeRatio, after: &TimeRatio) -> Option<GapCause> {
    let change = before.divided_by(after);
    let share = math::ln(change.factor) / math::ln(before.factor);
    let is_named = before.factor > 1.0 && change.widens() && share >= NAMED_SHARE;

    let gain_of_slower = before.seconds[0] / after.seconds[0];
    let loss_of_faster = after.seconds[1] / before.seconds[1];
    is_named.then(|| GapCause {
        cause: cause.clone(),
        factor_without: after.factor,
        is_whole: share >= WHOLE_SHARE,
        helps_faster: loss_of_faster > gain_of_slower,
    })
}

impl Subject<'_> {
    /// Divides the gap between this team and `other` over `runs` runs. Returns `None` if neither team is clearly
    /// slower, if too few runs finish, or if the job is too large or a load of requests.
    pub fn divide_gap(self, other: Subject<'_>, runs: u64) -> Option<TeamGap> {
        let sides = [self.with(&[])?, other.with(&[])?];
        if sides.iter().any(|side| side.scenario.mechanisms.requests.is_some()) {
            return None;
        }
        let is_plain_job = sides.iter().all(|side| !side.has_arrivals && !side.is_workflow());
        let has_lone_agents = is_plain_job && sides.iter().all(|side| side.scenario.team.len() == 1);

        let mut teams = MeasuredPair::new(self, sides, runs)?;
        let mut subjects = [self, other];
        let slower = usize::from(teams.ratio(None, runs)?.factor < 1.0);
        if slower == 1 {
            teams.pair.sides.reverse();
            teams.runs.reverse();
            subjects.reverse();
        }
        // A team that mostly fails is not the faster one, however short its few finished runs are.
        let failures_of_faster = teams.runs[1].iter().filter(|run| !run.is_complete).count() as u64;
        if 2 * failures_of_faster > runs || !teams.ratio(None, runs)?.widens() {
            return None;
        }

        let alone = if is_plain_job && !has_lone_agents { measure_alone(subjects, runs) } else { None };
        let experiment = GapExperiment { teams, alone };
        let Division { whole, alone, added } = experiment.divide(None, runs)?;
        let (mut alone_causes, mut added_causes) = experiment.find_causes(self, runs);
        if !alone.as_ref().is_some_and(TimeRatio::widens) {
            alone_causes.clear();
        }
        if !added.widens() {
            added_causes.clear();
        }

        let alone = alone.map(|ratio| ratio.into_part(alone_causes));
        let rest = Some(added.into_part(added_causes));
        let (alone, added) = if has_lone_agents { (rest, None) } else { (alone, rest) };
        Some(TeamGap { slower, runs, factor: whole.factor, alone, added })
    }
}

/// Runs both sides with one agent each. Returns `None` if one agent cannot do the job.
fn measure_alone([slower, faster]: [Subject<'_>; 2], runs: u64) -> Option<MeasuredPair> {
    let settings = baseline_settings(&Baseline::Own);
    let one_agent: Vec<_> = settings.iter().map(|(path, value)| (*path, value)).collect();
    let pair = MeasuredPair::new(slower, [slower.with(&one_agent)?, faster.with(&one_agent)?], runs)?;
    pair.ratio(None, runs).is_some().then_some(pair)
}
