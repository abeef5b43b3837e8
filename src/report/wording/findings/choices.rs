//! Puts into words the findings that compare kinds of team. A kind is an architecture with its settings, at any size.

use crate::experiment::summary::findings::{Claim, Finding, Gap, KindComparison};
use crate::problem::plural;
use crate::report::listed;
use crate::report::wording::findings::names::FindingWords;
use crate::report::wording::outcome::between;

/// A sentence compares at most this many kinds.
const MOST_KINDS: usize = 4;
/// Gaps that lie within a range this wide are given as one figure.
const NARROW: f64 = 0.05;

/// A kind of team that a finding compares with the fastest kind.
struct ComparedKind<'a> {
    name: String,
    /// The relative gap to the fastest kind, averaged over the conditions.
    mean_gap: f64,
    comparison: &'a KindComparison,
}

impl ComparedKind<'_> {
    /// Returns true if the gap depends much on the conditions.
    fn varies_widely(&self) -> bool {
        let (smallest_gap, largest_gap) = self.comparison.range;
        largest_gap - smallest_gap > NARROW
    }
}

/// Compares kinds of team at their best sizes, and then names the sizes at which an equally fast kind is much slower.
pub(super) fn sentences(words: &FindingWords<'_>, findings: &[&Finding]) -> String {
    let mut at_best_sizes = Vec::new();
    let mut at_other_sizes = Vec::new();
    for &finding in findings {
        match &finding.claim {
            Claim::Choice(comparison @ KindComparison { sizes: Some(sizes), .. }) => {
                at_other_sizes.push(slower_at_sizes(words, finding, comparison, *sizes));
            }
            _ => at_best_sizes.push(finding),
        }
    }

    let mut sentences = Vec::from_iter(at_best(words, &at_best_sizes));
    sentences.extend(at_other_sizes.into_iter().take(MOST_KINDS));
    let has_both_jobs = words.summary.parts.len() > 1;
    let is_of_fixed_job = findings.first().is_some_and(|finding| !words.summary.is_scaled(finding.rows[0]));
    if has_both_jobs && is_of_fixed_job {
        sentences.insert(0, "Fixed job:".to_owned());
    }
    sentences.join(" ")
}

/// Returns "At 2 to 16 agents, A takes 44 to 85 % longer than B."
fn slower_at_sizes(
    words: &FindingWords<'_>,
    finding: &Finding,
    comparison: &KindComparison,
    (smallest, largest): (u32, u32),
) -> String {
    let from = if smallest < largest { format!("{smallest} to ") } else { String::new() };
    let (smallest_gap, largest_gap) = comparison.range;
    // The finding has two rows for each condition.
    let average = if finding.rows.len() > 2 { " on average" } else { "" };
    format!(
        "At {from}{}, {} takes {} % longer than {}{average}.",
        plural(largest, "agent"),
        words.kind(finding.rows[0]),
        between(smallest_gap, largest_gap, percent),
        words.kind(finding.rows[1])
    )
}

/// Compares some kinds of team with the fastest kind: "At their best sizes, A and B are equally fast; C takes 20 %
/// longer than B." In each finding, `rows[0]` is the compared kind and `rows[1]` the fastest.
fn at_best(words: &FindingWords<'_>, findings: &[&Finding]) -> Option<String> {
    let mut fastest = None;
    let mut compared = Vec::new();
    for finding in findings.iter().take(MOST_KINDS) {
        if let Claim::Choice(comparison) = &finding.claim {
            fastest.get_or_insert_with(|| words.kind(finding.rows[1]));
            compared.push(ComparedKind {
                name: words.kind(finding.rows[0]),
                mean_gap: finding.figure.estimate,
                comparison,
            });
        }
    }
    let fastest = fastest?;

    let opening = if words.summary.largest_team.is_none() {
        "At this size"
    } else if compared.iter().any(|kind| kind.comparison.is_faster_alone) {
        "At their best sizes above 1"
    } else {
        "At their best sizes"
    };

    let (equal, worse): (Vec<_>, Vec<_>) = compared.into_iter().partition(|kind| kind.comparison.gap == Gap::Equal);
    let mut clauses = Vec::new();
    if !equal.is_empty() {
        clauses.push(equality_clause(&equal, &fastest));
    }
    if let Some(clause) = joint_clause(&worse, &fastest) {
        clauses.push(clause);
    } else {
        for (index, kind) in worse.iter().enumerate() {
            let than = if index == 0 { format!(" than {fastest}") } else { String::new() };
            clauses.push(format!("{} {}", kind.name, difference(kind, &than)));
        }
    }

    Some(format!("{opening}, {}.", clauses.join("; ")))
}

/// Returns `A and B take 7 to 9 % longer than C`, if there are several kinds and all are about equally much slower.
fn joint_clause(kinds: &[ComparedKind<'_>], fastest: &str) -> Option<String> {
    let means = kinds.iter().map(|kind| kind.mean_gap);
    let lowest = means.clone().reduce(f64::min)?;
    let highest = means.reduce(f64::max)?;
    if kinds.len() < 2 || highest - lowest > NARROW || kinds.iter().any(|kind| kind.comparison.is_about_cost) {
        return None;
    }

    let names: Vec<&str> = kinds.iter().map(|kind| kind.name.as_str()).collect();
    let average = if kinds.iter().any(ComparedKind::varies_widely) { " on average" } else { "" };
    Some(format!("{} take {} % longer than {fastest}{average}", listed(&names), between(lowest, highest, percent)))
}

/// Returns `A and B are equally fast`, followed by `on average` if they differ under some condition.
fn equality_clause(kinds: &[ComparedKind<'_>], fastest: &str) -> String {
    let mut names: Vec<String> = kinds.iter().map(|kind| kind.name.clone()).collect();
    names.push(fastest.to_owned());

    let is_always_close = kinds.iter().all(|kind| kind.comparison.is_always_close());
    format!("{} are equally fast{}", listed(&names), if is_always_close { "" } else { " on average" })
}

fn percent(share: f64) -> String {
    format!("{:.0}", 100.0 * share)
}

/// Returns `takes 20 % longer`, followed by the words `than`. The extremes among the conditions are mostly noise, so
/// only the mean is given.
fn difference(kind: &ComparedKind<'_>, than: &str) -> String {
    let comparison = kind.comparison;
    let (verb, more) = if !comparison.is_about_cost {
        ("takes", "longer")
    } else if comparison.is_money {
        ("costs", "more")
    } else {
        ("uses", "more tokens")
    };

    let average = if kind.varies_widely() { " on average" } else { "" };
    format!("{verb} {} % {more}{than}{average}", percent(kind.mean_gap))
}
