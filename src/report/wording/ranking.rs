//! The ranking of a curve's causes, in words and as JSON. A loss is quoted as the time that removing it would save.

use serde_json::{Value, json};

use crate::experiment::causes::Cause;
use crate::experiment::summary::verdict::CauseRanking;
use crate::report::render::number::whole_percent;
use crate::report::wording::causes;
use crate::report::wording::terms::Terms;

/// A sentence names at most this many causes.
const MOST_CAUSES: usize = 3;

/// Returns the words for a team from which a cause is removed: "without conflicts", or "if messages took no time".
pub(crate) fn removal(cause: &Cause) -> String {
    let name = causes::name(cause);
    match cause.kind.key {
        "checkpoints" | "merge_queue" | "messages" | "resource" | "review" | "tests" | "verification" => {
            format!("if {name} took no time")
        }
        "escalation" => format!("if {name} took no extra time"),
        "locks" => format!("without waiting for {name}"),
        "arrivals" => "if all tasks were there at the start".to_owned(),
        "dispatch" => "if agents started at once".to_owned(),
        "model_server" => "if every call had the model server to itself".to_owned(),
        "slow_member" => "if the slow members were as fast as the others".to_owned(),
        "too_few_tasks" => "if the work were split into more tasks".to_owned(),
        "batching" | "cache_expiry" | "late_claims" | "lead" | "skills" => cause.kind.off.to_owned(),
        _ => format!("without {name}"),
    }
}

/// Returns "64 agents would take 71 % less time without dependencies between tasks, or 12 % less without conflicts",
/// without a capital and a full stop. Returns `None` if no cause saves a notable share.
pub(crate) fn clause(ranking: &CauseRanking, terms: Terms) -> Option<String> {
    clause_about(&terms.in_words(ranking.agents, ""), ranking)
}

/// Like [`clause`], with `team` as its subject.
pub(crate) fn clause_about(team: &str, ranking: &CauseRanking) -> Option<String> {
    if let Some(together) = ranking.together
        && let [first, second, ..] = &ranking.causes[..]
    {
        let saved = whole_percent(together.time.estimate);
        let [first, second] = [first, second].map(|finding| removal(&finding.cause));
        return Some(format!("{team} would take {saved} less time {first} and {second}; either alone gains much less"));
    }

    let mut savings = Vec::new();
    for finding in ranking.causes.iter().take(MOST_CAUSES) {
        let less = if savings.is_empty() { "less time" } else { "less" };
        savings.push(format!("{} {less} {}", whole_percent(finding.effect.time.estimate), removal(&finding.cause)));
    }

    let last = savings.pop()?;
    let list = if savings.is_empty() { last } else { format!("{}, or {last}", savings.join(", ")) };
    Some(format!("{team} would take {list}"))
}

/// Returns the value of `laws[].causes`, which is shaped like `causes`.
pub(crate) fn to_json(ranking: &CauseRanking) -> Value {
    let mut entries: Vec<Value> = ranking.causes.iter().map(causes::finding_json).collect();
    if let Some(together) = &ranking.together
        && let [_, second, ..] = &ranking.causes[..]
    {
        entries[0]["together_with"] = causes::effect_json(json!({ "cause": second.cause.kind.key }), together);
    }
    entries.into()
}
