//! Hints for error messages, for people who guess a key or the form of its value without reading the reference.

use crate::problem::suggest::{nearest, suggestion};
use crate::scenario::checks::concepts::concept_hint;
use crate::scenario::keys::{self, Expects, Key};
use crate::scenario::sections::stated_limits::is_amount_key;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::step_paths::role_key;

/// Each row holds names that people guess, and the keys that they may mean, the likeliest first.
const SYNONYMS: [(&[&str], &[&str]); 28] = [
    (&["size", "team_size", "n", "n_agents", "num_agents", "workers", "agents"], &["agents", "count"]),
    (&["runs", "reps", "repeats", "repetitions", "replicates", "trials", "iterations", "samples"], &["replications"]),
    (
        &["duration", "task_time", "service_time", "response_time", "time", "latency", "delay", "speed"],
        &["time", "latency", "makespan_s"],
    ),
    (&["after", "deps", "dependencies", "depends", "needs", "requires"], &["depends_on"]),
    (&["name"], &["id"]),
    (&["count", "n", "n_tasks", "num_tasks", "tasks"], &["tasks", "items"]),
    (&["p", "parallel", "parallelism"], &["parallel_fraction"]),
    (&["parallel", "independent"], &["amdahl"]),
    (&["serial", "sequential"], &["chain"]),
    (&["rate", "arrival", "arrivals", "arrival_rate", "interval"], &["interarrival"]),
    (&["errors", "error", "failure_rate", "error_probability", "accuracy"], &["error_rate"]),
    (&["conflicts", "conflict_rate"], &["conflict_probability"]),
    (&["sd", "std", "stddev", "sigma", "spread", "variance"], &["cv"]),
    (&["distribution", "dist"], &["task"]),
    (&["retries", "max_retries", "max_attempts"], &["attempts", "retry"]),
    (&["rpm"], &["requests_per_minute"]),
    (&["tpm"], &["tokens_per_minute"]),
    (&["rpd"], &["requests_per_day"]),
    (&["tpd"], &["tokens_per_day"]),
    (&["topology", "protocol", "coordination"], &["architecture"]),
    (&["axes", "grid", "vary", "parameters"], &["sweep"]),
    (&["race", "any_of", "first", "fastest"], &["first_of"]),
    (&["fallbacks", "on_error", "on_failure", "backup"], &["fallback"]),
    (&["time_limit", "request_timeout", "max_time"], &["timeout"]),
    (&["cache", "ttl", "cache_ttl", "prompt_cache"], &["cache_lifetime"]),
    (&["description"], &["about"]),
    (&["cost", "pricing"], &["prices"]),
    (&["tokens", "output_tokens", "tokens_per_task"], &["size"]),
];

/// The hint for an error rate on a step. The profile's `error_rate` is something else: the chance of a wrong output.
const FAILING_STEP: &str = "; did you mean api_errors: { rate: .. }, at the top level? It makes calls fail, and \
                            api_errors.model limits it to one model";

/// The sections whose keys are most often put somewhere else, in order of preference.
const SECTIONS: [&str; 5] = ["", "team.", "workload.", "prices.", "team.profile."];

/// A fix of this many bytes or more is left out of the message.
const MAX_FIX_LENGTH: usize = 120;
/// Sections that are not searched for a misplaced key, because they use the names of common keys with another meaning.
const UNSEARCHED_SECTIONS: [&str; 2] = ["pace", "behaviour"];

/// The map that contains an unknown key.
#[derive(Clone, Copy)]
pub(in crate::scenario) struct Parent<'a> {
    /// Empty at the top level.
    pub(in crate::scenario) path: &'a str,
    pub(in crate::scenario) node: &'a Node,
    pub(in crate::scenario) keys: &'static [Key],
    /// True if the scenario has handwritten steps.
    pub(in crate::scenario) has_steps: bool,
}

impl Parent<'_> {
    /// Returns the keys up to two maps further down, with their relative paths. Within each level, the keys of maps
    /// that the user has written come first.
    fn keys_below(self) -> Vec<(String, &'static Key)> {
        let (given, absent): (Vec<&Key>, Vec<&Key>) =
            self.keys.iter().partition(|key| self.node.key(key.name).is_some());
        let direct_children: Vec<_> = given.into_iter().chain(absent).flat_map(|key| children(key.name, key)).collect();
        let grandchildren: Vec<_> = direct_children.iter().flat_map(|(path, key)| children(path, key)).collect();
        [direct_children, grandchildren].concat()
    }
}

/// Returns the keys directly inside `key`, each with its path, which starts with `path`.
fn children(path: &str, key: &'static Key) -> Vec<(String, &'static Key)> {
    if UNSEARCHED_SECTIONS.contains(&key.name) {
        return Vec::new();
    }

    let forms = match &key.expects {
        Expects::Either(forms) => *forms,
        form => std::slice::from_ref(form),
    };
    let mut children = Vec::new();
    for form in forms {
        if let Expects::Section(section) = form {
            children.extend(section.keys.iter().map(|child| (format!("{path}.{}", child.name), child)));
        }
    }
    children
}

/// Searches the keys below `parent`, and returns the path of the best match: a key called `name`, else one of the
/// `synonyms`, else a key with a similar spelling.
fn find_below(name: &str, synonyms: &[&str], parent: Parent<'_>) -> Option<String> {
    let mut keys = parent.keys_below();
    // This key is only for learned profiles; people mean `prices.model`.
    keys.retain(|(path, _)| path != "profile.model" && !keys::describes_log(path));

    // A name that is a key elsewhere in the scenario is not a misspelling.
    let is_known = keys::all().iter().any(|(_, key)| key.name == name);
    let similar_name = if is_known { None } else { nearest(name, keys.iter().map(|(_, key)| key.name)) };
    let mut wanted = std::iter::once(name).chain(synonyms.iter().copied()).chain(similar_name);
    let (path, _) = wanted.find_map(|wanted| keys.iter().find(|(_, key)| key.name == wanted))?;
    Some(format!("{}.{path}", parent.path))
}

/// What is expected at the keys whose form is most often guessed wrong.
const FORMS: [(&str, &str); 6] = [
    (
        "workload.tasks",
        "a list such as [{ id: a }, { id: b, depends_on: [a] }]; the number of generated tasks is workload.amdahl.tasks",
    ),
    ("rate_limits", "a list such as [{ requests_per_minute: 60 }]; the axis is requests_per_minute=6,60"),
    ("prices", "a map such as { model: gpt-4.1 }, or { input: 3, output: 15 } in dollars per million tokens"),
    ("team.profile.tokens", "a map such as { system: 2000 }; the output of a task is workload.size"),
    (
        "failure.hedge",
        "a multiple of the expected time, such as 2; a workflow's step takes a delay, as in ROLE.hedge=10s",
    ),
    ("workload.time", "a duration such as \"4s\"; team.profile.latency.cv gives task times a spread"),
];

/// Returns the place of a key that was written on a step of a workflow, but belongs under `roles` or `tools`.
fn role_or_tool_path(name: &str, parent: Parent<'_>) -> Option<String> {
    if !parent.path.starts_with("workload.workflow") {
        return None;
    }
    let role = role_key(parent.node.key("role")?.text()?);
    let paths = ["roles", "tools"].map(|section| format!("{section}.{role}.{name}"));
    paths.into_iter().find(|path| keys::expected_at(path).is_some())
}

/// Returns what follows "no such key" for an unknown key beside `siblings`, such as `; did you mean "x"?`. The search
/// starts in the key's own map and widens to the whole scenario. The first match is used.
pub(in crate::scenario) fn for_unknown_key(name: &str, siblings: &[&'static str], parent: Parent<'_>) -> KeyHint {
    let is_top_level = parent.path.is_empty();
    let rows = SYNONYMS.iter().filter(|(guesses, _)| guesses.contains(&name));
    let synonyms: Vec<&str> = rows.flat_map(|(_, keys)| keys.iter().copied()).collect();
    if let Some(sibling) = synonyms.iter().copied().find(|key| siblings.iter().any(|sibling| sibling == key)) {
        return did_you_mean(sibling);
    }

    if let Some(path) = role_or_tool_path(name, parent) {
        return did_you_mean(&path);
    }
    if parent.path.starts_with("workload.workflow") && (name == "error_rate" || synonyms.contains(&"error_rate")) {
        return KeyHint::Suggestion(FAILING_STEP.to_owned());
    }
    if let Some(hint) = concept_hint(name) {
        return KeyHint::Suggestion(hint);
    }

    let spelling_hint = suggestion(name, siblings.iter().copied());
    if !spelling_hint.is_empty() {
        return KeyHint::Suggestion(spelling_hint);
    }
    if !is_top_level && let Some(path) = find_below(name, &synonyms, parent) {
        return did_you_mean(&path);
    }

    hint_outside_parent(name, &synonyms, parent)
}

/// Returns a hint for an unknown key that belongs neither in the map where it was written nor below that map.
fn hint_outside_parent(name: &str, synonyms: &[&str], parent: Parent<'_>) -> KeyHint {
    if let Some(limit) = rate_limit_key(name, synonyms) {
        return KeyHint::Suggestion(format!("; did you mean rate_limits: [{{ {limit}: .. }}]?"));
    }

    // An item of a list, such as a step, means its own property, and not a setting of the whole scenario.
    if parent.path.contains('[') {
        return KeyHint::Remark(String::new());
    }
    // A key may be misplaced, or it may be a guess at a key of its section, but hardly both.
    let synonyms = if parent.path.is_empty() { synonyms } else { &[] };
    let mut elsewhere = find_in_usual_sections(name, synonyms, parent.has_steps);
    if elsewhere.is_none() && parent.path.is_empty() {
        elsewhere = find_similar_anywhere(name, synonyms);
    }
    match elsewhere {
        Some(path) if path == name => KeyHint::Remark(" here, only at the top level".to_owned()),
        Some(path) => did_you_mean(&path),
        None => KeyHint::Remark(String::new()),
    }
}

fn did_you_mean(key: &str) -> KeyHint {
    KeyHint::Suggestion(format!("; did you mean \"{key}\"?"))
}

/// Returns the key of an item of `rate_limits` that `name` stands for, such as `requests_per_minute` for `rpm`.
fn rate_limit_key<'a>(name: &'a str, synonyms: &[&'a str]) -> Option<&'a str> {
    let limit = match synonyms.first() {
        Some(&likeliest) if is_amount_key(likeliest) => likeliest,
        _ if is_amount_key(name) => name,
        _ => return None,
    };
    let exists = keys::expected_at(&format!("rate_limits[0].{limit}")).is_some();
    exists.then_some(limit)
}

/// Returns the path of `name` or of one of its synonyms in the usual [`SECTIONS`].
fn find_in_usual_sections(name: &str, synonyms: &[&str], has_steps: bool) -> Option<String> {
    let mut all_keys = keys::all();
    // Any other job refuses this key, and has a cache lifetime elsewhere.
    all_keys.retain(|(path, _)| has_steps || path != "workload.cache_lifetime");
    for wanted in std::iter::once(name).chain(synonyms.iter().copied()) {
        let mut paths = SECTIONS.iter().map(|section| format!("{section}{wanted}"));
        if let Some(path) = paths.find(|path| all_keys.iter().any(|(known, _)| known == path)) {
            return Some(path);
        }
    }
    None
}

/// Returns the path of a key anywhere in the scenario that is spelled like `name`, or else is its likeliest synonym.
fn find_similar_anywhere(name: &str, synonyms: &[&str]) -> Option<String> {
    let all_keys = keys::all();
    // Paths inside lists (`[`) and maps of free names (`*`) are never suggested.
    let mut candidates = all_keys.iter().filter(|(path, _)| !path.contains(['[', '*']) && !keys::describes_log(path));
    let similar_name = nearest(name, synonyms.iter().copied().chain(candidates.clone().map(|(_, key)| key.name)));
    let wanted = similar_name.or(synonyms.first().copied())?;
    candidates.find(|(_, key)| key.name == wanted).map(|(path, _)| path.clone())
}

/// The end of the message on an unknown key.
pub(in crate::scenario) enum KeyHint {
    /// It names the key that was probably meant, so the list of all keys can be left out.
    Suggestion(String),
    /// It names no key, and may be empty. The list of all allowed keys follows it.
    Remark(String),
}

fn is_text_or_number(node: &Node) -> bool {
    node.text().is_some() || node.number().is_some()
}

/// Describes what is expected at `path`, with the correct form of the invalid `node` where that is clear.
pub(in crate::scenario) fn describe_expected(path: &str, node: &Node, expects: &Expects) -> String {
    if let Some((_, form)) = FORMS.iter().find(|(key, _)| *key == path) {
        return (*form).to_owned();
    }
    match suggest_fix(path, node, expects) {
        Some(fix) if fix.len() < MAX_FIX_LENGTH => format!("{}; {fix}", expects.describe()),
        _ => expects.describe(),
    }
}

/// Says how to rewrite an invalid value, such as `write [a]` for a name where a list of names is expected.
fn suggest_fix(path: &str, node: &Node, expects: &Expects) -> Option<String> {
    match expects {
        Expects::Axis => suggest_axis(node),
        Expects::ListOf(Expects::Text) if matches!(node.kind, NodeKind::Text(_)) => Some(format!("write [{node}]")),
        Expects::ListOf(_) | Expects::MapOf(..) | Expects::Section(_) => None,
        _ => suggest_sweep(path, node),
    }
}

/// Says how to write an invalid axis as a range or a list.
fn suggest_axis(node: &Node) -> Option<String> {
    if matches!(node.kind, NodeKind::Map(_)) {
        return Some("a step is written 0..0.3 by 0.1".to_owned());
    }

    let is_already_range = node.text().is_some_and(|text| text.contains(".."));
    if is_already_range || !is_text_or_number(node) {
        return None;
    }
    let values = range(&node.to_string()).unwrap_or_else(|| format!("[{node}]"));
    Some(format!("write {values}"))
}

/// Suggests a sweep if a file gives several values where one is expected.
fn suggest_sweep(path: &str, node: &Node) -> Option<String> {
    let NodeKind::List(items) = &node.kind else { return None };
    // Values of the command line have no line.
    let is_from_file = node.line > 0;
    let has_several_values = items.len() > 1 && items.iter().all(is_text_or_number);
    if !is_from_file || !has_several_values || keys::expected_at(path).is_none() {
        return None;
    }
    Some(format!("to try several, write sweep: {{ {path}: {node} }}"))
}

/// Rewrites a range in the colon notation of other tools: `0:0.3:0.1` and `0:0.1:0.3` as `0..0.3 by 0.1`, and `1:8` as
/// `1..8`.
pub(in crate::scenario) fn range(text: &str) -> Option<String> {
    let numbers: Vec<f64> = text.split(':').map(|part| part.trim().parse().ok()).collect::<Option<_>>()?;
    match numbers[..] {
        [low, high] => Some(format!("{low}..{high}")),
        // Tools differ in where they put the step, so the smaller number is taken as the step.
        [low, second, third] => Some(format!("{low}..{} by {}", second.max(third), second.min(third))),
        _ => None,
    }
}
