//! The short answer to a sweep: headline, main chart and table. All three are made from the same advice.

mod chart;
mod headline;
mod notes;
mod table;
mod view;

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::experiment::advice::{Focus, group_rows};
use crate::experiment::result::{curve_of, is_agents};
use crate::experiment::{PointResult, SweepResult};
use crate::report::footer;
use crate::report::render::table::Table;
use crate::report::sweep_table::incomplete_runs;
use view::SweepView;

/// Most groups of points with an entry in the JSON list `advice`.
const MOST_LISTED: usize = 12;

/// The answer to a sweep, for a terminal, a page or the playground.
pub struct SweepAnswer<'a>(SweepView<'a>);

impl<'a> SweepAnswer<'a> {
    /// Computes the advice. `focus` comes from [`Sweep::focus`](crate::experiment::Sweep::focus).
    pub fn new(sweep: &'a SweepResult, focus: &Focus) -> SweepAnswer<'a> {
        SweepAnswer(SweepView::new(sweep, focus))
    }

    /// Returns the advised point; none if no team is reliable, or if the sweep covers several conditions.
    pub fn advised(&self) -> Option<&'a PointResult> {
        self.0.choice().map(|choice| &self.0.sweep.rows[choice.team])
    }

    /// Returns the advice, then the range of single runs and the reason, one line each.
    pub fn headline(&self) -> Vec<String> {
        headline::lines(&self.0)
    }

    /// Draws the metric in question over the swept axis as a self-contained SVG; none if there is nothing to compare.
    pub fn chart(&self) -> Option<String> {
        chart::MainChart::new(&self.0)?.to_svg(true)
    }

    /// Draws the main chart for a phone, as HTML for a page that has the style sheet of sweeps.
    pub fn narrow_chart(&self) -> Option<String> {
        chart::MainChart::new(&self.0)?.to_narrow_html()
    }

    /// Draws the main chart for a page that has the style sheet.
    pub(crate) fn figure(&self) -> Option<String> {
        chart::MainChart::new(&self.0)?.to_svg(false)
    }

    /// Builds a table of the advised teams and their main alternatives.
    pub fn table(&self) -> Table {
        table::table(&self.0)
    }

    /// Returns the bottleneck, the verdicts on the curves, and warnings.
    pub fn notes(&self) -> Vec<String> {
        notes::lines(&self.0)
    }

    /// Returns about one screen of text, with a table that is at most `width` wide.
    pub fn to_text(&self, command: &str, color: bool, width: usize) -> String {
        let mut text = self.headline().join("\n") + "\n\n";
        text.extend(chart::MainChart::new(&self.0).and_then(|chart| chart.to_text()).map(|chart| chart + "\n"));
        let mut table = self.table();
        table.fit(width, &table::IMPORTANT);
        let _ = writeln!(text, "{}", table.to_text(color));
        text.extend(self.notes().into_iter().chain(incomplete_runs(self.0.sweep)).map(|note| note + "\n"));
        let (shown, all) = (table.rows().len(), self.0.sweep.rows.len());
        let points = if shown < all { format!("all {all} points") } else { "more columns".to_owned() };
        let _ = writeln!(text, "-v shows {points}, confidence intervals and the method.");
        text + &footer(self.0.sweep.seed, command)
    }

    /// Returns the advice under each condition of the sweep, over all settings that a user can choose.
    pub(crate) fn to_json(&self) -> Value {
        let SweepView { sweep, advice, .. } = &self.0;
        let team = |index: usize| {
            let row = &sweep.rows[index];
            let axes: Value = sweep.axes.iter().cloned().zip(row.axes.iter().cloned()).collect();
            let time = advice.outcomes[index]
                .map(|team| json!({ "mean": team.time.mean, "p10": team.time.p10, "p90": team.time.p90 }));
            json!({ "row": index, "agents": row.agents, "architecture": sweep.architecture(row), "axes": axes, "time_s": time })
        };
        let advised: Value = self.0.advised_rows().into_iter().map(team).collect();
        json!({ "headline": self.headline(), "metric": advice.metric, "advised": advised })
    }

    /// Returns the advice on size and architecture alone, for each combination of the other axes.
    pub(in crate::report) fn advice_by_settings(&self) -> Value {
        let SweepView { sweep, advice, .. } = &self.0;
        let is_setting = |axis: &usize| sweep.axes[*axis] != "architecture" && !is_agents(&sweep.axes[*axis]);
        let axes: Vec<usize> = (0..sweep.axes.len()).filter(is_setting).collect();
        let groups = group_rows(sweep, &axes);
        if sweep.scaled || groups.len() > MOST_LISTED {
            return json!([]);
        }
        let pick = |all: &[String]| axes.iter().filter_map(|&axis| all.get(axis).cloned()).collect::<Vec<_>>();
        let entry = |rows: &Vec<usize>| {
            let choice = advice.choose(rows);
            let row = choice.map(|choice| &sweep.rows[choice.team]);
            json!({
                "for": curve_of(&pick(&sweep.axes), &pick(&sweep.rows[rows[0]].axes)),
                "agents": row.map(|row| row.agents),
                "agents_least": row.map(|row| row.agents),
                "architecture": row.map(|row| sweep.architecture(row)),
                "text": headline::for_group(&self.0, rows, choice).first(),
            })
        };
        groups.iter().map(entry).collect()
    }
}
