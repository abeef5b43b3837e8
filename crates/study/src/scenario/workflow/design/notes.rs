//! Notes on the settings of a handwritten workflow that do less than they seem to.

use crate::engine::{Time, number};
use crate::problem::quantity::duration;
use crate::problem::{Note, one_line};
use crate::scenario::axes::Axis;
use crate::scenario::sections::prices::CACHE_LIFETIME_PATHS;
use crate::scenario::syntax::node::Node;
use crate::scenario::workflow::changes::role_key;
use crate::scenario::workflow::design::tree::{Design, History, Step};
use crate::spec::Spec;
use crate::team::prices::ModelPrices;
use crate::team::{ApiErrors, ServerSpec};

/// Calls outlast `api_errors.timeout` notably if at least this share of them takes longer.
const NOTABLE_LATE_SHARE: f64 = 0.01;

pub(in crate::scenario::workflow) fn notes(
    design: &Design,
    root: &Node,
    axes: &[Axis],
    points: &[Spec<'_>],
) -> Vec<Note> {
    let mut notes = Vec::new();
    notes.extend(uncut_calls_note(design, root, axes, points));
    notes.extend(early_abandonment_note(design, root, axes, points));
    notes.extend(hour_price_note(root, axes, points));
    notes.extend(billed_lifetime_note(root, axes, points));
    notes.extend(unshared_input_note(design, points));
    notes.extend(uncounted_wait_note(design, axes, points));
    notes.extend(shared_outage_note(design, root, axes, points));

    // An axis can make any of the other settings matter.
    if axes.iter().any(|axis| axis.path.starts_with("workload.workflow") || axis.path == "workload.history") {
        return notes;
    }

    notes.extend(ineffective_cap_notes(design, root, axes));
    notes.extend(idle_recovery_notes(design, root, points));
    notes.extend(idle_timeout_start_note(design, axes, points));
    let changes_context =
        design.has_own_contexts() || design.steps.iter().any(|step| step.returns.is_some() || step.compacts);
    if design.history == History::Nothing && changes_context {
        let text = "workload.history: with none, calls read only their input, so returns and compacts have no effect";
        notes.push(Note::new("no-effect", text).with_key("workload.history"));
    }
    notes
}

/// Returns true if a step may have to wait for a slot of a server or of its tool at some point of the sweep.
fn shares_slots(step: &Step, points: &[Spec<'_>]) -> bool {
    points.iter().any(|spec| {
        let Some(script) = spec.graph.script() else { return false };
        let mut written = script.expected().into_iter().flat_map(|expected| &expected.steps);
        let Some(used) = written.find(|written| written.role == step.role && written.step.is_call == step.is_call())
        else {
            return false;
        };

        let slots = if step.is_call() {
            let model = used.step.model.map(|model| &*script.models[model as usize]);
            ServerSpec::serving(&spec.rules.servers, model).and_then(|index| spec.rules.servers[index].server.slots)
        } else {
            used.step.limited_tool.map(|tool| script.slots.tools[tool as usize].1)
        };
        // Requests that keep coming can fill any number of slots.
        slots.is_some_and(|slots| spec.rules.requests.is_some() || (slots as usize) < spec.team.len())
    })
}

/// Names `timeout_from` if a step with a timeout can wait for a slot, and the scenario leaves open whether that counts.
fn uncounted_wait_note(design: &Design, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    if axes.iter().any(|axis| axis.path.ends_with(".timeout_from")) {
        return None;
    }
    let mut unstated = design.steps.iter().filter(|step| step.timeout.is_some_and(|limit| limit.counts_wait.is_none()));
    let step = unstated.find(|step| shares_slots(step, points))?;

    let role = role_key(&step.role);
    let text = format!(
        "the timeout of {role} ignores the wait for a slot; to count that wait, as a client's timeout does, use \
         --set {role}.timeout_from=sent"
    );
    Some(Note::new("meaning", text).with_key("workload.workflow"))
}

/// Names `timeout_from: sent` on a step that never waits for a slot.
fn idle_timeout_start_note(design: &Design, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    let may_add_slots = axes.iter().any(|axis| axis.path.starts_with("servers") || axis.path.starts_with("tools"));
    if may_add_slots || points.is_empty() {
        return None;
    }
    let step = design.steps.iter().find(|step| {
        let counts_wait = step.timeout.is_some_and(|timeout| timeout.counts_wait == Some(true));
        step.has_idle_timeout_from || (counts_wait && !shares_slots(step, points))
    })?;

    let reason = if step.has_idle_timeout_from { "has no timeout" } else { "never waits for a server or a tool" };
    let text = format!("timeout_from has no effect, because {} {reason}", role_key(&step.role));
    Some(Note::new("no-effect", text).with_key("workload.workflow"))
}

/// Names `api_errors.model` if an outage hits the calls of all models, although a fallback or a racer uses another one.
fn shared_outage_note(design: &Design, root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "api_errors.model";

    if root.get(KEY).is_some() || axes.iter().any(|axis| axis.path == KEY) || !design.has_scopes() {
        return None;
    }
    let script = points.iter().find(|spec| spec.rules.provider.errors.outage.is_some())?.graph.script()?;
    // The steps of the design and of the mean request are in the same order.
    let written = &script.expected()?.steps;
    let model_of = |step: usize| written.get(step).filter(|written| written.step.is_call).map(|call| call.step.model);

    let (first, other) = design.alternatives().into_iter().find(
        |&(first, other)| matches!((model_of(first), model_of(other)), (Some(first), Some(other)) if first != other),
    )?;
    let example = model_of(first)?
        .map_or(String::new(), |model| format!(", as in --set {KEY}={}", one_line(&script.models[model as usize])));
    let text = format!(
        "an outage hits every model, so {} fails together with {}; {KEY} limits it to one model{example}",
        role_key(&design.steps[other].role),
        role_key(&design.steps[first].role),
    );
    Some(Note::new("meaning", text).with_key(KEY))
}

/// Warns if calls outlast `api_errors.timeout`, which a reader would expect to cut them off.
fn uncut_calls_note(design: &Design, root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "api_errors.timeout";

    let is_stated = root.get(KEY).is_some() || axes.iter().any(|axis| axis.path == KEY);
    let sweeps_step_timeout = axes.iter().any(|axis| axis.path != KEY && axis.path.ends_with("timeout"));
    if !is_stated || sweeps_step_timeout {
        return None;
    }

    let limits = points.iter().map(|spec| spec.rules.provider.errors.timeout);
    let limit = limits.filter(|&limit| limit > Time::ZERO).min()?;
    let uncut_calls = design.steps.iter().filter(|step| step.is_call() && step.timeout.is_none());
    let shares = uncut_calls.map(|step| (step, step.share_longer_than(limit)));
    let (Step { role, .. }, share) = shares.max_by(|(_, a), (_, b)| a.total_cmp(b))?;

    let role = role_key(role);
    let text = format!(
        "{KEY}: {} of the calls of {role} take longer than {limit}, but are not cut off, because this key ends \
         only calls that are never answered; to cut off slow calls, set the step's timeout, as in --set {role}.timeout={}s",
        number::percent(share),
        limit.as_secs(),
    );
    (share >= NOTABLE_LATE_SHARE).then(|| Note::warning("meaning", text).with_key(KEY))
}

/// Warns if the default of `api_errors.timeout` ends a hanging call before the timeout of its step does.
fn early_abandonment_note(design: &Design, root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "api_errors.timeout";

    if root.get(KEY).is_some() || axes.iter().any(|axis| axis.path == KEY) {
        return None;
    }
    let mut errors = points.iter().map(|spec| &spec.rules.provider.errors);
    let limit = errors.find(|errors| errors.timeout_rate > 0.0)?.timeout;

    let calls = design.steps.iter().filter(|step| step.is_call());
    let stated = calls.filter_map(|step| Some(step.timeout?.limit.as_secs()));
    let timeout_axes = axes.iter().filter(|axis| axis.path.ends_with(".timeout"));
    let swept = timeout_axes.flat_map(|axis| &axis.values).filter_map(|value| duration(value.text()?).ok());
    let longest = stated.chain(swept).reduce(f64::max)?;

    let text = format!(
        "{KEY}: a call that hangs is abandoned after the default of {limit}, even if its step has a longer timeout; \
         to let the step's timeout decide, use --set {KEY}={longest}s"
    );
    (longest > limit.as_secs()).then(|| Note::warning("meaning", text).with_key(KEY))
}

/// Warns if cache writes are billed for one lifetime, while the workflow keeps them for another.
fn billed_lifetime_note(root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "prices.cache_lifetime";

    // Each setting is a path and a value.
    let mut settings = Vec::new();
    for axis in axes.iter().filter(|axis| axis.path.ends_with(KEY)) {
        settings.extend(axis.values.iter().map(|value| (axis.path.clone(), value)));
    }
    settings.extend(root.get(KEY).map(|value| (KEY.to_owned(), value)));
    for (name, role) in root.key("roles").map_or(&[][..], Node::entries) {
        settings.extend(role.get(KEY).map(|value| (format!("roles.{}.{KEY}", one_line(&name.name)), value)));
    }

    settings.into_iter().find_map(|(path, value)| {
        let billed = value.text()?;
        let bills_an_hour = ModelPrices::needs_hour_cache(duration(billed).ok()?);
        let mut lifetimes = points.iter().filter_map(|spec| spec.graph.script()?.cache_lifetime());
        let kept = lifetimes.find(|kept| ModelPrices::needs_hour_cache(kept.as_secs()) != bills_an_hour)?;
        let text = format!(
            "{path}: {billed} sets only the price of cache writes, and the cache still lasts {kept}, so the cost is \
             right only if no pause lies between the two; workload.cache_lifetime sets the expiry, for all roles alike"
        );
        Some(Note::warning("prices", text).with_key(path))
    })
}

/// Points out that requests could share a prompt, if each of them writes more to the cache than they share.
fn unshared_input_note(design: &Design, points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "team.profile.tokens.system";

    let step = design.steps.iter().max_by_key(|step| step.input)?;
    let could_share = |spec: &Spec<'_>| {
        let script = spec.graph.script()?;
        let follows_in_time = spec.rules.requests.as_ref()?.interarrival <= script.cache_lifetime()?.as_secs();
        let min_tokens = script.steps.iter().map(|step| step.cache_min_tokens).max()?;
        let is_larger = step.input > spec.team[0].profile.tokens.system && step.input >= min_tokens;
        Some(script.requests.len() > 1 && follows_in_time && is_larger)
    };
    if !points.iter().filter_map(could_share).any(|could_share| could_share) {
        return None;
    }

    let role = role_key(&step.role);
    let text = format!("requests share only {KEY}; each one writes the input of {role} to the cache again");
    Some(Note::new("meaning", one_line(&text)).with_key(KEY))
}

/// Warns if the writes of a cache that outlasts five minutes have a price that may be meant for five minutes.
fn hour_price_note(root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "prices.cache_write";

    let lifetimes = points.iter().filter_map(|spec| spec.graph.script()?.cache_lifetime());
    let has_long_cache = lifetimes.map(Time::as_secs).any(ModelPrices::needs_hour_cache);
    let sweeps_lifetime = axes.iter().any(|axis| CACHE_LIFETIME_PATHS.contains(&axis.path.as_str()));
    let sweeps_prices = axes.iter().any(|axis| axis.path.starts_with("prices"));
    let has_one_price = root.get("prices.input").is_some() && !sweeps_prices;

    let text = format!(
        "{KEY}: a write has the same price at every cache_lifetime, although providers charge more for an hour than \
         for five minutes; prices.model bills each lifetime at its own price"
    );
    (has_long_cache && sweeps_lifetime && has_one_price).then(|| Note::warning("prices", text).with_key(KEY))
}

/// Names `retry` and fallbacks if nothing can fail.
fn idle_recovery_notes(design: &Design, root: &Node, points: &[Spec<'_>]) -> Vec<Note> {
    let provider_can_fail = points.iter().any(|spec| {
        let provider = &spec.rules.provider;
        !provider.limits.is_empty() || provider.errors != ApiErrors::default()
    });
    let mut notes = Vec::new();
    if points.is_empty() || provider_can_fail || design.has_timeouts() {
        return notes;
    }

    let remedy = "set a step's timeout, api_errors or rate_limits";
    if root.key("retry").is_some() && root.key("api_errors").is_none() {
        notes.push(Note::about("no-effect", "retry", format!("no effect, because no step fails; {remedy}")));
    }
    if design.has_fallbacks() && !design.has_open_loops() {
        let remark = format!("no fallback runs, because no step fails; {remedy}");
        notes.push(Note::about("no-effect", "workload.workflow", remark));
    }
    notes
}

/// Names each `roles.NAME.max_rounds`, in the scenario or on an axis, that is above the loop's own cap.
fn ineffective_cap_notes(design: &Design, root: &Node, axes: &[Axis]) -> Vec<Note> {
    let mut caps = Vec::new();
    for (key, role) in root.key("roles").map_or(&[][..], Node::entries) {
        if let Some(cap) = role.key("max_rounds").and_then(Node::whole) {
            caps.push((key.name.as_str(), cap));
        }
    }
    for axis in axes {
        let name = axis.path.strip_prefix("roles.").and_then(|rest| rest.strip_suffix(".max_rounds"));
        if let Some(name) = name
            && let Some(largest_cap) = axis.values.iter().filter_map(Node::whole).max()
        {
            caps.push((name, largest_cap));
        }
    }

    let mut notes = Vec::new();
    for (name, cap) in caps {
        if let Some(&most) = design.uncapped_rounds.get(&role_key(name))
            && cap as usize > most
        {
            let name = one_line(name);
            let text = format!(
                "roles.{name}.max_rounds: the loop already ends after {most} rounds; to allow more, set {name}.repeats.most"
            );
            notes.push(Note::new("no-effect", text).with_key(format!("roles.{name}.max_rounds")));
        }
    }
    notes
}
