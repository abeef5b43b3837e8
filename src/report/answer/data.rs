//! Builds the JSON document of `brooks sweep`. Its keys `chosen`, `advice`, `answer` and `summary` all describe one
//! decision.
//!
//! A *contest* is a pair: the indices of the rows that compete with each other, and the index of the advised row, if
//! there is one.

use serde_json::{Value, json};

use crate::experiment::Curve;
use crate::experiment::advice::{Contest, Policy};
use crate::experiment::result::{curve_of, is_agents};
use crate::experiment::sweep::law_fits::CurveVerdict;
use crate::prediction::answer::{AdvisedRow, Findings};
use crate::problem::Note;
use crate::report::document::Headline;
use crate::report::measured::advice::overruling_among;
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::{fits, rows, sweep_summary};
use crate::report::with_header;
use crate::report::wording::terms::Terms;
use crate::report::wording::{causes, explanations};

/// The sentences around an answer, complete with what the studies and the measurements add to them.
#[derive(Default)]
pub(crate) struct Frame {
    pub(crate) headline: Vec<String>,
    /// The added lines, which the headline contains.
    pub(crate) additions: Headline,
    pub(crate) stream_warning: Option<Note>,
}

/// The parts of a sweep's document that depend on the kind of its input.
pub(crate) struct SweepDocument<'a> {
    pub(crate) answer: &'a SweepAnswer<'a>,
    pub(crate) frame: &'a Frame,
    /// The table that the CSV has too.
    pub(crate) columns: &'a [Series],
    /// For a recording, true if its simulation misses the recorded time.
    pub(crate) is_unreliable: Option<bool>,
    pub(crate) command: &'a str,
}

impl SweepDocument<'_> {
    /// Returns the document of a sweep of teams.
    pub(crate) fn of_teams(&self) -> Value {
        self.to_json(&|(rows, _)| self.answer.advice_on(rows))
    }

    /// `advice_text` words the advice on one contest.
    pub(crate) fn to_json(&self, advice_text: &dyn Fn(&Contest) -> Option<String>) -> Value {
        let answer = self.answer;
        let sweep = answer.sweep();
        let findings = answer.findings();

        let mut advice = Vec::new();
        for contest @ (rows, advised) in &findings.decision.by_settings {
            // Like `chosen`, this has no entry for a condition under which no team meets the deadline and the budget.
            if advised.is_none() && !findings.focus.limits.is_empty() {
                continue;
            }
            // If measurements overrule the simulated advice, their first sentence replaces it.
            let measured_text = overruling_among(sweep, findings, rows).and_then(|lines| lines.into_iter().next());
            let text = measured_text.or_else(|| advice_text(contest));
            advice.push(self.with_reliability(contest_json(answer, contest, text.as_deref())));
        }

        let table = rows::table_json(self.columns);
        let searched: Value = findings.search.added.iter().flatten().map(|&row| table[row].clone()).collect();
        let contents = json!({
            "scenario": sweep.scenario, "question": sweep.question, "axes": sweep.axes, "baseline": sweep.baseline,
            "headline": self.frame.headline,
            "chosen": chosen(answer),
            "advice": advice,
            "searched": searched,
            "rows": table,
            "fits": sweep.curves().iter().map(|curve| curve_fits(answer, curve)).collect::<Value>(),
            "laws": sweep_summary::curve_json(answer.summary()),
            "speedup_stacks": sweep_summary::stacks_json(answer.summary()),
            "answer": advised(answer, self.frame),
            "causes": causes::to_json(findings.diagnosis().map(|(_, diagnosis)| diagnosis)),
            "summary": summary(answer),
        });
        with_header(Some(sweep.seed), self.command, self.with_reliability(contents))
    }

    fn with_reliability(&self, mut object: Value) -> Value {
        if let Some(is_unreliable) = self.is_unreliable {
            object["unreliable"] = is_unreliable.into();
        }
        object
    }
}

/// Returns the verdict of the scaling laws on one curve.
fn curve_fits(answer: &SweepAnswer<'_>, curve: &Curve<'_>) -> Value {
    let sweep = answer.sweep();
    let verdict = CurveVerdict::new(curve, sweep.is_scaled(curve.rows[0]));
    let on_laws = sweep.rows.element_offset(curve.rows[0]).and_then(|row| answer.summary().verdicts.of_row(row));
    let gunther = on_laws.and_then(|on_laws| on_laws.fit.as_ref());

    let mut fits = fits::verdict_json(&verdict, gunther, Terms::of(&answer.findings().focus));
    fits["curve"] = curve.label.as_str().into();
    fits
}

/// Returns the advice on one contest, labelled with the settings that its rows share.
fn contest_json(answer: &SweepAnswer<'_>, (rows, advised): &Contest, text: Option<&str>) -> Value {
    let sweep = answer.sweep();
    let decision = &answer.findings().decision;
    let row = &sweep.rows[advised.unwrap_or(rows[0])];

    // The label leaves out the axes that the advice chooses: the size, and for teams also the architecture.
    let chooses_architecture = !matches!(decision.policy, Policy::Concurrency { .. });
    let mut paths = Vec::new();
    let mut values = Vec::new();
    for (path, value) in sweep.axes.iter().zip(&row.axes) {
        let is_chosen = is_agents(path) || (chooses_architecture && path == "architecture");
        if !is_chosen {
            paths.push(path.clone());
            values.push(value.clone());
        }
    }

    let named = answer.unless_open(*advised);
    let agents = decision.size(sweep, named);
    let architecture = named.map(|row| sweep.architecture(&sweep.rows[row]));
    // The format has the key `agents_least`, which always equals `agents`.
    json!({
        "for": curve_of(&paths, &values), "agents": agents, "agents_least": agents, "architecture": architecture,
        "open": named != *advised, "text": text,
    })
}

/// Returns an entry for each row of the sweep that is overloaded, with its load rounded to two decimals.
fn overloaded_rows(answer: &SweepAnswer<'_>) -> Value {
    let mut entries = Vec::new();
    for (index, row) in answer.sweep().rows.iter().enumerate() {
        if let Some(load) = answer.findings().focus.overload(row) {
            entries.push(json!({ "row": index, "load": (load * 100.0).round() / 100.0 }));
        }
    }
    Value::Array(entries)
}

/// Returns the value of the key `answer`: the headline, and the advised team under each condition. A condition is a
/// combination of the axes that the advice takes as given.
pub(crate) fn advised(answer: &SweepAnswer<'_>, frame: &Frame) -> Value {
    let findings = answer.findings();
    let teams = chosen(answer);
    json!({
        "headline": frame.headline,
        "metric": findings.decision.metric,
        "advised": teams,
        "chosen": teams,
        "causes_of_row": findings.diagnosis().map(|(row, _)| row),
        "overloaded": overloaded_rows(answer),
        "stream_warning": frame.stream_warning.as_ref().map(Note::text),
        "rests_on": explanations::rests_on_json(&findings.summary),
        "tested_assumptions": explanations::tested_json(&findings.summary),
        "findings": answer.findings_json(),
    })
}

/// Returns the teams that the headline of an answer names.
pub(crate) fn chosen(answer: &SweepAnswer<'_>) -> Value {
    answer.chosen_rows().iter().map(|row| advised_team(answer, row)).collect()
}

/// Returns one advised team, with the rows of the other teams that tie with it. Only the team of a series can be `open`.
fn advised_team(answer: &SweepAnswer<'_>, advised: &AdvisedRow) -> Value {
    let sweep = answer.sweep();
    let index = advised.row;
    let row = &sweep.rows[index];
    let axes: Value = sweep.axes.iter().cloned().zip(row.axes.iter().cloned()).collect();
    let time = answer.findings().teams.outcomes[index]
        .map(|team| json!({ "mean": team.time.mean, "p10": team.time.p10, "p90": team.time.p90 }));
    let demand = answer.demand(index).map(|demand| {
        json!({ "requests_per_minute": demand.requests_per_minute, "tokens_per_minute": demand.tokens_per_minute })
    });

    json!({
        "row": index, "agents": row.agents, "architecture": sweep.architecture(row), "axes": axes,
        "time_s": time, "tied_rows": advised.ties, "settled": advised.is_settled, "demand": demand,
        "open": false,
    })
}

/// Returns the key `summary`: the best team under each condition, and each architecture beside the scaling laws.
pub(crate) fn summary(answer: &SweepAnswer<'_>) -> Value {
    let summary = answer.summary();
    let Findings { decision, search, .. } = answer.findings();

    // The summary's conclusion is about simulated teams of agents. It does not apply to a workflow's concurrency, or if
    // measurements have overruled the advice.
    let omits_conclusion = decision.is_overruled() || matches!(decision.policy, Policy::Concurrency { .. });
    let is_plain = matches!(decision.policy, Policy::Teams) && search.open.is_empty() && search.limited.is_empty();
    let mut json = if omits_conclusion {
        sweep_summary::json_with_words(summary, &answer.headline(), None)
    } else if is_plain && !answer.adds_only_work() {
        // An ordinary sweep of teams uses the summary's own words.
        sweep_summary::to_json(summary)
    } else {
        // Any other advice has a headline of its own, but keeps the summary's conclusion.
        sweep_summary::json_with_words(summary, &answer.headline(), sweep_summary::conclusion(summary).as_deref())
    };
    json["findings"] = answer.findings_json();
    json
}
