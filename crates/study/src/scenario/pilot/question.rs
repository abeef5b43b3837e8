//! Reads the question that a pilot's scenario asks: which teams, voting rules and numbers of votes to compare.
//!
//! A pilot is a set of graded answers. A question that changes only a few keys is answered from them in closed form,
//! and any other needs a simulation. A seat is one place in a vote, which one model fills.

use crate::problem::Problems;
use crate::scaling::votes::shared_difficulty::MAX_VOTES;
use crate::scenario::axes::Axis;
use crate::scenario::keys::is_descriptive;
use crate::scenario::pilot::answers::Pilot;
use crate::scenario::pilot::document::name_in;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::canonical;
use crate::team::VoteRule;

/// The sizes of the default mixed teams. A mixed team of size `n` consists of the `n` most accurate models.
const MIXED_TEAM_SIZES: [usize; 3] = [2, 3, 5];
/// The keys that a scenario can change and still be answered in closed form, besides the descriptive ones.
const CLOSED_FORM_KEYS: [&str; 10] = [
    "seed",
    "replications",
    "prices",
    "sweep",
    "error_correlation",
    "team.profile",
    "team.members",
    "agreement.of",
    "agreement.vote",
    "agreement.options",
];
/// The keys that a scenario can sweep and still be answered in closed form.
const CLOSED_FORM_AXES: [&str; 4] = ["team.profile", "team.members", "agreement.of", "agreement.vote"];

/// A question that has an answer in closed form, or else a description of the setting that needs a simulation.
type QuestionOrObstacle = Result<PilotQuestion, String>;

/// A question that has an answer in closed form.
pub struct PilotQuestion {
    /// For each team, the index of the model in each seat. The seats take turns to cast the votes.
    pub teams: Vec<Vec<usize>>,
    /// True if the user left the choice of the team open, so that the default teams are compared.
    pub is_open: bool,
    /// `Plurality` or `FirstRight`.
    pub rules: Vec<VoteRule>,
    /// The numbers of votes to compare, in ascending order.
    pub(crate) votes: Vec<u32>,
    /// The error correlation, if the scenario sets it. It replaces the fitted value.
    pub correlation: Option<f64>,
    /// The number of different wrong answers, if the scenario sets it. It replaces the fitted value.
    pub options: Option<f64>,
}

impl Pilot {
    /// Reads the question of a scenario that was made from this pilot.
    ///
    /// A scenario that needs a simulation is not an error: the result then names the setting that is the obstacle.
    pub(in crate::scenario) fn question(&self, root: &Node, axes: &[Axis]) -> Result<QuestionOrObstacle, Problems> {
        let needs_simulation = |obstacle: &str| Ok(Err(obstacle.to_owned()));
        let changed_key = key_needing_simulation(root, &self.document()?);
        if let Some(key) = axis_needing_simulation(axes).or(changed_key) {
            return needs_simulation(&key);
        }

        let Some(rules) = vote_rules(root, axes) else { return needs_simulation("agreement.vote") };
        let Some(votes) = vote_counts(root, axes) else {
            return needs_simulation(&format!("agreement.of above {MAX_VOTES}"));
        };

        let profiles = values_of("team.profile", root, axes);
        let members = values_of("team.members", root, axes);
        let sweeps_profile = find_axis("team.profile", axes).is_some();
        // The pilot's own default profile has a line number. A profile from the command line has line 0.
        let has_default_profile = !sweeps_profile && profiles.iter().all(|profile| profile.line > 0);
        let is_open = members.is_empty() && has_default_profile;
        let teams = if is_open { Some(self.default_teams()) } else { self.teams(&profiles, &members)? };
        let Some(teams) = teams else { return needs_simulation("team") };

        let correlation = root.get("error_correlation").and_then(Node::number);
        let options = root.get("agreement.options").and_then(Node::number);
        Ok(Ok(PilotQuestion { teams, is_open, rules, votes, correlation, options }))
    }

    /// Returns one team for each model alone, and then the mixed teams of the most accurate models.
    fn default_teams(&self) -> Vec<Vec<usize>> {
        let mut teams: Vec<Vec<usize>> = (0..self.models.len()).map(|model| vec![model]).collect();
        for size in MIXED_TEAM_SIZES {
            if size <= self.models.len() {
                // The models are sorted by accuracy, the best first.
                teams.push((0..size).collect());
            }
        }
        teams
    }

    /// Returns the distinct teams from all combinations of a team profile and a list of members. Returns `None` if any
    /// of them needs a simulation.
    fn teams(&self, profiles: &[&Node], members: &[&Node]) -> Result<Option<Vec<Vec<usize>>>, Problems> {
        let mut member_lists: Vec<&[Node]> = members.iter().map(|list| list.items()).collect();
        if member_lists.is_empty() {
            member_lists.push(&[]);
        }

        let mut teams = Vec::new();
        for &profile in profiles {
            for &member_list in &member_lists {
                let Some(team) = self.team_seats(profile, member_list)? else { return Ok(None) };
                if !teams.contains(&team) {
                    teams.push(team);
                }
            }
        }
        Ok(Some(teams))
    }

    /// Returns the model of each seat of a team. Returns `None` if the team is too large, or if a member has properties
    /// other than a model, a count and a name.
    fn team_seats(&self, team_profile: &Node, members: &[Node]) -> Result<Option<Vec<usize>>, Problems> {
        // A team without members has one seat, which takes the team's profile.
        if members.is_empty() {
            let Some(name) = name_in(team_profile) else { return Ok(None) };
            return Ok(Some(vec![self.model_named(&name, "team")?]));
        }

        let mut seats = Vec::new();
        for member in members {
            let is_plain =
                member.entries().iter().all(|(key, _)| ["profile", "count", "name"].contains(&key.name.as_str()));
            if !is_plain {
                return Ok(None);
            }

            let Some(name) = name_in(member.key("profile").unwrap_or(team_profile)) else { return Ok(None) };
            let count = member.key("count").and_then(Node::whole).unwrap_or(1);
            seats.extend(std::iter::repeat_n(self.model_named(&name, "team")?, count as usize));
        }
        Ok((seats.len() <= MAX_VOTES as usize).then_some(seats))
    }
}

fn find_axis<'a>(path: &str, axes: &'a [Axis]) -> Option<&'a Axis> {
    axes.iter().find(|axis| canonical(&axis.path) == path)
}

/// Returns the values that the sweep gives to the key at `path`, or else its value in the document, if it has one.
fn values_of<'a>(path: &str, root: &'a Node, axes: &'a [Axis]) -> Vec<&'a Node> {
    match find_axis(path, axes) {
        Some(axis) => axis.values.iter().collect(),
        None => root.get(path).into_iter().collect(),
    }
}

/// Returns the voting rules to compare, by default plurality alone. Returns `None` if any rule has no closed form.
fn vote_rules(root: &Node, axes: &[Axis]) -> Option<Vec<VoteRule>> {
    let values = values_of("agreement.vote", root, axes);
    if values.is_empty() {
        return Some(vec![VoteRule::Plurality]);
    }
    values.into_iter().map(vote_rule).collect()
}

/// Returns the distinct numbers of votes in ascending order. Returns `None` if any is not from 1 to `MAX_VOTES`.
fn vote_counts(root: &Node, axes: &[Axis]) -> Option<Vec<u32>> {
    let mut counts = Vec::new();
    for value in values_of("agreement.of", root, axes) {
        counts.push(vote_count(value)?);
    }
    counts.sort_unstable();
    counts.dedup();
    Some(counts)
}

/// Reads a rule of voting; `None` if the rule has no closed form.
fn vote_rule(node: &Node) -> Option<VoteRule> {
    match node.text()? {
        "plurality" => Some(VoteRule::Plurality),
        "first_right" => Some(VoteRule::FirstRight),
        _ => None,
    }
}

fn vote_count(node: &Node) -> Option<u32> {
    u32::try_from(node.whole()?).ok().filter(|votes| (1..=MAX_VOTES).contains(votes))
}

/// Returns the path of the first axis that is not one of `CLOSED_FORM_AXES`.
fn axis_needing_simulation(axes: &[Axis]) -> Option<String> {
    axes.iter().map(|axis| canonical(&axis.path)).find(|path| !CLOSED_FORM_AXES.contains(&path.as_str()))
}

/// Returns a key that differs from the pilot's `original` document and is not one of `CLOSED_FORM_KEYS`.
fn key_needing_simulation(root: &Node, original: &Node) -> Option<String> {
    let mut paths = Vec::new();
    for (key, node) in root.entries() {
        // Only some keys of these two sections have a closed form, so their keys are compared one by one.
        if ["team", "agreement"].contains(&key.name.as_str()) {
            paths.extend(node.entries().iter().map(|(inner, _)| format!("{}.{}", key.name, inner.name)));
        } else {
            paths.push(key.name.clone());
        }
    }

    let is_changed = |path: &str| root.get(path) != original.get(path);
    paths
        .into_iter()
        .find(|path| !is_descriptive(path) && !CLOSED_FORM_KEYS.contains(&path.as_str()) && is_changed(path))
}
