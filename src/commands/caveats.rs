//! The *caveats* of an answer are what a reader needs in order to judge it: the notes on its input and scenario, and
//! its *assumptions*, which are the default settings that noticeably change its figures.

use std::sync::OnceLock;

use crate::experiment::advice::Policy;
use crate::experiment::assumptions::{Assumption, ComparedTeams, SpreadEffect, SpreadQuestion, StudiedTeams};
use crate::experiment::scenario_notes::AskedPoints;
use crate::experiment::sweep::settings_of;
use crate::experiment::{SweepResult, Variant};
use crate::prediction::answer::Findings;
use crate::problem::Note;
use crate::report::wording::premise::Premise;
use crate::scenario::ScenarioFile;

/// The notes and assumptions of an answer. Both take further runs, so each is computed once and then kept.
#[derive(Default)]
pub(super) struct Caveats {
    pub(super) input_notes: Vec<Note>,
    /// The source of `scenario_notes`. It is `None` if the scenario is not available, or if the command line computes
    /// these notes itself.
    question: Option<AskedPoints>,
    scenario_notes: OnceLock<Vec<Note>>,
    /// The teams that are simulated again with other defaults to find the `assumptions`.
    teams: Option<StudiedTeams>,
    /// The teams from which one was chosen, if other defaults may lead to another choice.
    compared: Option<ComparedTeams>,
    assumptions: OnceLock<Option<Vec<Assumption>>>,
    /// The team that the headline names, if brooks has chosen its size.
    spread_question: Option<SpreadQuestion>,
    spread_effect: OnceLock<Option<SpreadEffect>>,
}

impl Caveats {
    pub(super) fn of_sweep(result: &SweepResult, findings: &Findings) -> Caveats {
        let Some(file) = findings.focus.source.scenario() else { return Caveats::default() };
        let advised: Vec<usize> = findings.decision.advised.iter().map(|advised| advised.row).collect();

        Caveats {
            question: Some(AskedPoints::of_rows(file, result)),
            teams: Some(StudiedTeams::of_sweep(file, result, &findings.summary, &advised)),
            compared: findings.compared_teams(result),
            spread_question: spread_question(file, result, findings),
            ..Caveats::default()
        }
    }

    pub(super) fn of_team(file: &ScenarioFile) -> Caveats {
        Caveats { teams: Some(StudiedTeams::of_team(file)), ..Caveats::default() }
    }

    pub(super) fn of_teams(teams: StudiedTeams) -> Caveats {
        Caveats { teams: Some(teams), ..Caveats::default() }
    }

    /// Returns the caveats of a comparison of variants that took `runs` runs. The defaults are tested on the advised
    /// team, and on each variant at the largest size.
    ///
    /// `advised` holds the index of the advised variant and its team size. `largest` holds the index of the fastest
    /// variant at the largest size, and that size.
    pub(super) fn of_variants(
        file: &ScenarioFile,
        variants: &[Variant],
        advised: Option<(usize, u32)>,
        largest: (Option<usize>, u32),
        runs: u64,
    ) -> Caveats {
        Caveats { teams: Some(StudiedTeams::of_variants(file, variants, advised, largest, runs)), ..Caveats::default() }
    }

    /// Returns caveats that take no further runs, for a caller that simulates many single runs. They have no
    /// assumptions, and only those notes on the scenario that follow from reading its settings.
    pub(super) fn without_runs(file: &ScenarioFile, input_notes: Vec<Note>) -> Caveats {
        let scenario_notes = OnceLock::from(AskedPoints::of_team(file).reasoned_notes());
        Caveats { input_notes, scenario_notes, ..Caveats::default() }
    }

    pub(super) fn with_spread_question(self, spread_question: Option<SpreadQuestion>) -> Caveats {
        Caveats { spread_question, ..self }
    }

    /// Returns the premise of the headline, if a default changes the advised team or hides much of its time. Only
    /// the first call simulates. Another line is about the `covered_keys`.
    pub(super) fn study_premise(&self, covered_keys: &[String]) -> Option<Premise> {
        if self.compared.is_some() {
            self.study_defaults();
        }
        let spread = self.spread_effect.get_or_init(|| self.spread_question.as_ref()?.study());
        let mut assumptions = self.assumptions().unwrap_or_default().to_vec();
        assumptions.retain(|assumption| covered_keys.iter().all(|key| key != assumption.key()));
        Premise::new(&assumptions, spread.as_ref())
    }

    pub(super) fn notes(&self) -> Vec<Note> {
        let of_scenario =
            self.scenario_notes.get_or_init(|| self.question.iter().flat_map(AskedPoints::notes).collect());
        self.input_notes.iter().chain(of_scenario).cloned().collect()
    }

    /// Simulates the teams again with other defaults. Only the first call does any work.
    pub(super) fn study_defaults(&self) {
        self.assumptions.get_or_init(|| {
            let mut assumptions = self.teams.as_ref()?.assumptions()?;
            if let Some(compared) = &self.compared {
                compared.study(&mut assumptions);
            }
            Some(assumptions)
        });
    }

    /// Returns `None` if the defaults were not studied.
    pub(super) fn assumptions(&self) -> Option<&[Assumption]> {
        self.assumptions.get()?.as_deref()
    }
}

/// Selects the team that the headline names, if the sweep has one condition and its sizes are searched.
fn spread_question(file: &ScenarioFile, result: &SweepResult, findings: &Findings) -> Option<SpreadQuestion> {
    if !findings.focus.has_open_sizes || findings.decision.policy != Policy::Teams {
        return None;
    }

    let advised = findings.decision.only?;
    let open = findings.search.open_at(advised);
    let team = &result.rows[open.map_or(advised, |open| open.row)];
    let settings = settings_of(file, &result.axes, &team.axes)?;
    let point: Vec<_> = settings.iter().map(|(path, value)| (path.as_str(), value)).collect();
    if let Some(open) = open {
        return Some(SpreadQuestion::of_trade_off(file, &point, &open.trade_off));
    }

    let question = SpreadQuestion::new(file, &point, team.agents, team.makespan()?.mean);
    Some(match findings.search.limited_at(advised) {
        Some(contest) => {
            let limits = &contest.selection.result.question;
            question.with_deadline(limits.deadline, limits.on_time)
        }
        None => question,
    })
}
