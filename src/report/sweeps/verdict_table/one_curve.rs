//! The verdict on a single curve: a row for each law, with its evidence and its parameters below it.

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::MainCause;
use crate::experiment::summary::law_test::{LawOutcome, LawTest};
use crate::experiment::summary::verdict::{BoundKind, Follows, GuntherFit, JudgedTeam, LawVerdict, SigmaCause};
use crate::prediction::answer::VerdictBasis;
use crate::problem::one_line;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::verdict_table::VerdictTable;
use crate::report::sweeps::verdict_table::words::{self, speedup};
use crate::report::wording::causes;
use crate::report::wording::findings::{LawLayout, at_most, gain_reason, remedy_for_gain, without};
use crate::report::wording::terms::Terms;

/// A subject, its verdict or figure, and the evidence.
type Row = (&'static str, String, String);

struct CurveWords<'a> {
    summary: &'a SweepSummary,
    verdict: &'a LawVerdict,
    terms: Terms,
    basis: VerdictBasis,
}

pub(super) fn table(summary: &SweepSummary, verdict: &LawVerdict, terms: Terms, basis: VerdictBasis) -> VerdictTable {
    let curve = CurveWords { summary, verdict, terms, basis };
    let mut rows =
        [curve.serial_law(), curve.loss(), curve.ceiling(), curve.limit()].into_iter().flatten().collect::<Vec<_>>();

    rows.push(curve.gunther());
    rows.extend(verdict.shown_fit().map(|fit| curve.parameters(fit)).unwrap_or_default());
    rows.extend(curve.last_doubling());

    let columns = ["law", "verdict", "evidence"].map(|title| Column::text(title, title));
    let mut table = Table::new(columns.into());
    for (subject, outcome, evidence) in rows {
        table.push(vec![Cell::text(subject), Cell::text(one_line(&outcome)), Cell::text(one_line(&evidence))]);
    }

    let mut notes = Vec::new();
    if let Some(share) = verdict.serial_share.filter(|share| verdict.is_scaled && *share > 0.0) {
        notes.push(format!("With one agent, {} of the work is serial.", number::percent(share)));
    }
    // The remedy is a key of generated workloads, which a recording lacks.
    if basis != VerdictBasis::Guessed {
        notes.extend(summary.reason_above_law(verdict).as_ref().and_then(remedy_for_gain).map(str::to_owned));
    }
    VerdictTable::of_parts(LawLayout::OneCurve, vec![table], notes)
}

impl CurveWords<'_> {
    fn size(&self, agents: u32) -> String {
        self.terms.in_words(agents, "")
    }

    /// Returns `8 agents reach 3.1x`.
    fn reach(&self, team: &JudgedTeam) -> String {
        let verb = if self.terms.is_workflow { "reaches" } else { "reach" };
        format!("{} {verb} {}", self.size(team.agents), speedup(team.speedup.estimate))
    }

    fn serial_law(&self) -> Option<Row> {
        let verdict = self.verdict;
        let test = verdict.serial?;
        let outcome = words::serial_outcome(verdict, test);
        Some((words::serial_law(verdict.is_scaled), outcome.to_owned(), self.serial_evidence(test)?))
    }

    fn serial_evidence(&self, test: LawTest) -> Option<String> {
        let verdict = self.verdict;
        if test.outcome == LawOutcome::Holds {
            return Some(format!("within {} at the sizes tried", at_most(verdict.serial_error()?.high())));
        }

        let team = verdict.team(test.agents)?;
        let law = speedup(team.law?);
        let reach = self.reach(team);
        // A chain beside free tasks is not serial for the law, but a reader would call it so.
        let has_chain = verdict.ceiling_below_law().is_some_and(|bound| bound.kind == BoundKind::CriticalPath)
            || verdict.approached_limit().is_some_and(|limit| limit.kind == BoundKind::CriticalPath);
        Some(if test.error() > 0.0 && verdict.above_law.is_some() {
            let reason = self.summary.reason_above_law(verdict).map(|cause| format!(", as {}", gain_reason(&cause)));
            format!("{reach}, {} above it{}", words::error(test), reason.unwrap_or_default())
        } else if test.outcome == LawOutcome::Undecided {
            format!("{reach}, {} off its {law}; more runs would decide", words::error(test))
        } else if verdict.serial_share == Some(0.0) && !has_chain && self.basis != VerdictBasis::Guessed {
            format!("{reach}, although no work is serial")
        } else {
            format!("{reach}, not its {law}")
        })
    }

    fn loss(&self) -> Option<Row> {
        let largest = self.verdict.largest()?;
        let (cause, evidence) = match (self.verdict.loss(), self.summary.main_cause(self.verdict, largest)) {
            (removable, Some(MainCause::Inherent { cause, is_most })) => {
                let share = format!("it explains {} of the gap", if is_most { "most" } else { "part" });
                let other = removable.map(|(other, freed)| format!("; {} {}", speedup(*freed), without(other)));
                (cause, share + &other.unwrap_or_default())
            }
            (Some((cause, freed)), _) => {
                let size = self.size(largest.agents);
                (cause.clone(), format!("{} at {size} {}", speedup(*freed), cause.kind.off))
            }
            _ => return self.dip(),
        };
        Some(("  largest loss", causes::label(&cause), evidence))
    }

    /// Explains the largest error of the law, if a smaller team has it.
    fn dip(&self) -> Option<Row> {
        let test = self.verdict.serial.filter(|test| test.outcome == LawOutcome::Misses)?;
        let team = self.verdict.team(test.agents)?;
        let MainCause::Inherent { cause, .. } = self.summary.main_cause(self.verdict, team)? else { return None };
        Some(("  largest loss", causes::label(&cause), format!("it holds back {}", self.size(team.agents))))
    }

    /// States the bound on the largest team, unless the limit has the same cause.
    fn ceiling(&self) -> Option<Row> {
        let bound = self.verdict.ceiling_below_law()?;
        if self.verdict.approached_limit().is_some_and(|limit| limit.kind == bound.kind) {
            return None;
        }
        let size = self.size(self.verdict.largest()?.agents);
        Some((
            "  ceiling",
            speedup(bound.speedup),
            format!("for {size}, because of {}", words::bound_name(&bound.kind)),
        ))
    }

    fn limit(&self) -> Option<Row> {
        let limit = self.verdict.approached_limit()?;
        let evidence = format!("at any size, because of {}", words::bound_name(&limit.kind));
        Some(("  limit", speedup(limit.speedup.estimate), evidence))
    }

    fn gunther(&self) -> Row {
        let (Some(prediction), Some(fitted)) = (self.verdict.prediction, words::fitted_sizes(self.verdict, self.terms))
        else {
            let advice = "add sizes: a prediction needs three up to half the largest";
            return (words::GUNTHER, "open".to_owned(), advice.to_owned());
        };

        let test = prediction.test;
        let result = match test.outcome {
            LawOutcome::Holds => format!("predicts the rest within {}", at_most(test.error().abs())),
            LawOutcome::Misses => format!("is {} off at {}", words::error(test), test.agents),
            LawOutcome::Undecided => {
                format!("is {} off at {}; more runs would decide", words::error(test), test.agents)
            }
        };
        (words::GUNTHER, words::gunther_outcome(test).to_owned(), format!("fitted to {fitted}, it {result}"))
    }

    /// Returns the rows of the fit to all sizes.
    fn parameters(&self, fit: &GuntherFit) -> Vec<Row> {
        let shows_both = self.verdict.follows == Follows::Gunther;
        let mut rows = Vec::new();
        if shows_both || fit.sigma.is_positive {
            rows.push(("  σ", words::parameter(fit.sigma), self.sigma_evidence(fit)));
        }
        if shows_both || fit.kappa.is_positive {
            rows.push(("  κ", words::parameter(fit.kappa), self.kappa_evidence(fit)));
        }
        if let Some(agents) = fit.peak_agents() {
            let fastest = self.verdict.best().map(|team| team.agents).filter(|&fastest| fastest != agents);
            let tried = fastest.map_or(String::new(), |fastest| format!("; the fastest size tried is {fastest}"));
            let evidence = format!("of the fit to all sizes, which is within {}{tried}", at_most(fit.error.abs()));
            rows.push(("  peak", self.terms.in_short(agents, ""), evidence));
        }
        rows
    }

    /// Returns the seconds that one worker needs according to the fit, if the job has a fixed size.
    fn seconds_alone(&self, fit: &GuntherFit) -> Option<f64> {
        let largest = self.verdict.largest().filter(|_| !self.verdict.is_scaled)?;
        Some(self.summary.baseline_seconds(largest.point) / fit.law.lambda)
    }

    fn sigma_evidence(&self, fit: &GuntherFit) -> String {
        if !fit.sigma.is_positive {
            return "contention is too small to measure".to_owned();
        }
        let cause = match self.verdict.sigma_cause() {
            Some(SigmaCause::SerialShare) => ", because of serial tasks".to_owned(),
            Some(SigmaCause::Removable(cause)) => format!(", because of {}", causes::name(&cause)),
            None => String::new(),
        };
        let seconds = self.seconds_alone(fit).map(|alone| number::seconds(fit.law.sigma * alone));
        seconds.map_or_else(|| "contention".to_owned(), |seconds| format!("as if {seconds} could not be shared"))
            + &cause
    }

    fn kappa_evidence(&self, fit: &GuntherFit) -> String {
        if !fit.kappa.is_positive {
            return "the cost of coherency is too small to measure".to_owned();
        }
        let cause = self.verdict.causes().and_then(|causes| causes.kappa.as_ref());
        let cause = cause.map(|cause| format!(", because of {}", causes::name(cause)));
        let member = if self.terms.is_workflow { "slot" } else { "agent" };
        let seconds = self.seconds_alone(fit).map(|alone| number::seconds(fit.law.kappa * alone));
        let meaning = seconds.map(|seconds| format!("each further {member} adds {seconds}"));
        meaning.unwrap_or_else(|| "cost of coherency".to_owned()) + &cause.unwrap_or_default()
    }

    /// Says what the last doubling gained, which is all that is known about a curve that follows nothing.
    fn last_doubling(&self) -> Option<Row> {
        let gain = self.verdict.last_doubling().filter(|_| self.verdict.follows == Follows::None)?;
        let largest = self.verdict.largest()?.agents;
        Some(("last doubling", words::gain(gain), format!("in speedup, from {} to {largest}", largest / 2)))
    }
}
