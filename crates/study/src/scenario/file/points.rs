//! Builds the scenario at a point of the sweep, and reuses the parts that the point does not change.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::sync::Arc;

use super::{ResolvedSettings, ScenarioFile, complete_workload, with_pilot_values};
use crate::problem::{Problem, Problems};
use crate::scenario::arrivals::StatedArrivals;
use crate::scenario::checks::check;
use crate::scenario::from_plan::workload_file::NamedPlan;
use crate::scenario::keys::SCENARIO;
use crate::scenario::logged_load::LoggedTeam;
use crate::scenario::resolve::{self, Parts, ReusableParts};
use crate::scenario::sections::{architecture, organisation, team};
use crate::scenario::syntax::node::{Node, is_within};
use crate::scenario::syntax::path::{
    ARCHITECTURE, TEAM_SIZE, base_of_point, canonical, is_limit_per_minute, is_none, order_outer_first, put,
    remove_logged_limits, reshaped_key,
};
use crate::scenario::workflow::SharedSteps;
use crate::scenario::workflow::known_graph::POOL;
use crate::simulation::Scenario;

/// The memo of resolved documents has a budget, which it counts in tasks. The tasks of a document with changed
/// workflow steps count this many times, so that few such documents are kept.
const STEP_CHANGE_WEIGHT: usize = 20;
/// The settings that every workload depends on. A workflow also depends on `prices`.
const WORKLOAD_KEYS: [&str; 7] = ["workload", "order", "seed", "scaling", "limits", "roles", "tools"];

/// The settings of a point, split by whether the document must be resolved again to apply them.
struct PointSettings<'a> {
    /// The team size, which can be applied to resolved parts.
    agents: Option<u32>,
    /// The protocol, which can be applied to resolved parts.
    protocol: Option<architecture::NamedArchitecture>,
    /// The paths and values for which the document must be resolved again.
    other_settings: Vec<(String, &'a Node)>,
}

impl ScenarioFile {
    /// Returns the canonical text of the architecture at a point, with the values of all parameters:
    /// `self_claim(claims=at_decision, pick=first)`.
    pub fn protocol_at(&self, point: &[(&str, &Node)]) -> String {
        let with_workload = false;
        let mut root = base_of_point(&self.root, with_workload);
        for (path, value) in point {
            // `at` reports invalid paths.
            let _ = put(&mut root, &canonical(path), (*value).clone());
        }
        architecture::canonical(root.key(ARCHITECTURE).unwrap_or(&Node::from("self_claim")))
    }

    /// Returns the scenario at a point: with these values at these paths. Points share graphs and profiles if possible.
    /// If two differ only in team size and architecture, nothing is parsed again.
    ///
    /// # Errors
    ///
    /// All errors of this point.
    pub fn at(&self, point: &[(&str, &Node)]) -> Result<Scenario, Problems> {
        self.at_with(point, &mut |_, _| ())
    }

    /// Compares the team at a point with the log that its profile was learned from, if it has such a profile.
    pub(crate) fn logged_team_at(&self, point: &[(&str, &Node)]) -> Option<LoggedTeam> {
        // Most points keep the profiles of the file, and need no scenario of their own.
        let may_change_profiles = point.iter().any(|(path, _)| may_bring_log(&canonical(path)));
        if !may_change_profiles && !self.parts.has_logged_load() {
            return None;
        }

        let mut team = None;
        let _ = self.at_with(point, &mut |parts, scenario| team = parts.logged_team(scenario.team.len() as u32));
        team
    }

    /// Returns what the scenario says about arriving work at a point, if it has a load or a generated stream there.
    pub(crate) fn arrivals_at(&self, point: &[(&str, &Node)]) -> Option<StatedArrivals> {
        StatedArrivals::in_document(&*self.with_workload_at(point)?)
    }

    /// Returns the section `workload.amdahl` at a point.
    pub(crate) fn amdahl_at(&self, point: &[(&str, &Node)]) -> Option<Node> {
        self.with_workload_at(point)?.get("workload.amdahl").cloned()
    }

    /// Returns the document with those settings of a point that are inside its workload.
    fn with_workload_at(&self, point: &[(&str, &Node)]) -> Option<Cow<'_, Node>> {
        let mut settings: Vec<(String, &Node)> = point.iter().map(|&(path, value)| (canonical(path), value)).collect();
        settings.retain(|(path, _)| path.starts_with("workload"));
        if settings.is_empty() {
            return Some(Cow::Borrowed(&self.root));
        }

        order_settings(&mut settings);
        let with_workload = true;
        self.apply_settings(&settings, with_workload).ok().map(Cow::Owned)
    }

    /// Like [`ScenarioFile::at`], but a handwritten workflow shares its random numbers with the others in `shared`.
    pub(crate) fn aligned_at(&self, point: &[(&str, &Node)], shared: &mut SharedSteps) -> Result<Scenario, Problems> {
        self.at_with(point, &mut |parts, scenario| {
            if let Some(workflow) = parts.workflow() {
                workflow.share_draws(scenario, &self.root, shared);
            }
        })
    }

    /// Builds the scenario at a point. `adjust` gets the parts that it was built from, and may change it.
    fn at_with(
        &self,
        point: &[(&str, &Node)],
        adjust: &mut dyn FnMut(&Parts, &mut Scenario),
    ) -> Result<Scenario, Problems> {
        let PointSettings { agents, protocol, mut other_settings } = self.split_settings(point);
        let build = |parts: &Parts, root: &Node| -> Result<Scenario, Problems> {
            let mut scenario = parts.scenario(self.document(root), agents, protocol)?;
            adjust(parts, &mut scenario);
            Ok(scenario)
        };
        if other_settings.is_empty() {
            return build(&self.parts, &self.root);
        }

        order_outer_first(&mut other_settings);

        // The team's members are checked against the size in the file or in the point, whichever is larger. A smaller
        // team then takes the first members.
        let touches_team = other_settings.iter().any(|(path, _)| path.starts_with("team"));
        let size_in_file = if touches_team { self.root.get(TEAM_SIZE).and_then(team::size_of) } else { None };
        let checked_size;
        if let (Some(agents), Some(size_in_file)) = (agents, size_in_file) {
            checked_size = Node::from(agents.max(size_in_file));
            other_settings.insert(0, (TEAM_SIZE.to_owned(), &checked_size));
        }

        order_settings(&mut other_settings);
        let resolved = self.resolve_memoised(&other_settings)?;
        let root = resolved.root.as_ref().unwrap_or(&self.root);
        build(&resolved.parts, root)
    }

    /// Separates the team size and the protocol of a point from its other settings.
    fn split_settings<'a>(&self, point: &[(&str, &'a Node)]) -> PointSettings<'a> {
        // An organisation brings settings of its own, so the document must be resolved again to switch to or from one.
        let file_has_organisation = self.root.key(ARCHITECTURE).and_then(organisation::of).is_some();
        let can_swap_in = |value: &Node| !file_has_organisation && organisation::of(value).is_none();

        let mut agents = None;
        let mut protocol = None;
        let mut other_settings = Vec::new();
        for &(path, value) in point {
            let path = canonical(path);
            match path.as_str() {
                TEAM_SIZE if team::size_of(value).is_some() => agents = team::size_of(value),
                // The point also sets parameters of this architecture, so the architecture must be applied first.
                ARCHITECTURE if architecture::is_refined(value, point) => other_settings.insert(0, (path, value)),
                ARCHITECTURE if can_swap_in(value) => match architecture::known(value, &self.registry) {
                    Some(known) => protocol = Some(known),
                    None => other_settings.push((path, value)),
                },
                _ => other_settings.push((path, value)),
            }
        }
        PointSettings { agents, protocol, other_settings }
    }

    /// Resolves the document with these settings, unless the memo has the result from an earlier point.
    fn resolve_memoised(&self, settings: &[(String, &Node)]) -> Result<Arc<ResolvedSettings>, Problems> {
        let key = settings_key(settings.iter());
        if let Some(known) = self.resolved.get(&key) {
            return Ok(known);
        }

        let resolved = self.resolve(settings)?;
        let has_own_workload = resolved.root.is_some();
        let tasks = if has_own_workload { resolved.graph_weight() } else { 0 };

        // Changes to the steps of a workflow are mostly tried once each, so few of them are kept.
        let changes_steps = settings.iter().any(|(path, _)| path.starts_with("roles.") || path.starts_with("tools."));
        let weight = if changes_steps { STEP_CHANGE_WEIGHT * tasks } else { tasks };
        self.resolved.keep(key, Arc::clone(&resolved), weight);
        Ok(resolved)
    }

    /// Applies the settings to the document and resolves it. Reuses the task graph and the team where the settings do
    /// not change them.
    fn resolve(&self, settings: &[(String, &Node)]) -> Result<Arc<ResolvedSettings>, Problems> {
        let workload_key = settings_key(settings.iter().filter(|(path, _)| self.changes_workload(path)));
        let has_own_workload = !workload_key.is_empty();
        let mut with_settings = self.apply_settings(settings, has_own_workload)?;
        organisation::remove_sections_of_others(&mut with_settings, self.listed_architectures());

        let with_pilot = with_pilot_values(self.pilot(), &with_settings)?;
        let organised = organisation::organised(&self.file, &with_pilot)?;
        check::check_with(&self.file, &organised, &SCENARIO, &self.registry).or(())?;
        let named_plan = NamedPlan::find(&organised, &self.files, self.plan_options)?;
        let expanded = complete_workload(named_plan.as_ref(), self.document(&organised), &self.registry)?;

        // Points with the same workload settings share a graph, except for a plan, whose tasks depend on the agents.
        let can_share_graph = has_own_workload && named_plan.is_none();
        let earlier_point = if can_share_graph { self.workloads.get(&workload_key) } else { None };
        let earlier_parts = earlier_point.as_ref().map(|earlier_point| &earlier_point.parts);
        let has_own_team = settings.iter().any(|(path, _)| changes_team(path));
        let reusable = ReusableParts {
            graph: if has_own_workload { earlier_parts } else { Some(&self.parts) },
            team: if has_own_team { None } else { Some(&self.parts) },
            file: &self.parts,
            is_in_sweep_of_votes: self.parts.sweeps_votes,
            changes_only_pool: self.root.get(POOL).is_some()
                && settings.iter().all(|(path, _)| path == POOL || !self.changes_workload(path)),
        };

        let parts = resolve::parts(
            self.document(&expanded),
            &with_settings,
            Some(reusable),
            (&self.registry, self.recording()),
        )?;
        let root = has_own_workload.then(|| expanded.into_owned());
        let resolved = Arc::new(ResolvedSettings { parts, root });
        if can_share_graph && earlier_point.is_none() {
            self.workloads.keep(workload_key, Arc::clone(&resolved), resolved.graph_weight());
        }
        Ok(resolved)
    }

    /// Returns a copy of the document with these settings and without its sweep. The workload may be long, so it is
    /// copied only if `with_workload` is true.
    fn apply_settings(&self, settings: &[(String, &Node)], with_workload: bool) -> Result<Node, Problems> {
        let mut root = base_of_point(&self.root, with_workload);
        // Without the workload, `put` cannot see that `none` has to remove the limits of a recording.
        let lifted = settings.iter().find(|(path, value)| is_none(value) && is_limit_per_minute(path));
        if let Some((_, value)) = lifted
            && self.recording().is_some()
            && root.key("rate_limits").is_none()
        {
            remove_logged_limits(&mut root, value);
        }

        for (path, value) in settings {
            if let Err((at, why)) = put(&mut root, path, (*value).clone()) {
                let message = format!("\"{at}\" {why}");
                return Err(Problems::one(Problem::new("path", &self.file, value.line, path, message, "")));
            }
        }
        Ok(root)
    }

    /// Returns the scenario's own architecture and those on its axis.
    fn listed_architectures(&self) -> impl Iterator<Item = &Node> {
        let swept = self.axes.iter().filter(|axis| axis.path == ARCHITECTURE).flat_map(|axis| &axis.values);
        self.root.key(ARCHITECTURE).into_iter().chain(swept)
    }

    fn changes_workload(&self, path: &str) -> bool {
        let is_workload_key = WORKLOAD_KEYS.iter().any(|part| path.starts_with(part));
        let reprices_workflow = path.starts_with("prices") && self.workflow().is_some();
        // The profile's `cache_lifetime` is another name for the workflow's, and its system prompt counts toward a tier.
        let keys_of_prices = ["team.profile.tokens.cache_lifetime", "team.profile.tokens.system", "team.profile.base"];
        let may_change_prices =
            path.starts_with("team.profile") && keys_of_prices.iter().any(|key| is_within(key, path));
        // The expected use of fallbacks depends on the attempts and the errors.
        let may_change_failures = ["retry.attempts", "api_errors.rate", "api_errors.timeout_rate"]
            .iter()
            .any(|key| key.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')));
        let changes_steps = may_change_failures && self.is_handwritten_workflow();
        is_workload_key || reprices_workflow || changes_steps || (may_change_prices && self.workflow().is_some())
    }
}

/// Puts settings in the order in which they are applied.
fn order_settings(settings: &mut [(String, &Node)]) {
    // Values of `none` are applied last, so that a section stays off even if the point sets keys inside it. A path
    // such as `network.delay.mean` changes a distribution, so it is applied after the distribution has been set.
    settings.sort_by_key(|(path, value)| {
        let changes_distribution = reshaped_key(path).is_some();
        (is_none(value), changes_distribution)
    });
}

/// Returns the memo key of these settings. Different settings have different keys.
fn settings_key<'a>(settings: impl Iterator<Item = &'a (String, &'a Node)>) -> String {
    let mut key = String::new();
    for (path, value) in settings {
        key.push_str(path);
        // Writing to a string does not fail.
        let _ = write!(key, "={}:{:?};", value.line, value.kind);
    }
    key
}

/// Returns true if a setting may change a profile. `prices.cache_lifetime` does, because it is also the lifetime of a
/// tool loop's cache.
fn changes_team(path: &str) -> bool {
    path.starts_with("team") || ["prices", "prices.cache_lifetime"].contains(&path)
}

/// Returns true if a setting may give an agent a profile with a log.
fn may_bring_log(path: &str) -> bool {
    let is_inside = ["team.members", "team.profile.log", "team.profile.rate_limit", "team.profile.server"]
        .iter()
        .any(|key| is_within(path, key));
    is_inside || is_within("team.profile.base", path)
}
