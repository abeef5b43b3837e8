//! Doubts: warnings that accompany an answer when its figures rest on something that the input leaves open, or that the
//! model leaves out. An example is the assumption that reviewers err independently.
//!
//! A command's question covers one or more points. A point is a combination of settings, such as one team size with one
//! architecture. Each function `of_*` returns the doubts about one subject.

use std::collections::BTreeMap;

use crate::experiment::advice::{RunEvidence, Subject};
use crate::experiment::independent_errors::assumes_independence;
use crate::problem::{Note, one_line};
use crate::scaling::votes::shared_difficulty::TYPICAL_CORRELATION;
use crate::scenario::{Node, Rate, ScenarioFile};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::Profile;

/// The maximum number of points that are sampled from a question, in addition to the advised point.
const MOST_POINTS: usize = 12;
/// Once this share of outputs has undetected errors, quality can decide between architectures.
const NOTABLE_ERRORS: f64 = 0.05;

const CONFLICTS_UNKNOWN: &str = "conflicts_unknown";
const INDEPENDENT_REVIEWERS: &str = "independent_reviewers";
const INDEPENDENT_VOTES: &str = "independent_votes";
const LEAD_ERRORS: &str = "lead_errors";
const PLAN_QUALITY: &str = "plan_quality";
/// The kinds of doubts about teams, in the order in which they are shown.
const TEAM_KINDS: [&str; 4] = [INDEPENDENT_REVIEWERS, INDEPENDENT_VOTES, LEAD_ERRORS, PLAN_QUALITY];

/// The paths and values of a point.
pub(crate) type PointSettings = Vec<(String, Node)>;

/// Returns the key of the default that a doubt concerns, if there is one.
pub fn assumed_key(doubt: &Note) -> Option<&'static str> {
    match doubt.code() {
        INDEPENDENT_REVIEWERS => Some("verification.correlation"),
        INDEPENDENT_VOTES => Some("error_correlation"),
        _ => None,
    }
}

/// Returns the text of each doubt.
pub fn sentences(doubts: &[Note]) -> Vec<String> {
    doubts.iter().map(|doubt| doubt.text().to_owned()).collect()
}

/// Returns the doubts about a question on teams of agents.
///
/// `all_points` holds the number of the question's points, and a function that returns the point with a given index.
/// Only the `advised` point and an evenly spaced sample are examined. `is_about_quality` is true if the user asks about
/// quality, whatever the scenario's `metric` is. A scripted workflow gets none of these doubts.
pub fn of_teams(
    file: &ScenarioFile,
    all_points: (usize, &dyn Fn(usize) -> Option<PointSettings>),
    advised: Option<usize>,
    is_about_quality: bool,
) -> Vec<Note> {
    let (point_count, point_at) = all_points;
    let points: Vec<PointSettings> = sampled_indices(point_count, advised).into_iter().filter_map(point_at).collect();
    // Building a scenario takes long if its workload is large, so that is avoided where no doubt can arise.
    if !may_have_doubts(file, &points) || file.workflow().is_some() {
        return of_learned_rates(file);
    }

    let teams: Vec<SampledTeam<'_>> = points.iter().filter_map(|point| SampledTeam::build(file, point)).collect();
    let specs: Vec<Spec<'_>> = teams.iter().map(|team| Spec::of(&team.scenario)).collect();
    let has_quality_metric = matches!(file.root().key("metric").and_then(Node::text), Some("quality" | "all_right"));
    // If a team is advised, only the lead of that team matters. `sampled_indices` puts the advised point first.
    let lead_candidates = if advised.is_some() { specs.get(..1).unwrap_or_default() } else { &specs[..] };

    let doubts = [
        independent_reviewers_doubt(file, &teams),
        independent_votes_doubt(file, &points, &teams),
        weak_lead_doubt(lead_candidates, &specs),
        plan_quality_doubt(&specs, is_about_quality || has_quality_metric),
    ];
    of_learned_rates(file).into_iter().chain(doubts.into_iter().flatten()).collect()
}

/// Returns the doubts about what a recording of attempts could not show.
fn of_learned_rates(file: &ScenarioFile) -> Vec<Note> {
    let Some(rates) = file.rates() else { return Vec::new() };
    let mut doubts = Vec::new();
    if rates.agents.conflict_probability.is_none() && !file.states_rate(Rate::Conflicts) {
        let text = "No recorded tasks overlapped, so this assumes no conflicts; try --conflict-probability 0.02.";
        doubts.push(Note::doubt(CONFLICTS_UNKNOWN, "time", text));
    }
    if rates.job.is_table() && rates.job.agents == 1 {
        let text = "The log had one worker, so speedups hold only if no task needs the one before it.";
        doubts.push(Note::doubt("inferred_tasks", "time", text));
    }
    doubts
}

/// A sampled point, with the scenario at that point.
struct SampledTeam<'a> {
    point: &'a PointSettings,
    scenario: Scenario,
}

impl<'a> SampledTeam<'a> {
    /// Returns `None` if the scenario is invalid at the point.
    fn build(file: &ScenarioFile, point: &'a PointSettings) -> Option<SampledTeam<'a>> {
        let settings: Vec<_> = point.iter().map(|(path, value)| (path.as_str(), value)).collect();
        let scenario = file.at(&settings).ok()?;
        Some(SampledTeam { point, scenario })
    }
}

/// Returns the `advised` index, followed by up to `MOST_POINTS` other indices that are evenly spaced below `count`.
fn sampled_indices(count: usize, advised: Option<usize>) -> Vec<usize> {
    let sample_size = count.min(MOST_POINTS);
    let mut indices = Vec::from_iter(advised);
    let gaps = sample_size.saturating_sub(1).max(1);
    for step in 0..sample_size {
        let last_index = count - 1;
        let index = step * last_index / gaps;
        if Some(index) != advised {
            indices.push(index);
        }
    }
    indices
}

/// Returns true if the scenario or one of the points has a setting from which a doubt about teams can arise.
fn may_have_doubts(file: &ScenarioFile, points: &[PointSettings]) -> bool {
    let root = file.root();
    let sets_relevant_key = ["verification", "agreement", "team.members"].iter().any(|path| root.get(path).is_some());
    let has_independent_agents = root.key("architecture").and_then(Node::text) == Some("independent");
    let varies_relevant_key = points.iter().flatten().any(|(path, _)| can_raise_doubt(path));
    sets_relevant_key || has_independent_agents || varies_relevant_key
}

/// Returns a doubt if a team has several reviewers whose errors are independent by default.
fn independent_reviewers_doubt(file: &ScenarioFile, teams: &[SampledTeam<'_>]) -> Option<Note> {
    let has_independent_reviewers = teams
        .iter()
        .any(|team| !sets_reviewer_correlation(file, team.point) && has_fallible_panel(&Spec::of(&team.scenario)));
    if !has_independent_reviewers {
        return None;
    }
    let text = "Assumed: independent reviewers, which was 9 points too hopeful on real verdicts. \
                A verification.correlation of 0.4 to 0.55 fits those.";
    Some(Note::doubt(INDEPENDENT_REVIEWERS, "quality", text))
}

/// Returns a doubt if a team votes on answers whose errors are independent by default.
fn independent_votes_doubt(file: &ScenarioFile, points: &[PointSettings], teams: &[SampledTeam<'_>]) -> Option<Note> {
    let states_correlation = file.pilot().is_some()
        || file.root().key("error_correlation").is_some()
        || points.iter().flatten().any(|(path, _)| path == "error_correlation");
    if states_correlation || !teams.iter().any(|team| assumes_independence(&team.scenario)) {
        return None;
    }
    let text = format!(
        "The vote assumes independent errors. Real models often err together (error_correlation {TYPICAL_CORRELATION})."
    );
    Some(Note::doubt(INDEPENDENT_VOTES, "quality", text))
}

/// Returns true if the setting at `path` can affect one of the doubts about teams.
fn can_raise_doubt(path: &str) -> bool {
    let keys = ["verification", "agreement", "architecture", "members", "profile"];
    path.split(['.', '[']).any(|segment| keys.contains(&segment))
}

/// Returns true if the scenario or the point sets the correlation of reviewers. A point may set it by its path, or
/// inside a mapping such as `{ correlation: 0.5 }`.
fn sets_reviewer_correlation(file: &ScenarioFile, point: &PointSettings) -> bool {
    file.root().get("verification.correlation").is_some()
        || point.iter().any(|(path, value)| path == "verification.correlation" || value.key("correlation").is_some())
}

/// Converts the result of [`of_teams`] to the form in which it is stored: a map from each kind to its text.
pub fn by_kind(doubts: Vec<Note>) -> BTreeMap<String, String> {
    doubts.into_iter().map(|doubt| (doubt.code().to_owned(), doubt.text().to_owned())).collect()
}

/// Rebuilds the doubts about teams from the map that [`by_kind`] made.
pub(crate) fn restored(texts: &BTreeMap<String, String>) -> Vec<Note> {
    let mut doubts = Vec::new();
    for kind in TEAM_KINDS {
        if let Some(text) = texts.get(kind) {
            doubts.push(Note::doubt(kind, "quality", text));
        }
    }
    doubts
}

/// Returns a doubt if a team has more agents than a recorded session had, and the dependencies between the session's
/// tasks are only inferred. The larger team may then run tasks at once that really depend on each other.
pub fn of_task_order(subject: Subject, agents: u32) -> Option<Note> {
    let Subject::Session { proven_agents: Some(recorded_agents), .. } = subject else { return None };
    if agents <= recorded_agents {
        return None;
    }
    let text = "Speedups are upper limits: a task may have needed what an earlier one found, such as a failing test.";
    Some(Note::doubt("inferred_tasks", "time", text))
}

/// Returns a doubt if the simulated time of a session is far from the recorded time.
pub fn of_reproduction(subject: Subject) -> Option<Note> {
    let Subject::Session { mismatch: Some(_), .. } = subject else { return None };
    let text = "These figures are unreliable: the simulation does not reproduce the recorded time to within a third.";
    Some(Note::doubt("unreproduced", "time", text))
}

/// Returns a doubt if the subject is a real run that supports no prediction of other teams.
pub fn of_real_run(subject: Subject) -> Option<Note> {
    let run = subject.real_run()?;
    if run.is_repeated {
        let ending = if run.evidence == RunEvidence::Unfinished { " The recorded run did not finish." } else { "" };
        let text = format!(
            "One run cannot show whether another size is faster, so every row repeats the recorded time and tokens. \
             Their spread and all other figures are simulated.{ending}"
        );
        return Some(Note::doubt("unpredicted", "time", text));
    }

    let reason = match run.evidence {
        _ if run.is_outside_policy => {
            "the agents' decisions were learned under another architecture, so their times and failures here say \
             nothing about real agents"
        }
        RunEvidence::Assigned if run.is_changed => "only changes of the team size were compared with real teams",
        RunEvidence::Assigned => return None,
        RunEvidence::Claimed => "for claiming agents, no simulation predicted real teams better than \"no change\"",
        RunEvidence::Unlisted => "the task list is missing, so the tasks and their order are guessed",
        RunEvidence::Unmatched => "too few of the listed tasks can be matched to the recorded calls",
        RunEvidence::Unassigned => "the recording does not say that its tasks were assigned",
        RunEvidence::Unfinished => "the recorded run did not finish, and a successful run may take more or less time",
    };
    Some(Note::doubt("unconfirmed", "time", format!("One run cannot confirm these simulated figures: {reason}.")))
}

/// Returns the doubt about a single agent that often fails under a policy that was learned from one session.
pub(crate) fn of_learned_single_agent() -> Note {
    let text = "The policy that was learned from this run may not cover an agent that works alone, so its failures \
                say nothing about a real agent.";
    Note::doubt("learned_alone", "time", text)
}

/// Returns the doubt about a deadline for tasks that arrive over time. The deadline applies to all tasks together, but
/// users often mean it for each task.
pub fn of_stream_deadline() -> Note {
    let text = "--deadline times the whole stream, up to its last task. To limit the time of each task, use brooks optimal \
                --response-time.";
    Note::doubt("whole_stream", "time", text)
}

/// Returns true if a review takes several calls, and their verdicts are random.
fn has_fallible_panel(spec: &Spec<'_>) -> bool {
    let Some(review) = spec.rules.quality.verification else { return false };
    review.calls() > 1 && (is_uncertain(review.recall) || is_uncertain(review.false_positives))
}

fn is_uncertain(probability: f64) -> bool {
    probability > 0.0 && probability < 1.0
}

/// Returns true if the lead errs more often than one of its workers, or than a different profile in `compared`.
fn has_weak_lead(spec: &Spec<'_>, compared: &[Spec<'_>]) -> bool {
    let lead: &Profile = &spec.team[0].profile;
    let others = compared.iter().flat_map(|other| other.team).filter(|agent| agent.profile.name != lead.name);
    spec.team.iter().chain(others).any(|agent| lead.fallibility.error_rate > agent.profile.fallibility.error_rate)
}

/// Returns a doubt about the first candidate that has a weak lead.
fn weak_lead_doubt(candidates: &[Spec<'_>], specs: &[Spec<'_>]) -> Option<Note> {
    let mut teams_with_lead = candidates.iter().filter(|spec| spec.is_team() && spec.architecture.spec().has_lead);
    let weakly_led_team = teams_with_lead.find(|spec| has_weak_lead(spec, specs))?;
    let text = format!(
        "Not modelled: a lead's errors. Here {} plans and judges as well as any model; test that before you rely on it.",
        one_line(&weakly_led_team.team[0].profile.name)
    );
    Some(Note::doubt(LEAD_ERRORS, "quality", text))
}

/// Returns a doubt if several architectures are compared and quality matters. The model ignores that one architecture
/// may plan the job better than another.
fn plan_quality_doubt(specs: &[Spec<'_>], is_about_quality: bool) -> Option<Note> {
    let teams: Vec<&Spec<'_>> = specs.iter().filter(|spec| spec.is_team()).collect();
    let first_architecture = teams.first()?.architecture_name;
    let compares_architectures = teams.iter().any(|spec| spec.architecture_name != first_architecture);

    let mut fallibilities = teams.iter().flat_map(|spec| spec.team).map(|agent| &agent.profile.fallibility);
    let has_notable_errors = fallibilities.any(|rates| rates.error_rate * (1.0 - rates.detection) >= NOTABLE_ERRORS);
    let quality_matters = is_about_quality || has_notable_errors;

    let text =
        "Not modelled: the quality of plans. Every architecture does the same tasks, however it would divide the job.";
    (compares_architectures && quality_matters).then(|| Note::doubt(PLAN_QUALITY, "quality", text))
}
