//! Findings in words and as JSON, and the choice of those that a screen shows.
//!
//! A finding is one claim that the runs support, such as "Amdahl's law holds". Related findings, such as a loss and its
//! remedy, form one list item. The items are ranked by importance, and a screen shows only the top few. To *tell*
//! findings is to select them and put them into words.

mod choices;
mod failures;
mod laws;
mod layout;
mod names;

use serde_json::{Value, json};

use crate::engine::OrderBy;
use crate::experiment::causes::{Cause, ComparedTime, Diagnosis, RemedyGoal};
use crate::experiment::measured::{Agreement, OtherSpeedup};
use crate::experiment::result::{is_agents, short};
use crate::experiment::summary::findings::{Claim, Finding, MainCause, Sensitivity, SerialLaw, of_diagnosis};
use crate::problem::one_line;
use crate::report::measured::errors;
use crate::report::render::number;
use crate::report::wording::{causes, grounds};
pub(crate) use laws::{at_most, gain_reason, law_name, remedy_for_gain, times, without};
pub(crate) use layout::LawLayout;
pub(crate) use names::FindingWords;

/// A screen shows at most this many findings.
pub(crate) const ON_SCREEN: usize = 5;
/// Below the two tables of a large sweep, minor findings are listed only until there are this many.
const BELOW_TWO_TABLES: usize = 2;

/// One item in a list of findings, put into words.
#[derive(Clone)]
pub(crate) struct ToldFinding {
    pub(crate) text: String,
    /// The changes that would help.
    pub(crate) remedies: Vec<String>,
}

impl ToldFinding {
    pub(crate) fn joined(&self) -> String {
        self.remedies.iter().fold(self.text.clone(), |text, remedy| text + " " + remedy)
    }
}

/// The options that decide which findings are listed. They are passed to `FindingWords::told`.
#[derive(Clone, Copy)]
pub(crate) struct Telling {
    /// The maximum number of items, or `usize::MAX` for no limit.
    pub(crate) most: usize,
    /// True if the question is what the job costs.
    pub(crate) is_about_cost: bool,
    /// True if the findings cover many conditions, so that the losses of one team matter little.
    pub(crate) is_overview: bool,
    pub(crate) laws: LawLayout,
}

/// How important a list item is. The variants are ordered from the most to the least important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// A comparison with measurements, or runs that fail.
    Validity,
    /// The verdict on a law, or an axis without effect.
    Verdict,
    /// Larger teams are slower.
    Slowdown,
    /// A loss of completed runs or of quality, or of money if the question is about cost.
    SeriousLoss,
    /// A comparison between kinds of team.
    Choice,
    TimeLoss,
    /// An assumption that the advice depends on.
    Sensitivity,
    /// A ceiling of a law after the first.
    FurtherCeiling,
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
            Claim::NoEffect { name, .. } => format!("Time and cost differ by less than 5 % with {name}."),
            Claim::Failure { .. } => failures::failure(self, finding),
            Claim::NoBaseline { law } => failures::no_baseline(self, finding, *law),
            Claim::LawHolds { law, sizes, settings, has_lead } => {
                laws::holds(self, finding, *law, *sizes, settings.as_deref(), *has_lead)
            }
            Claim::LawBeaten { law, predicted, reason } => {
                laws::beaten(self, finding, *law, *predicted, reason.as_ref())
            }
            Claim::Ceiling(ceiling) => laws::ceiling(self, finding, ceiling),
            Claim::Slower { is_scaled, causes } => laws::slower(self, finding, *is_scaled, causes.as_ref(), None),
            Claim::Gunther { sigma, kappa, error } => laws::gunther(self, finding, [*sigma, *kappa], *error),
            Claim::Choice(_) => choices::sentences(self, &[finding], LawLayout::Sentences),
            Claim::Loss(_) | Claim::Remedy { .. } | Claim::Split { .. } => {
                causes::text(finding, &self.diagnosed_team(finding), &causes::name)
            }
            Claim::Sensitive(change) => self.sensitivity(finding, change),
            Claim::Measured(agreement) => self.agreement(agreement),
        };
        one_line(&text).into_owned()
    }

    /// Returns the words after "Bottleneck"; empty if the reader knows which team is meant.
    fn diagnosed_team(&self, finding: &Finding) -> String {
        match finding.rows.first() {
            Some(&row) if self.advised != Some(row) && self.summary.points > 1 => format!(" with {}", self.point(row)),
            _ => String::new(),
        }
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
        let subject = format!("{factor} {}", grounds::assumption_name(&change.path));
        let outcome = if let [advised, better] = finding.rows[..] {
            // The time lost is infinite if the advised team would often not finish. There is then no saving to quote.
            let gain = if finding.figure.estimate.is_finite() {
                format!(" ({} less time)", number::whole_percent(change.time_saved))
            } else {
                String::new()
            };
            format!("favours {} over {}{gain}", self.rival(better, advised), self.outdone(advised, better))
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
            if (has_limit && importance == Importance::Detail) || telling.laws.replaces(&group[0]) {
                continue;
            }
            items.push(RankedItem { position, importance, told: self.describe_group(group, telling.laws) });
        }

        // Keep the most important items, and then restore their original order.
        items.order_by_key(|item| (item.importance, item.position));
        items.truncate(telling.most);
        if telling.laws == LawLayout::ManyCurves && telling.is_overview {
            let major = items.partition_point(|item| item.importance <= Importance::Choice);
            items.truncate(major.max(BELOW_TWO_TABLES));
        }
        items.order_by_key(|item| item.position);
        items.into_iter().map(|item| item.told).collect()
    }

    /// Puts findings that belong together into one list item.
    fn describe_group(&self, group: &[Finding], layout: LawLayout) -> ToldFinding {
        let first = &group[0];
        let text = match &first.claim {
            Claim::Choice(_) => {
                let text = choices::sentences(self, &group.iter().collect::<Vec<_>>(), layout);
                return ToldFinding { text: one_line(&text).into_owned(), remedies: Vec::new() };
            }
            Claim::Slower { is_scaled, causes } if layout == LawLayout::ManyCurves && self.is_falling_curve(first) => {
                let text = laws::slower(self, first, *is_scaled, causes.as_ref(), Some("on the falling curve"));
                one_line(&text).into_owned()
            }
            _ => self.text(first),
        };

        let mut texts = vec![text];
        let mut remedies = Vec::new();
        for finding in group[1..].iter().filter(|finding| !layout.replaces(finding)) {
            match finding.claim {
                Claim::Remedy { .. } | Claim::Split { .. } => remedies.push(self.text(finding)),
                _ => texts.push(self.text(finding)),
            }
        }
        ToldFinding { text: texts.join(" "), remedies }
    }

    /// Returns true if the finding is about the curve that the table of many curves calls "falling".
    fn is_falling_curve(&self, finding: &Finding) -> bool {
        let falling = self.summary.highlights.laws.first().and_then(|law| law.falling.as_ref());
        falling.is_some_and(|(curve, _)| curve.largest().point == finding.rows[0])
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
        (Claim::Choice(_), Claim::Choice(_))
        | (Claim::Slower { .. }, Claim::Gunther { .. })
        | (Claim::Loss(_) | Claim::Remedy { .. }, Claim::Split { .. }) => true,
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
    let of_loss = |goal| loss_importance(goal, finding, findings, telling);
    match &finding.claim {
        Claim::Measured(_) | Claim::Failure { .. } | Claim::NoBaseline { .. } => Importance::Validity,
        Claim::NoEffect { .. } | Claim::LawHolds { .. } | Claim::LawBeaten { .. } => Importance::Verdict,
        Claim::Ceiling(ceiling) => {
            if is_first_ceiling(finding, ceiling.law, findings) {
                Importance::Verdict
            } else {
                Importance::FurtherCeiling
            }
        }
        Claim::Slower { .. } | Claim::Gunther { .. } => Importance::Slowdown,
        Claim::Choice(_) => Importance::Choice,
        Claim::Sensitive(_) => Importance::Sensitivity,
        Claim::Split { .. } => of_loss(RemedyGoal::Time),
        Claim::Loss(loss) => of_loss(loss.goal),
        Claim::Remedy { goal, .. } => of_loss(*goal),
    }
}

/// Returns true if `finding` is the first of the `findings` that states a ceiling of this law.
fn is_first_ceiling(finding: &Finding, law: SerialLaw, findings: &[Finding]) -> bool {
    let first = findings.iter().find(|other| matches!(&other.claim, Claim::Ceiling(ceiling) if ceiling.law == law));
    first.is_some_and(|first| std::ptr::eq(first, finding))
}

/// Rates a finding on a loss or on its remedy. `goal` says what is lost.
fn loss_importance(goal: RemedyGoal, finding: &Finding, findings: &[Finding], telling: Telling) -> Importance {
    match goal {
        RemedyGoal::Completion | RemedyGoal::Quality => Importance::SeriousLoss,
        RemedyGoal::Cost if telling.is_about_cost => Importance::SeriousLoss,
        RemedyGoal::Cost if has_remedy(findings, goal) => Importance::CostLoss,
        RemedyGoal::Time if is_time_loss_notable(finding, findings, telling) => Importance::TimeLoss,
        RemedyGoal::Cost | RemedyGoal::Time => Importance::Detail,
    }
}

/// Returns true if a loss of time adds something to the findings on the laws. An overview lists such a loss only if
/// there is no finding on Amdahl's or Gustafson's law.
fn is_time_loss_notable(finding: &Finding, findings: &[Finding], telling: Telling) -> bool {
    if telling.is_overview {
        return findings.iter().all(|other| law_of_finding(other).is_none());
    }
    has_remedy(findings, RemedyGoal::Time) || !is_named_by_verdict(finding, findings)
}

fn has_remedy(findings: &[Finding], wanted: RemedyGoal) -> bool {
    findings.iter().any(|finding| match finding.claim {
        Claim::Remedy { goal, .. } => goal == wanted,
        Claim::Split { .. } => wanted == RemedyGoal::Time,
        _ => false,
    })
}

/// Returns true if `finding` is a loss whose largest cause is already covered by the verdict on a law.
fn is_named_by_verdict(finding: &Finding, findings: &[Finding]) -> bool {
    let Claim::Loss(loss) = &finding.claim else { return false };
    let (largest, _) = &loss.causes[0];
    // A finding that a law holds or is a ceiling already says that the dependencies between tasks limit the speedup.
    let is_task_graph = largest.is_about_tasks();

    findings.iter().any(|other| match &other.claim {
        Claim::LawHolds { .. } => is_task_graph,
        Claim::Ceiling(ceiling) => {
            let is_main_cause = match &ceiling.cause {
                Some(MainCause::Removable(cause, _) | MainCause::Inherent { cause, .. }) => cause == largest,
                None => false,
            };
            loss.together.is_none() && (is_task_graph || is_main_cause)
        }
        _ => false,
    })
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
            let (cause, without) = match &ceiling.cause {
                Some(MainCause::Removable(cause, speedup)) => (Some(key(cause)), Some(rounded(*speedup))),
                Some(MainCause::Inherent { cause, .. }) => (Some(key(cause)), None),
                None => (None, None),
            };
            let resource = ceiling.resource.as_ref();
            json!({
                "predicted": rounded(ceiling.predicted),
                "is_cap": ceiling.is_cap,
                "critical_path": ceiling.critical_path.map(rounded),
                "resource": resource.map(|(cause, _)| key(cause)),
                "resource_allows": resource.map(|(_, allows)| rounded(*allows)),
                "reached": [rounded(finding.figure.estimate)],
                "cause": cause,
                "without_cause": without,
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
        Claim::Measured(agreement) => json!({ "figure": agreement.figures.first().map(|figure| figure.name) }),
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
    let findings = diagnosis.map(|diagnosis| of_diagnosis(diagnosis, &[])).unwrap_or_default();
    findings.iter().map(|finding| to_json(finding, &causes::text(finding, "", &causes::name))).collect()
}
