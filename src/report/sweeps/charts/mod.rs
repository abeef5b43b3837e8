//! The chart of a sweep. This file chooses the panels of a sweep over team sizes; `load.rs` draws arriving work.
//!
//! | sweep | panels |
//! |---|---|
//! | one curve | its bands, after Gunther's fit if it falls |
//! | two short axes besides the size | one for each value of one axis; if that axis changes only the cost, those panels show the cost |
//! | any other | all curves, unless they are too many; the bands of the typical curve; Gunther's fit to a falling one |
//!
//! Without a falling curve, Gunther's law is drawn on the typical one, or else gets a panel of its own.
//! Finished runs and quality follow if they vary. Cost follows if it varies, and completes a row or has a budget.

mod bands;
pub(in crate::report) mod caption;
mod comparison;
mod curves;
pub(in crate::report) mod guides;
mod law_panels;
pub(in crate::report) mod load;
mod measurements;
pub(in crate::report) mod outcome_panels;
pub(in crate::report) mod title;

use crate::experiment::summary::SweepSummary;
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartPanel, PanelChart};
use crate::report::render::chart::scaling::{can_share_y_axis, fit_to_curves};
use crate::report::wording::findings::laws::bounding_law;
use comparison::Comparison;
use curves::{DrawnCurves, row_of};
pub(crate) use measurements::Measurements;

/// The panels of a chart, with the words that they need.
struct Parts {
    title: String,
    panels: Vec<ChartPanel>,
    /// The number of panels, from the first on, that the title refers to.
    main_panels: usize,
    /// True once some panel draws Gunther's law.
    has_gunther: bool,
    /// What was simulated, and how often.
    subject: Caption,
    /// Sentences on single panels, each with the index of its panel.
    notes: Vec<(usize, Caption)>,
}

/// Builds the chart with the panels for which the sweep has data; `None` without a curve to compare with a law.
pub(crate) fn law_panel_chart(summary: &SweepSummary, measured: Option<Measurements<'_>>) -> Option<PanelChart> {
    Some(Parts::new(summary, measured)?.into_chart(summary))
}

/// Builds the same chart in two parts: the title with the panels that it refers to, and all other panels.
pub(in crate::report) fn split_law_chart(
    summary: &SweepSummary,
    measured: Option<Measurements<'_>>,
) -> Option<[PanelChart; 2]> {
    let mut main = Parts::new(summary, measured)?;
    let count = main.main_panels;
    let panels = main.panels.split_off(count);
    let mut caption = caption::key(summary, &panels);
    for (_, note) in main.notes.extract_if(.., |(panel, _)| *panel >= count) {
        caption.append(note);
    }
    Some([main.into_chart(summary), PanelChart { title: String::new(), panels, caption }])
}

impl Parts {
    fn new(summary: &SweepSummary, measured: Option<Measurements<'_>>) -> Option<Parts> {
        let laws = summary.highlights.laws.iter().filter(|law| law.typical.teams.len() > 1);
        let works: Vec<DrawnCurves<'_>> = laws.map(|law| DrawnCurves::new(summary, law, measured)).collect();
        let first = works.first()?;

        let mut parts = Parts {
            title: title::of_curve(summary, &first.law.typical),
            panels: Vec::new(),
            main_panels: 1,
            has_gunther: false,
            subject: Caption::default(),
            notes: Vec::new(),
        };
        let compared: Vec<usize> = first.all.iter().map(row_of).collect();
        for (priority, sentence) in caption::ranked_subject(summary) {
            parts.subject.add(priority, [sentence]);
        }
        parts.subject.add(CaptionPriority::Required, caption::assumptions(summary, &compared));
        parts.subject.add(CaptionPriority::Required, caption::runs(summary, works.iter().flat_map(DrawnCurves::rows)));
        let equal_runs = caption::equal_runs(summary, works.iter().flat_map(DrawnCurves::rows));
        parts.subject.add(CaptionPriority::Detail, equal_runs);

        // A peak is the main result of a single curve.
        let is_single = first.law.curves == 1;
        let (mut gunther_panel, gunther_note) = law_panels::gunther(first);
        parts.has_gunther = gunther_panel.as_ref().is_some_and(law_panels::shows_gunther);
        if is_single {
            parts.add_each(gunther_panel.take());
        }
        let first_speedup = parts.panels.len();
        let mut costs = outcome_panels::cost_by_panel(first);
        for (index, work) in works.iter().enumerate() {
            parts.add_speedups(work, index == 0, costs.len());
        }
        let has_costs = !costs.is_empty();
        fit_to_curves(&mut costs);
        parts.panels.append(&mut costs);
        if let [fixed, growing] = &works[..]
            && growing.law.typical.is_scaled
        {
            parts.tell_jobs_apart(fixed, growing);
            parts.share_scale_of_jobs(first_speedup, fixed);
        }
        let gunther_place = if is_single { 0 } else { parts.panels.len() };
        parts.add_notes(gunther_place, CaptionPriority::DescriptionOnly, gunther_note);
        parts.add_each(gunther_panel);
        parts.add_missing_laws(&works);

        parts.add_each(outcome_panels::finished_runs(first));
        parts.add_each(outcome_panels::quality(first));
        if !has_costs && (summary.limits.budget.is_some() || !parts.panels.len().is_multiple_of(2)) {
            parts.add_each(outcome_panels::cost(first));
        }
        parts.add_measurements(first);
        Some(parts)
    }

    /// Makes sure that the chart draws or names every law that the screen quotes.
    fn add_missing_laws(&mut self, works: &[DrawnCurves<'_>]) {
        if !self.has_gunther {
            match law_panels::gunther_on_any_curve(&works[0]) {
                Some(panel) => self.add_each([panel]),
                None => self.add_notes(0, CaptionPriority::Required, law_panels::why_gunther_is_missing(&works[0])),
            }
        }

        for work in works {
            if work.verdict(&work.law.typical).is_some_and(|curve| curve.serial_share == Some(0.0)) {
                let note = format!("Without serial work, {} is linear.", bounding_law(work.law.typical.is_scaled));
                self.add_notes(0, CaptionPriority::Required, [note]);
            }
        }
    }

    /// Lets the measurements decide the title, if there are any, and explains their marks.
    fn add_measurements(&mut self, work: &DrawnCurves<'_>) {
        let Some(measured) = work.measured else { return };
        if measured.are_comparable()
            && let Some(title) = title::of_measurements(work)
        {
            self.title = title;
        } else if measured.is_contradiction {
            self.title.push_str(" (simulated; the measurements contradict it)");
        }

        let teams: Vec<_> = work.drawn().flat_map(|curve| work.measured_teams(curve)).collect();
        if !teams.is_empty() {
            self.subject.add(CaptionPriority::Required, [measured.key(&teams)]);
        }
    }

    /// Adds the panels of fixed or of scaled work. The first kind of work gives the chart its title. The typical
    /// curve may complete the row that these and `later_panels` leave open.
    fn add_speedups(&mut self, work: &DrawnCurves<'_>, is_first: bool, later_panels: usize) {
        let start = self.panels.len();
        let mut first_speedup = start;
        let mut typical = law_panels::typical_curve(work);
        let mut needs_typical_curve = true;
        if let Some(comparison) = Comparison::new(work) {
            let panels = comparison.panels();
            if is_first {
                self.title = title::of_comparison(work, comparison.shows_times);
                self.main_panels = panels.len();
                self.add_notes(start, CaptionPriority::Required, comparison.notes());
            }
            let has_open_row = !(panels.len() + later_panels).is_multiple_of(2);
            needs_typical_curve = if comparison.shows_times {
                // In a grid of times, one panel of speedups would look like another condition.
                panels.len() == 1 && has_open_row
            } else {
                // If the speedups do not tell the curves apart, their cost completes the row instead.
                let is_about_cost = comparison.has_equal_speedups() && outcome_panels::cost(work).is_some();
                !is_about_cost && law_panels::explains_a_gap(&typical) && has_open_row
            };
            // The bands are not the distances between the compared curves.
            if typical.subtitle.is_empty() && !typical.bands.is_empty() {
                let caveat = if comparison.shows_times {
                    "Lost speedup only: delays that one agent also has do not count"
                } else {
                    "Shares of the gap, not the gains from removing each cause"
                };
                caveat.clone_into(&mut typical.subtitle);
            }
            self.panels.extend(panels);
            // With another serial share, a curve is about another job.
            if comparison.shows_times || comparison.most_laws() > 1 {
                fit_to_curves(&mut self.panels[start..]);
                first_speedup = self.panels.len();
            }
        }

        if needs_typical_curve {
            if !self.has_gunther {
                typical.lines.extend(work.quoted_gunther(&work.law.typical));
                self.has_gunther = law_panels::shows_gunther(&typical);
            }
            let place = self.panels.len();
            if is_first {
                self.notes.push((place, law_panels::notes_on_typical_curve(work)));
            }
            self.panels.push(typical);
        }

        let speedups = &mut self.panels[first_speedup..];
        if can_share_y_axis(speedups) {
            fit_to_curves(speedups);
        } else {
            speedups.chunks_mut(1).for_each(fit_to_curves);
            if is_first {
                let note = "The panels have different scales.".to_owned();
                self.add_notes(first_speedup + 1, CaptionPriority::Required, [note]);
            }
        }
    }

    /// Keeps the title from being read as a claim about the growing job, whose panels have just been added.
    fn tell_jobs_apart(&mut self, fixed: &DrawnCurves<'_>, growing: &DrawnCurves<'_>) {
        if fixed.law.curves == 1 && fixed.law.typical.largest().agents == growing.law.typical.largest().agents {
            self.title = title::of_both_jobs(fixed.summary, &fixed.law.typical, &growing.law.typical);
            self.main_panels = self.panels.len();
        } else {
            self.title.push_str(" (fixed\u{a0}job)");
        }
    }

    /// Gives the fixed and the growing job one scale, if each has one panel from `start` on and neither is flattened.
    /// Otherwise, the only curve of a fixed job is repeated beside that of the growing one.
    fn share_scale_of_jobs(&mut self, start: usize, fixed: &DrawnCurves<'_>) {
        let panels = &mut self.panels[start..];
        let has_cut_law = panels.iter().flat_map(|panel| &panel.lines).any(|line| line.leaves_plot);
        if panels.len() == 2 && !has_cut_law && can_share_y_axis(panels) {
            fit_to_curves(panels);
        } else {
            if fixed.law.curves == 1
                && let [_, growing] = panels
            {
                growing.lines.push(law_panels::fixed_job_for_comparison(fixed));
            }
            let note = "Each job has its own scale.".to_owned();
            self.add_notes(self.panels.len() - 1, CaptionPriority::Required, [note]);
        }
    }

    fn add_notes(&mut self, panel: usize, priority: CaptionPriority, sentences: impl IntoIterator<Item = String>) {
        let mut notes = Caption::default();
        notes.add(priority, sentences);
        self.notes.push((panel, notes));
    }

    /// Adds panels that each have a scale of their own.
    fn add_each(&mut self, panels: impl IntoIterator<Item = ChartPanel>) {
        for mut panel in panels {
            fit_to_curves(std::slice::from_mut(&mut panel));
            self.panels.push(panel);
        }
    }

    fn into_chart(mut self, summary: &SweepSummary) -> PanelChart {
        // A chart of one panel needs only one title.
        if let [panel] = &mut self.panels[..] {
            panel.title.clear();
        }

        let mut caption = self.subject;
        caption.append(caption::key(summary, &self.panels));
        for (_, note) in self.notes {
            caption.append(note);
        }
        caption.add(CaptionPriority::Required, [caption::source(summary.seed)]);
        PanelChart { title: self.title, panels: self.panels, caption }
    }
}
