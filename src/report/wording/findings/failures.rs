//! Findings on runs that do not finish, in words.

use crate::experiment::causes::StoppingLimit;
use crate::experiment::summary::findings::{Claim, Finding, SerialLaw};
use crate::report::listed;
use crate::report::render::number;
use crate::report::wording::causes;
use crate::report::wording::findings::laws::law_name;
use crate::report::wording::findings::names::{FindingWords, under};

/// Describes runs that fail: "With 4 agents, 30 % of the runs stop at limits.time (...), with 80 % of the work done;
/// they would need ...". The text is empty for any other finding.
pub(super) fn failure(words: &FindingWords<'_>, finding: &Finding) -> String {
    let Claim::Failure { limit, cause, progress, spent } = &finding.claim else { return String::new() };
    let share = finding.figure.estimate;
    let runs =
        if share < 1.0 { format!("{} of the runs", number::whole_percent(share)) } else { "all runs".to_owned() };

    let stop = limit.map(|limit| format!("stop at {} ({})", limit.key, amount(&limit, limit.value)));
    let ending = match (cause, stop) {
        (Some(cause), Some(stop)) => format!("get stuck because of {} and {stop}", causes::name(cause)),
        (Some(cause), None) => format!("fail because of {}", causes::name(cause)),
        (None, Some(stop)) => stop,
        (None, None) => "fail".to_owned(),
    };

    let mut achieved = Vec::new();
    if let Some(done) = *progress {
        achieved.push(format!("{} of the work done", number::whole_percent(done)));
    }
    // The limit on cost already says what was spent.
    let stops_at_cost = limit.is_some_and(|limit| limit.key == "limits.cost");
    if !stops_at_cost && let Some(cost) = *spent {
        achieved.push(format!("{} spent", number::money(cost)));
    }
    let state = if achieved.is_empty() { String::new() } else { format!(", with {}", listed(&achieved)) };

    let need = if let Some(limit) = limit
        && let Some(needed) = limit.needed
    {
        format!("; they would need roughly {}", amount(limit, needed))
    } else {
        String::new()
    };
    format!("With {}, {runs} {ending}{state}{need}.", words.point(finding.rows[0]))
}

/// Formats a value in the unit of a limit.
fn amount(limit: &StoppingLimit, value: f64) -> String {
    match limit.key {
        "limits.time" => number::seconds(value),
        "limits.cost" => number::money(value),
        "limits.tokens" => number::tokens(value),
        _ => number::count(value.round() as u64),
    }
}

/// States that one agent finishes too rarely to serve as the baseline of a law.
pub(super) fn no_baseline(words: &FindingWords<'_>, finding: &Finding, law: SerialLaw) -> String {
    let alone = if words.terms.is_workflow { "a concurrency of 1" } else { "one agent" };
    let law = law_name(law);
    let clause = match finding.figure.estimate {
        0.0 => format!("{alone} never finishes, so there is no speedup to compare with {law}'s law."),
        share => format!(
            "{alone} finishes only {} of its runs, too few to compare the speedups with {law}'s law.",
            number::percent_of(share)
        ),
    };
    under(&words.summary.conditions(finding.rows[0]), &clause)
}
