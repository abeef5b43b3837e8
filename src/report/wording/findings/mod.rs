//! Findings in words and as JSON, and the choice of those that a screen shows.
//!
//! A finding is one claim that the runs support, such as "more agents are slower". Related findings, such as a loss and its
//! remedy, form one list item. The items are ranked by importance, and a screen shows only the top few. To *tell*
//! findings is to select them and put them into words.

mod choices;
mod failures;
pub(crate) mod laws;
mod names;

use serde_json::{Value, json};

use crate::experiment::causes::{Cause, ComparedTime, Diagnosis, RemedyGoal};
use crate::experiment::measured::{Agreement, OtherSpeedup};
use crate::experiment::result::{is_agents, short};
use crate::experiment::summary::findings::{Claim, Finding, Sensitivity, SerialLaw, of_diagnosis};
use crate::problem::one_line;
use crate::report::measured::errors;
use crate::report::render::number;
use crate::report::wording::{causes, explanations};
use laws::with_bound_verdict;
pub(crate) use laws::{gain_reason, law_name, times};
pub(crate) use names::{FindingWords, under};

/// A screen shows at most this many findings besides the laws and the bottleneck.
pub(crate) const ON_SCREEN: usize = 3;

/// One item in a list of findings, put into words.
#[derive(Clone)]
pub(crate) struct ToldFinding {
    /// It is empty for a remedy whose loss the report has already named.
    pub(crate) text: String,
    /// The changes that would help.
    pub(crate) remedies: Vec<String>,
}

impl ToldFinding {
    pub(crate) fn joined(&self) -> String {
        self.lines().collect::<Vec<_>>().join(" ")
    }

    pub(crate) fn lines(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.text).chain(&self.remedies).map(String::as_str).filter(|line| !line.is_empty())
    }
}

/// The options that decide which findings are listed. They are passed to `FindingWords::told`.
#[derive(Clone, Copy)]
pub(crate) struct Telling {
    /// The maximum number of items, or `usize::MAX` for no limit.
    pub(crate) most: usize,
    /// True if the question is what the job costs.
    pub(crate) is_about_cost: bool,
    /// True if the findings cover many curves and conditions, so that the losses of one team matter little.
    pub(crate) is_overview: bool,
}

/// How important a list item is. The variants are ordered from the most to the least important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// A comparison with measurements, or runs that fail.
    Validity,
    /// The bottleneck, and what to try against it.
    TimeLoss,
    /// A team that beats its law, or an axis without effect.
    Verdict,
    /// Larger teams are slower.
    Slowdown,
    /// A loss of completed runs or of quality, or of money if the question is about cost.
    SeriousLoss,
    /// A comparison between kinds of team.
    Choice,
    /// A comparison with a law, for a job that gets no lines on the laws because all of it is serial.
    Law,
    /// A changed assumption under which the advised team fails or is overloaded.
    Sensitivity,
    CostLoss,
    /// Shown only if the length of the list has no limit.
    Detail,
}

/// A list item while the most important items are selected.
struct RankedItem {
    /// The place of the item in the original order.
    position: usize,
    importance: Importance,
    told: ToldFinding,
}

impl FindingWords<'_> {
    /// Describes one finding, in one or two sentences.
    pub(crate) fn text(&self, finding: &Finding) -> String {
        let text = match &finding.claim {
            Claim::NoEffect { path, is_identical: true, .. } => {
                format!("{} has no effect here: all its values give the same runs.", short(path))
            }
            Claim::NoEffect { path, .. } if is_agents(path) => {
                "All team sizes are within 5 % of each other in time and cost.".to_owned()
            }
            Claim::NoEffect { name, .. } => format!("Changing {name} moves time and cost by less than 5 %."),
            Claim::Failure { .. } => failures::failure(self, finding),
            Claim::NoBaseline { law } => failures::no_baseline(self, finding, *law),
            Claim::LawHolds { settings, .. } => laws::holds(self, finding, settings.as_deref()),
            Claim::LawBeaten { law, .. } => {
                laws::about_curve(self, finding, &format!("{}'s law", law_name(*law)), |curve| {
                    with_bound_verdict(curve, &self.excess(curve)?)
                })
            }
            Claim::Ceiling(ceiling) => {
                let law = format!("{}'s law", law_name(ceiling.law));
                laws::about_curve(self, finding, &law, |curve| {
                    with_bound_verdict(curve, &self.share_and_tighter_bound(curve)?)
                })
            }
            Claim::Slower { is_scaled, causes } => laws::slower(self, finding, *is_scaled, causes.as_ref()),
            Claim::Gunther { .. } => laws::about_curve(self, finding, laws::GUNTHER, |curve| {
                let sentences = [self.gunther(curve), self.fall_after_peak(curve)];
                Some(sentences.into_iter().flatten().collect::<Vec<_>>().join(" "))
            }),
            Claim::Choice(_) => choices::sentences(self, &[finding]),
            Claim::Loss(_) | Claim::Remedy { .. } | Claim::Split { .. } => {
                causes::text(finding, &self.diagnosed_team(finding), &causes::name)
            }
            Claim::Sensitive(change) => self.sensitivity(finding, change),
            Claim::Measured(agreement) => self.agreement(agreement),
        };
        one_line(&text).into_owned()
    }

    /// Returns words such as " with 8 agents"; empty if the reader knows which team is meant.
    fn diagnosed_team(&self, finding: &Finding) -> String {
        let Some(&row) = finding.rows.first().filter(|_| self.summary.points > 1) else { return String::new() };
        // The ranking of a curve may be about its largest team, so a finding on another team of the curve must name it.
        let is_beside_ranking = self.summary.verdicts.of_row(row).is_some_and(|curve| curve.ranking().is_some());
        if self.advised == Some(row) && !is_beside_ranking {
            return String::new();
        }
        let is_remedy = matches!(finding.claim, Claim::Remedy { .. } | Claim::Split { .. });
        let is_advised_team = self.advised == Some(row) && self.summary.agents(row) > 1 && !self.terms.is_workflow;
        let same = if is_remedy && is_advised_team { "the same " } else { "" };
        format!(" with {same}{}", self.point(row))
    }

    fn agreement(&self, agreement: &Agreement) -> String {
        let errors = errors::finding(agreement);
        let Some(OtherSpeedup { row, measured, simulated }) = agreement.speedup else { return errors };
        format!(
            "With {}, the measured speedup is {measured:.2}x, the simulated {simulated:.2}x. {errors}",
            self.point(row)
        )
    }

    /// Describes how doubling or halving an assumed value would change the advice.
    fn sensitivity(&self, finding: &Finding, change: &Sensitivity) -> String {
        let factor = if change.is_doubled { "twice" } else { "half" };
        let subject = format!("{factor} {}", explanations::assumption_name(&change.path));
        let outcome = if let [advised, better] = finding.rows[..] {
            // The time lost is infinite if the advised team would often not finish. There is then no saving to quote.
            if self.summary.has_open_sizes || finding.figure.estimate.is_infinite() {
                let team = explanations::other_team(self.summary.agents(better), self.summary.agents(advised));
                format!("would call for {team}")
            } else {
                let saved = number::whole_percent(change.time_saved);
                let rival = self.rival(better, advised);
                format!("would let {rival} finish in {saved} less time than {}", self.outdone(advised, better))
            }
        } else if change.time == ComparedTime::Response {
            "would overload all these teams".to_owned()
        } else {
            "would leave no team that finishes reliably".to_owned()
        };
        names::under(&self.summary.conditions(finding.rows[0]), &format!("{subject} {outcome}")) + "."
    }

    /// Returns the most important findings as list items, in their original order. Findings that belong together share
    /// an item.
    pub(crate) fn told(&self, findings: &[Finding], telling: Telling) -> Vec<ToldFinding> {
        let has_limit = telling.most < usize::MAX;
        let mut items = Vec::new();
        for (position, group) in findings.chunk_by(belong_together).enumerate() {
            let importance = importance(&group[0], findings, telling);
            if !has_limit || importance != Importance::Detail {
                items.push(RankedItem { position, importance, told: self.describe_group(group) });
            }
        }

        // Keep the most important items, and then restore their original order.
        items.sort_by_key(|item| (item.importance, item.position));
        items.truncate(telling.most);
        items.sort_by_key(|item| item.position);
        items.into_iter().map(|item| item.told).collect()
    }

    /// Puts findings that belong together into one list item.
    fn describe_group(&self, group: &[Finding]) -> ToldFinding {
        if matches!(group[0].claim, Claim::Choice(_)) {
            let text = choices::sentences(self, &group.iter().collect::<Vec<_>>());
            return ToldFinding { text: one_line(&text).into_owned(), remedies: Vec::new() };
        }

        let mut told = ToldFinding { text: String::new(), remedies: Vec::new() };
        for finding in group {
            match finding.claim {
                Claim::Remedy { .. } | Claim::Split { .. } => told.remedies.push(self.text(finding)),
                _ => told.text = self.text(finding),
            }
        }
        told
    }

    /// Returns the value of `answer.findings`.
    pub(crate) fn to_json(self, findings: &[Finding]) -> Value {
        findings.iter().map(|finding| to_json(finding, &self.text(finding))).collect()
    }
}

/// Returns true if the second finding continues the first.
fn belong_together(first: &Finding, second: &Finding) -> bool {
    match (&first.claim, &second.claim) {
        (Claim::Loss(loss), Claim::Remedy { goal, .. }) => loss.goal == *goal,
        (Claim::Failure { .. }, Claim::Remedy { goal, .. }) => *goal == RemedyGoal::Completion,
        (Claim::Choice(_), Claim::Choice(_)) | (Claim::Loss(_) | Claim::Remedy { .. }, Claim::Split { .. }) => true,
        _ => false,
    }
}

fn law_of_finding(finding: &Finding) -> Option<SerialLaw> {
    match &finding.claim {
        Claim::LawHolds { law, .. } | Claim::LawBeaten { law, .. } | Claim::NoBaseline { law } => Some(*law),
        Claim::Ceiling(ceiling) => Some(ceiling.law),
        _ => None,
    }
}

/// Rates one of the `findings`.
fn importance(finding: &Finding, findings: &[Finding], telling: Telling) -> Importance {
    match &finding.claim {
        Claim::Measured(_) | Claim::Failure { .. } | Claim::NoBaseline { .. } => Importance::Validity,
        Claim::NoEffect { .. } | Claim::LawBeaten { .. } => Importance::Verdict,
        Claim::LawHolds { .. } | Claim::Ceiling(_) => Importance::Law,
        Claim::Slower { .. } | Claim::Gunther { .. } => Importance::Slowdown,
        Claim::Choice(_) => Importance::Choice,
        // The better team is only one of those that were compared, so the changed command may advise another.
        Claim::Sensitive(_) if finding.rows.len() > 1 && finding.figure.estimate.is_finite() => Importance::Detail,
        Claim::Sensitive(_) => Importance::Sensitivity,
        Claim::Split { .. } => loss_importance(RemedyGoal::Time, findings, telling),
        Claim::Loss(loss) => loss_importance(loss.goal, findings, telling),
        Claim::Remedy { goal, .. } => loss_importance(*goal, findings, telling),
    }
}

/// Rates a finding on a loss or on its remedy. `goal` says what is lost.
fn loss_importance(goal: RemedyGoal, findings: &[Finding], telling: Telling) -> Importance {
    match goal {
        RemedyGoal::Completion | RemedyGoal::Quality => Importance::SeriousLoss,
        RemedyGoal::Cost if telling.is_about_cost => Importance::SeriousLoss,
        RemedyGoal::Cost if has_remedy(findings, goal) => Importance::CostLoss,
        RemedyGoal::Time if !telling.is_overview => Importance::TimeLoss,
        RemedyGoal::Cost | RemedyGoal::Time => Importance::Detail,
    }
}

fn has_remedy(findings: &[Finding], wanted: RemedyGoal) -> bool {
    findings.iter().any(|finding| matches!(finding.claim, Claim::Remedy { goal, .. } if goal == wanted))
}

/// Returns a finding for programs: its kind, rows, figure and text, and then the fields specific to its kind.
pub(crate) fn to_json(finding: &Finding, text: &str) -> Value {
    let figure = finding.figure;
    let mut entry = json!({
        "kind": finding.claim.kind(),
        "rows": finding.rows,
        "value": rounded(figure.estimate),
        "ci95": [rounded(figure.low), rounded(figure.high)],
        "text": text,
    });

    if let Some(law) = law_of_finding(finding) {
        entry["law"] = law_name(law).to_lowercase().into();
    }
    if let Value::Object(details) = claim_details(finding) {
        for (key, value) in details {
            entry[key] = value;
        }
    }
    entry
}

fn key(cause: &Cause) -> &'static str {
    cause.kind.key
}

fn claim_details(finding: &Finding) -> Value {
    match &finding.claim {
        Claim::NoEffect { path, .. } => json!({ "axis": path }),
        Claim::Failure { limit, cause, progress, spent } => json!({
            "limit": limit.map(|limit| limit.key),
            "needed": limit.and_then(|limit| limit.needed).map(rounded),
            "cause": cause.as_ref().map(key),
            "progress": progress.map(rounded),
            "spent": spent.map(rounded),
        }),
        Claim::NoBaseline { .. } | Claim::LawHolds { .. } => Value::Null,
        Claim::LawBeaten { predicted, reason, .. } => {
            json!({ "predicted": rounded(*predicted), "cause": reason.as_ref().map(key) })
        }
        Claim::Ceiling(ceiling) => {
            let resource = ceiling.resource.as_ref();
            json!({
                "predicted": rounded(ceiling.predicted),
                "is_cap": ceiling.is_cap,
                "critical_path": ceiling.critical_path.map(rounded),
                "resource": resource.map(|(cause, _)| key(cause)),
                "resource_allows": resource.map(|(_, allows)| rounded(*allows)),
                "reached": [rounded(finding.figure.estimate)],
                "cause": ceiling.cause.as_ref().map(key),
                "without_cause": ceiling.without_cause.map(rounded),
            })
        }
        Claim::Slower { causes, .. } => {
            json!({ "causes": causes.iter().flat_map(|found| &found.causes).map(key).collect::<Vec<_>>() })
        }
        Claim::Gunther { sigma, kappa, error } => json!({ "sigma": sigma, "kappa": kappa, "error": rounded(*error) }),
        Claim::Choice(comparison) => {
            let (smallest_gap, largest_gap) = comparison.range;
            let sizes = comparison.sizes.map(|(smallest, largest)| [smallest, largest]);
            json!({ "range": [rounded(smallest_gap), rounded(largest_gap)], "agents": sizes })
        }
        Claim::Loss(loss) => json!({
            "goal": goal_key(loss.goal),
            "causes": loss.causes.iter().map(|(cause, _)| key(cause)).collect::<Vec<_>>(),
            "gains": loss.causes.iter().map(|(_, effect)| rounded(effect.on(loss.goal).estimate)).collect::<Vec<_>>(),
            "is_joint": loss.together.is_some(),
        }),
        Claim::Remedy { goal, set, .. } => json!({ "goal": goal_key(*goal), "set": set }),
        Claim::Measured(agreement) => json!({ "figure": agreement.metrics.first().map(|figure| figure.name) }),
        Claim::Split { task, .. } => json!({ "task": task }),
        Claim::Sensitive(change) => {
            json!({ "set": [format!("{}={}", change.path, change.value)], "time_saved": rounded(change.time_saved) })
        }
    }
}

fn goal_key(goal: RemedyGoal) -> &'static str {
    match goal {
        RemedyGoal::Completion => "completion",
        RemedyGoal::Time => "time",
        RemedyGoal::Cost => "cost",
        RemedyGoal::Quality => "quality",
    }
}

/// Rounds to four decimals.
fn rounded(value: f64) -> f64 {
    // Adding zero turns -0.0 into 0.0.
    (value * 1e4).round() / 1e4 + 0.0
}

/// Returns the findings of one team's diagnosis for programs, for a command that has no rows.
pub(crate) fn of_team_json(diagnosis: Option<&Diagnosis>) -> Value {
    let findings = diagnosis.map_or_default(|diagnosis| of_diagnosis(diagnosis, &[]));
    findings.iter().map(|finding| to_json(finding, &causes::text(finding, "", &causes::name))).collect()
}
