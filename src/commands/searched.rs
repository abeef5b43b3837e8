//! The answer that people read if the search for the best size has added teams to a sweep.
//!
//! Programs index the rows of a sweep, so the added teams never join them. They form a second table with its own
//! findings, causes and assumptions.

use std::sync::OnceLock;

use serde_json::Value;

use crate::commands::caveats::Caveats;
use crate::commands::reruns::{CauseVisibility, Reruns};
use crate::experiment::assumptions::{self, Assumption};
use crate::experiment::size_search::SearchedSweep;
use crate::prediction::answer::Findings;
use crate::report::answer::{TeamsAdvice, data};
use crate::report::sweeps::rows;

pub(super) struct SearchedAnswer {
    pub(super) advice: TeamsAdvice,
    pub(super) reruns: Reruns,
    /// For each row of the table, its index in the sweep; `None` for an added team.
    pub(super) sweep_rows: Vec<Option<usize>>,
    /// The assumptions of both tables.
    all_assumptions: OnceLock<Option<Vec<Assumption>>>,
}

impl SearchedAnswer {
    /// Returns `None` if the search has changed nothing, so that the `findings` on the rows are the whole answer.
    pub(super) fn new(searched: SearchedSweep, findings: &Findings, command: &str) -> Option<SearchedAnswer> {
        let SearchedSweep { table, focus, sweep_rows, mut outcome } = searched;
        if sweep_rows.iter().all(Option::is_some) && outcome.limited.is_empty() {
            findings.search.get_or_init(|| outcome);
            return None;
        }

        let findings = Findings::of_teams(&table, &focus);
        for open in &mut outcome.open {
            open.trade_off.add_demand(&findings.summary, open.row);
        }
        findings.search.get_or_init(|| outcome);
        let reruns = Reruns {
            caveats: Caveats::of_sweep(&table, &findings),
            findings: Some(findings.clone()),
            causes_shown: CauseVisibility::Everywhere,
            ..Reruns::default()
        };
        let advice = TeamsAdvice { result: table, findings, command: command.to_owned() };
        Some(SearchedAnswer { advice, reruns, sweep_rows, all_assumptions: OnceLock::new() })
    }

    /// Tests the defaults on the chosen teams, and adds their effects to the assumptions `of_rows`.
    pub(super) fn assumptions_with(&self, of_rows: Option<&[Assumption]>) -> Option<&[Assumption]> {
        let all = self.all_assumptions.get_or_init(|| {
            self.reruns.caveats.study_defaults();
            match (of_rows, self.reruns.caveats.assumptions()) {
                (Some(of_rows), Some(own)) => Some(assumptions::merged(of_rows, own)),
                (of_rows, own) => of_rows.or(own).map(<[Assumption]>::to_vec),
            }
        });
        all.as_deref()
    }

    /// Returns the key `answer.chosen`.
    pub(super) fn chosen_json(&self) -> Value {
        data::advised_teams(&self.advice.answer(), &|row| self.sweep_rows[row])
    }

    /// Sets `open` in the entries of `answer.advised`, which were decided before the search.
    pub(super) fn mark_open_rows(&self, advised: &mut Value) {
        for team in advised.as_array_mut().into_iter().flatten() {
            let sweep_row = team["row"].as_u64().map(|row| row as usize);
            if let Some(row) = self.sweep_rows.iter().position(|own| own.is_some() && *own == sweep_row) {
                team["open"] = self.advice.findings.summary.is_open(row).into();
            }
        }
    }

    /// Returns the key `searched`.
    pub(super) fn added_json(&self) -> Value {
        let mut table = rows::objects(&self.advice.result, &self.advice.findings.summary.verdicts);
        self.added_rows().map(|row| table[row].take()).collect()
    }

    pub(super) fn added_rows(&self) -> impl Iterator<Item = usize> {
        (0..self.sweep_rows.len()).filter(|&row| self.sweep_rows[row].is_none())
    }
}
