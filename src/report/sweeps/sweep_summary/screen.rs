//! The screen of a sweep that is too large for a table of its points: the advice, its cost, and a grid of advice.

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::of_sweep;
use crate::prediction::answer::VerdictBasis;
use crate::report::document::{Detail, Document, Headline, Role};
use crate::report::sweeps::both_jobs;
use crate::report::sweeps::charts::law_panel_chart;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_summary::advice::{cost_range, effects, headline, unsettled};
use crate::report::sweeps::sweep_summary::conclusion::why_laws_are_untested;
use crate::report::sweeps::sweep_summary::sentences::scope;
use crate::report::sweeps::sweep_summary::tables::{grid_table, sized_grid};
use crate::report::sweeps::verdict_table::VerdictTable;
use crate::report::wording::early_stop::describe_early_stop;
use crate::report::wording::explanations;
use crate::report::wording::findings::{FindingWords, ON_SCREEN, Telling, ToldFinding};
use crate::report::wording::job::{agents_line, job_line, swept_line};
use crate::report::wording::terms::Terms;

/// On a screen, the grid has at most this many rows and this many columns.
const GRID_VALUES: usize = 8;

/// Returns the parts of the screen, without findings. If the output may be longer than one screen, the answer has the
/// whole `headline`, and the grid also shows costs.
pub(crate) fn screen(summary: &SweepSummary, headline: Headline, detail: Detail) -> Screen {
    // A width of `usize::MAX` stands for output without a limit on its width.
    let must_fit_screen = detail.is_screen() && detail.width < usize::MAX;
    let grid = if must_fit_screen {
        sized_grid(summary, detail.width, Some(GRID_VALUES))
    } else {
        grid_table(summary, detail.width)
    };
    let mut cells = grid.iter().flat_map(|grid| grid.table.rows()).flatten();
    // A question mark in a cell means that more runs could change the choice.
    let has_marks = cells.any(|cell| cell.shown.contains('?'));

    let has_short_answer = must_fit_screen && summary.needs_overview;
    let mut warnings = Vec::new();
    if has_short_answer {
        warnings.extend(unsettled(summary, has_marks));
    } else if has_marks {
        warnings.push("?: more runs could change this choice.".to_owned());
    }

    // The table of verdicts shows the largest size, so only a warning about it is repeated.
    let shows_sizes = summary.verdicts.judged().next().is_some() && !is_always_largest(summary);
    let has_failed_runs = summary.completed < summary.runs;
    let early_stop = describe_early_stop(summary);
    let shows_runs = has_failed_runs || early_stop.is_some() || !must_fit_screen;
    let mut legend = Vec::from_iter(shows_runs.then(|| format!("From {}", scope(summary))));
    legend.extend(early_stop);
    if (0..summary.points).any(|row| summary.is_open(row)) {
        legend.push("+: more agents keep helping.".to_owned());
    }
    legend.extend(largest_team(summary).filter(|_| !(has_short_answer && shows_sizes)));

    Screen {
        answer: if has_short_answer { opening(summary, headline) } else { headline },
        job: Vec::from_iter(job_line(summary)),
        simulated: agents_line(summary).into_iter().chain([swept_line(summary)]).collect(),
        advice: grid.map(|grid| (grid.caption, grid.table)),
        legend,
        warnings,
        ..Screen::default()
    }
}

/// Returns the screen of a sweep whose rows were too many to keep, with its findings and with a picture for a page.
pub(crate) fn whole_screen(title: &str, summary: &SweepSummary, closing_line: String, detail: Detail) -> Screen {
    let overview = both_jobs::comparison(&FindingWords { summary, terms: Terms::default(), advised: None });
    let headline = Headline::new(headline(summary)).with(Role::Overview, overview);
    let mut screen = Screen { title: title.to_owned(), ..screen(summary, headline, detail) };
    (screen.laws, screen.findings) = laws_and_findings(summary);
    screen.warnings.extend(explanations::overload_line(summary));
    screen.closing.push(closing_line);
    if detail.is_page() {
        screen.picture = law_panel_chart(summary, None).map_or_default(|chart| chart.to_html());
    }
    screen
}

/// Returns the report on a sweep whose rows were too many to keep. `closing_line` ends its screen.
pub(crate) fn document(title: &str, summary: &SweepSummary, closing_line: String, detail: Detail) -> Document {
    let mut document = whole_screen(title, summary, closing_line, detail).document(detail);
    if !detail.is_screen() {
        document.paragraphs(explanations::rests_on_line(summary)).end_section();
        document.paragraphs(why_laws_are_untested(summary)).end_section();
    }
    document
}

/// Returns the table of verdicts, and the findings that add to it.
fn laws_and_findings(summary: &SweepSummary) -> (Option<VerdictTable>, Vec<ToldFinding>) {
    let words = FindingWords { summary, terms: Terms::default(), advised: None };
    let telling = Telling { most: ON_SCREEN, is_about_cost: false, is_overview: true };
    let found = of_sweep(summary, None);

    let table = VerdictTable::new(summary, words.terms, VerdictBasis::Simulated);
    let findings = match &table {
        Some(table) => table.findings(words, &found, telling),
        None => words.told(&found, telling),
    };
    (table, findings)
}

/// Returns the short answer: `headline` up to its advice, and a line on the cost or on the effects of the conditions.
fn opening(summary: &SweepSummary, headline: Headline) -> Headline {
    let mut lines = Vec::new();
    if let Some(part) = summary.parts.first() {
        // If there is no team to choose, the headline already gives the cost. The second line then says how much each
        // condition changes the result.
        if !part.best.has_choice {
            lines.extend(effects(part, summary.is_sampled));
        } else if part.best.has_prices || summary.states_tokens() {
            lines.extend(cost_range(part, summary.parts.len() > 1));
        }
    }

    let mut opening = headline.up_to_advice();
    opening.add_missing(Role::Warning, lines);
    opening
}

/// Returns a warning if there is a choice of teams, and some advised team has the largest size that was tried.
pub(crate) fn largest_team(summary: &SweepSummary) -> Option<String> {
    let best = &summary.parts.first()?.best;
    let largest = summary.largest_team?;
    // Each winner holds the smallest and the largest size at which it is advised.
    let is_ever_advised = best.winners.iter().any(|team| team.agents.1 == largest);
    if !best.has_choice || !is_ever_advised {
        return None;
    }

    Some(if is_always_largest(summary) {
        format!("{largest} is the largest team tried, so a larger one may be better.")
    } else {
        format!("The largest team tried was {largest}.")
    })
}

/// Returns true if the advice is the largest team under all conditions.
fn is_always_largest(summary: &SweepSummary) -> bool {
    let mut winners = summary.parts.iter().take(1).flat_map(|part| &part.best.winners);
    winners.all(|team| Some(team.agents.0) == summary.largest_team)
}
