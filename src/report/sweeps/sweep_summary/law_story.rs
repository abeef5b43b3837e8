//! The laws as a screen tells them: what each promises, what the teams reach, and what takes the rest.
//!
//! The counts of curves are in `conclusion.rs`.

use crate::experiment::causes::StackSize;
use crate::experiment::summary::curves::{CurveRecord, HOLDS_WITHIN};
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::number::whole_percent;
use crate::report::sweeps::sweep_summary::conclusion::{screen_laws, where_it_holds};
use crate::report::sweeps::sweep_summary::sentences::{count, serial_law};
use crate::report::sweeps::sweep_summary::stacks::{amount, gain_clause, gain_reason, loss_reason, times};
use crate::report::wording::{causes, conditions, grounds};
use crate::scaling::shapes::trend::{DECLINE, Trend};

/// A team that comes this close to a bound has reached it.
const REACHED: f64 = 0.985;

/// Returns the curves of each law, unless they are single teams.
pub(super) fn told(summary: &SweepSummary) -> impl Iterator<Item = &LawCurves> {
    summary.highlights.laws.iter().filter(|law| law.typical.teams.len() > 1)
}

/// Returns true if the sweep has a curve to hold against a law.
pub(in crate::report) fn has_story(summary: &SweepSummary) -> bool {
    told(summary).next().is_some()
}

/// Describes the job in one sentence; none if the scenario is not at hand.
pub(in crate::report) fn job_line(summary: &SweepSummary) -> Option<String> {
    let (job, law) = (summary.highlights.job()?, told(summary).next()?);
    let typical = &law.typical;
    let tasks = plural(count(job.tasks), "task");
    let grows = format!(" for {} and grows with the team", plural(typical.teams[0].agents, "agent"));
    let mut clauses = vec![format!("has {tasks}{}", if typical.is_scaled { &grows } else { "" })];
    clauses.push(match typical.parallel_fraction {
        0.9995.. => "none of its work is serial".to_owned(),
        share @ 0.005.. => format!("{} of its work can run in parallel", whole_percent(share)),
        _ => "all of its work is serial".to_owned(),
    });
    let shared = job.shared.iter().take(2).map(|cause| match cause.kind.key {
        "rate_limit" => "one rate limit".to_owned(),
        "quota" => "one quota".to_owned(),
        "model_server" => "a model server".to_owned(),
        "tests" => "the test runner".to_owned(),
        "review" => "the reviewers".to_owned(),
        _ => causes::name(cause),
    });
    let shared: Vec<String> = shared.collect();
    clauses.extend((!shared.is_empty()).then(|| format!("agents share {}", listed(&shared))));
    let on_work =
        typical.conditions.iter().zip(&typical.settings).filter(|((path, _), _)| path.starts_with("workload"));
    let on_work: Vec<String> = on_work.map(|(_, setting)| setting.clone()).collect();
    let opening =
        if on_work.is_empty() { "The".to_owned() } else { format!("With {}, the", conditions::phrase(&on_work)) };
    let last = clauses.pop()?;
    Some(one_line(&format!("{opening} job {}, and {last}.", clauses.join(", "))).into_owned())
}

/// Returns a paragraph for each law that was tested, or else the reason why none was. `known` are the conditions that
/// the reader has already been given.
pub(in crate::report) fn law_paragraphs(summary: &SweepSummary, known: &[String]) -> Vec<String> {
    let Some(first) = told(summary).next() else {
        return grounds::decline_line(summary).into_iter().chain(screen_laws(summary)).collect();
    };
    let story = LawStory { summary, known };
    let mut paragraphs: Vec<String> = told(summary).filter_map(|law| story.serial(law)).collect();
    paragraphs.extend(story.gunther(first));
    paragraphs.iter().map(|text| one_line(text).into_owned()).collect()
}

/// Says how to test the laws that have no paragraph.
pub(super) fn untested_laws(summary: &SweepSummary) -> Option<String> {
    let first = told(summary).next()?;
    let mut laws = Vec::new();
    if told(summary).count() == 1 {
        let is_scaled = !first.typical.is_scaled;
        let how = match summary.parts.len() {
            2 => "no speedups",
            _ if is_scaled && !summary.can_scale => "this job cannot grow",
            _ => "add --axis scaling=fixed,scaled",
        };
        laws.push(format!("{}'s law ({how})", serial_law(is_scaled)));
    }
    if (LawStory { summary, known: &[] }).gunther(first).is_none() {
        laws.push("Gunther's law (add sizes)".to_owned());
    }
    (!laws.is_empty()).then(|| format!("Not tested: {}.", laws.join(", ")))
}

/// Returns what sets a curve apart, as the words after "with"; empty for the only curve.
pub(super) fn curve_name(summary: &SweepSummary, curve: &ShownCurve, known: &[String]) -> String {
    let mut settings: Vec<String> = curve.settings.iter().filter(|it| !known.contains(it)).cloned().collect();
    let mut paces = summary.parts.iter().take(1).flat_map(|part| &part.best.paces);
    let is_usual = summary.needs_overview && paces.any(|it| it.is_level && it.kind.architecture == curve.architecture);
    if summary.architectures.len() > 1 && !is_usual {
        settings.insert(0, format!("architecture {}", curve.architecture));
    }
    conditions::phrase(&settings)
}

/// Says what a curve without a measured decline does at its end: `still rises at 8 agents`.
pub(super) fn ending(summary: &SweepSummary, curve: &ShownCurve) -> Option<String> {
    let (record, last) = (record_of(summary, curve)?, curve.largest());
    let is_bound = !curve.is_scaled && last.work_span < f64::from(last.agents);
    if is_bound && (last.speedup.estimate / last.work_span - 1.0).abs() <= 1.0 - REACHED {
        return Some("has reached the limit of the critical path".to_owned());
    }
    Some(match record.trend? {
        Trend::Rising { to } if to < f64::from(last.agents) => format!("rises up to {to} agents"),
        Trend::Rising { to } => format!("still rises at {to} agents"),
        Trend::Plateau { slower, .. } if slower > DECLINE => "may fall, which more runs would show".to_owned(),
        Trend::Plateau { from, .. } => format!("levels off from {}", plural(from, "agent")),
        Trend::Peak { at, .. } => format!("peaks at {}", plural(at, "agent")),
    })
}

fn record_of<'a>(summary: &'a SweepSummary, curve: &ShownCurve) -> Option<&'a CurveRecord> {
    let mut records = summary.parts.iter().flat_map(WorkSummary::records).map(|(_, record)| record);
    records.find(|record| record.last_point == curve.largest().point)
}

struct LawStory<'a> {
    summary: &'a SweepSummary,
    known: &'a [String],
}

impl LawStory<'_> {
    /// Makes a sentence of a clause on one curve: `With 30s tasks, they reach 2.0x.`
    fn on(&self, curve: &ShownCurve, clause: &str) -> String {
        match curve_name(self.summary, curve, self.known).as_str() {
            "" => format!("{}.", conditions::capitalised(clause)),
            name => format!("With {name}, {clause}."),
        }
    }

    /// Tells Amdahl's law or Gustafson's.
    fn serial(&self, law: &LawCurves) -> Option<String> {
        let (curve, last) = (&law.typical, law.typical.largest());
        let part = self.summary.parts.iter().find(|part| part.is_scaled == curve.is_scaled)?;
        let is_limit = !self.summary.highlights.job().is_some_and(|job| job.overlaps_serial_part);
        let (name, promise) = (serial_law(curve.is_scaled), promise(law, is_limit));
        let mut sentences = vec![match where_it_holds(part) {
            Some(place) => format!("{name}'s law holds {place}. {}.", conditions::capitalised(&promise)),
            None => format!("{name}'s law: {promise}."),
        }];
        sentences.extend(best_case(law));
        sentences.push(self.on(curve, &self.reach(law)));
        sentences.extend(self.worse_size(curve));
        let elsewhere =
            law.excess.iter().filter(|(other, _)| other.largest().point != last.point || !last.is_clearly_above());
        for (curve, team) in elsewhere {
            let team = &curve.teams[*team];
            sentences.push(self.on(curve, &format!("a team of {} is {}", team.agents, excess(curve, team))));
        }
        Some(sentences.join(" "))
    }

    /// Says what the largest typical team reaches, and what takes the rest.
    fn reach(&self, law: &LawCurves) -> String {
        let (curve, last) = (&law.typical, law.typical.largest());
        let simulated = if self.summary.highlights.has_corrections { " before the correction" } else { "" };
        let reach = format!("they reach {}{simulated}", times(last.speedup.estimate, last.law));
        let share = last.speedup.estimate / last.law;
        if last.is_clearly_above() {
            return format!("{reach}, {}", excess(curve, last));
        }
        if share >= REACHED {
            let is_noise = share > 1.0 / REACHED && last.speedup.low() <= last.law;
            return if is_noise { format!("{reach}, which is the same within the noise") } else { reach };
        }
        // The second law of a screen only names its main cause.
        let is_second = curve.is_scaled && told(self.summary).count() > 1;
        let rest = curve.stack_at(last.point).and_then(|size| if is_second { loss_reason(size) } else { losses(size) });
        format!("{reach}, {}", rest.unwrap_or_else(|| format!("{} below it", whole_percent(1.0 - share))))
    }

    /// Names a smaller team that is clearly further below the law than the largest.
    fn worse_size(&self, curve: &ShownCurve) -> Option<String> {
        let point = record_of(self.summary, curve)?.worst_point.filter(|&point| point != curve.largest().point)?;
        let team = curve.teams.iter().find(|team| team.point == point && team.speedup.high() < team.law)?;
        let why = curve.stack_at(point).and_then(loss_reason).map_or(String::new(), |why| format!(", {why}"));
        let below = whole_percent(1.0 - team.speedup.estimate / team.law);
        Some(format!("A team of {} is {below} below it{why}.", team.agents))
    }

    /// Says when more agents are slower; none if there are too few sizes to tell.
    fn gunther(&self, law: &LawCurves) -> Option<String> {
        let slower = if law.typical.is_scaled { "get less done" } else { "are slower" };
        let Some((curve, peak)) = &law.falling else {
            record_of(self.summary, &law.typical)?;
            let end = ending(self.summary, &law.typical).filter(|_| law.curves == 1);
            return Some(match end {
                Some(end) => format!("Gunther's law: too many agents can be slower, but here the speedup {end}."),
                None => {
                    "Gunther's law: too many agents can be slower, but these runs show no clear decline.".to_owned()
                }
            });
        };
        let last = curve.largest();
        let reason = self.summary.declines.causes_at(last.point).and_then(grounds::reason);
        let why = match reason {
            Some(reason) if law.curves > 1 && !reason.starts_with("of ") => format!("{slower} where {reason}"),
            Some(reason) if law.curves > 1 => format!("can be slower, here because {reason}"),
            Some(reason) => format!("{slower} because {reason}"),
            None => "can be slower".to_owned(),
        };
        let shape = if *peak == curve.teams[0].agents {
            format!("the smallest team, {}, does best", plural(*peak, "agent"))
        } else {
            format!("the speedup peaks at {peak} agents")
        };
        let fit = curve.gunther.map_or(String::new(), |fit| {
            let error = whole_percent(fit.error.max(0.01));
            let verb = if fit.error <= 1.5 * HOLDS_WITHIN { "fits within" } else { "is off by up to" };
            format!("; the law {verb} {error}")
        });
        Some(format!("Gunther's law: more agents {why}. {}", self.on(curve, &(shape + &fit))))
    }
}

/// Says what the law gives the largest team. It `is_limit` unless other tasks can run beside the serial ones.
fn promise(law: &LawCurves, is_limit: bool) -> String {
    let (curve, last) = (&law.typical, law.typical.largest());
    let (team, limit) = (team_name(curve), times(last.law, last.law));
    let serial = 1.0 - curve.parallel_fraction;
    if curve.is_scaled {
        format!("if the job grows with the team, {team} could do {limit} the work per hour")
    } else if serial >= 0.0005 {
        let share = if serial < 0.0095 { format!("{:.1} %", 100.0 * serial) } else { whole_percent(serial + 1e-9) };
        let article = if law.other_fractions.is_empty() { "the" } else { "a" };
        let is_beaten = law.excess.is_some() || last.is_clearly_above();
        let caps = if is_beaten || !is_limit { "would cap" } else { "caps" };
        let condition = if is_beaten || is_limit { "" } else { " if nothing ran beside it" };
        format!("{article} serial {share} {caps} {team} at {limit}{condition}")
    } else if serial.is_nan() {
        format!("{team} could reach {limit}")
    } else {
        format!("without serial work, {team} could reach {limit}")
    }
}

/// Says how close the best of several curves comes to the law, unless one is above it.
fn best_case(law: &LawCurves) -> Option<String> {
    if law.curves == 1 || law.excess.is_some() {
        return None;
    }
    let (best, typical) = (law.best.largest().speedup.estimate, law.typical.largest());
    let is_bound = !law.typical.is_scaled && law.other_fractions.is_empty();
    let clearly = if law.highest > 1.001 * typical.law { " clearly" } else { "" };
    let mut clauses = Vec::from_iter(is_bound.then(|| format!("no team{clearly} beats that")));
    if best > 1.05 * typical.speedup.estimate {
        let reached = if best < typical.law { times(best, typical.law) } else { "it".to_owned() };
        clauses.push(format!("the best reach {reached}{}", noise_note(law)));
    }
    (!clauses.is_empty()).then(|| conditions::capitalised(&clauses.join("; ")) + ".")
}

/// Qualifies the best speedup if some row shows a higher but less certain one.
pub(super) fn noise_note(law: &LawCurves) -> &'static str {
    if law.best.largest().speedup.estimate < REACHED * law.highest { ", noise aside" } else { "" }
}

fn team_name(curve: &ShownCurve) -> String {
    let agents = curve.largest().agents;
    if curve.has_lead { format!("a lead and {}", plural(agents - 1, "worker")) } else { plural(agents, "agent") }
}

/// Words an excess over the law. Only a clear one gets a cause.
fn excess(curve: &ShownCurve, team: &ShownTeam) -> String {
    let above = format!("{} above it", whole_percent(team.speedup.estimate / team.law - 1.0));
    match curve.stack_at(team.point).filter(|_| team.is_clearly_above()).and_then(gain_reason) {
        Some(reason) => format!("{above}, as {reason}"),
        None => above,
    }
}

/// Lists the parts of a stack: `losing 1.1 to conflicts and 0.3 to the rate limit`.
fn losses(size: &StackSize) -> Option<String> {
    let parts = size.main_losses().into_iter();
    let parts: Vec<String> =
        parts.map(|(cause, part)| format!("{} to {}", amount(*part, size.law), causes::name(cause))).collect();
    let gain = gain_clause(size);
    // A row of few runs may have been luckier than the runs of the stack.
    let is_lucky = size.lost.iter().any(|(cause, part)| cause.is_other() && -part > 0.2 * size.all_losses());
    let gap = size.law - size.speedup;
    let named: f64 = size.main_losses().iter().map(|(_, part)| *part).sum();
    let exceeds_gap = gain.is_none() && gap > 0.0 && named - gap > (0.05 * gap).max(0.15);
    let usually = if is_lucky || exceeds_gap { "usually " } else { "" };
    let actual = exceeds_gap.then(|| format!(" (these runs lost only {} in all)", amount(gap, size.law)));
    (!parts.is_empty()).then(|| format!("{usually}losing {}{}", listed(&parts), gain.or(actual).unwrap_or_default()))
}
