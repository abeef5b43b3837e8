//! Compares a replay with the totals that its source states independently of its steps.
//!
//! Most totals in the header of a trace were counted from the steps by the importer. A replay agrees with those however
//! badly the log was read, so they are not compared here.

use crate::engine::Time;
use crate::problem::listed;
use crate::report::document::Detail;
use crate::report::render::number;
use crate::report::runs::run::title;
use crate::report::wording::ledger::counted;
use crate::scaling::stats::quantile;
use crate::trace::replay::Replay;
use crate::trace::{Quality, Trace};

/// A screen does not give the digits of an error up to this percentage.
const NEGLIGIBLE_GAP: f64 = 0.1;

/// A count that the source states, beside the same count of the replay.
#[derive(Clone, Debug)]
struct StatedCount {
    name: &'static str,
    stated: u64,
    replayed: u64,
}

/// The time and the counts that the source of a run states, beside those of the replay.
#[derive(Clone, Debug)]
pub(super) struct StatedTotals {
    stated: Time,
    replayed: Time,
    error_percent: f64,
    counts: Vec<StatedCount>,
}

impl StatedTotals {
    /// Returns `None` unless the source states the time of the run. The paper's results state that and the rounds. A
    /// trace that another program wrote in the native format states all totals of its header.
    pub(super) fn new(trace: &Trace, replay: &Replay) -> Option<StatedTotals> {
        let source = &trace.header.source;
        let mut counts = Vec::new();
        if trace.quality("totals") == Some(Quality::Recorded) {
            if let Some(rounds) = trace.total("x.recorded_rounds") {
                counts.push(StatedCount {
                    name: "rounds",
                    stated: rounds as u64,
                    replayed: u64::from(replay.metrics.rounds),
                });
            }
        } else if source.importer.is_empty() && source.format != "simulation" {
            for count in &replay.counted {
                counts.push(StatedCount { name: count.what, stated: count.recorded, replayed: count.replayed });
            }
        } else {
            return None;
        }

        let error_percent = replay.error_percent()?;
        Some(StatedTotals { stated: replay.recorded?, replayed: replay.replayed, error_percent, counts })
    }

    fn describe(&self, detail: Detail) -> String {
        let mut sentences = Vec::new();
        if detail.is_screen() && self.error_percent <= NEGLIGIBLE_GAP {
            sentences.push(format!("The replayed and the recorded time agree within {NEGLIGIBLE_GAP} %."));
        } else {
            let error = fine_percent(self.error_percent);
            sentences.push(format!(
                "The replay takes {}, and the source recorded {}: an error of {error}.",
                self.replayed, self.stated
            ));
        }

        let (equal, unequal): (Vec<&StatedCount>, Vec<&StatedCount>) =
            self.counts.iter().partition(|count| count.stated == count.replayed);
        for StatedCount { name, stated, replayed } in unequal {
            sentences.push(format!("The count of {} differs: {stated} recorded, {replayed} replayed.", title(name)));
        }
        if !equal.is_empty() && !detail.is_screen() {
            let names: Vec<&str> = equal.iter().map(|count| title(count.name)).collect();
            sentences.push(format!("The count of {} matches.", listed(&names)));
        }
        sentences.join(" ")
    }
}

/// Compares some of `all_runs` runs with their sources. Returns `None` if no source states a total.
pub(super) fn describe(runs: &[&StatedTotals], all_runs: usize, detail: Detail) -> Option<String> {
    match runs {
        [] => return None,
        [only] if all_runs == 1 => return Some(only.describe(detail)),
        [only] => return Some(format!("Only one run has a recorded total. {}", only.describe(detail))),
        _ => {}
    }

    let mut errors: Vec<f64> = runs.iter().map(|run| run.error_percent).collect();
    errors.sort_by(f64::total_cmp);
    let [median, high, worst] = [0.5, 0.95, 1.0].map(|share| fine_percent(quantile(&errors, share)));
    let mut sentences = vec![format!(
        "Over {}, the replayed time differs from the recorded one by {median} at the median, {high} at the 95th \
         percentile, and {worst} at worst.",
        counted(runs.len(), "run")
    )];

    let unequal = runs.iter().filter(|run| run.counts.iter().any(|count| count.stated != count.replayed)).count();
    if unequal > 0 {
        sentences
            .push(format!("In {}, a count differs from the one that the source recorded.", counted(unequal, "run")));
    }
    Some(sentences.join(" "))
}

/// Formats a percentage with four decimals, so that small errors stay visible.
pub(super) fn fine_percent(percent: f64) -> String {
    if !percent.is_finite() {
        number::NONE.to_owned()
    } else if percent == 0.0 {
        "0 %".to_owned()
    } else if percent < 0.0001 {
        "<0.0001 %".to_owned()
    } else {
        number::fixed(percent, 4) + " %"
    }
}
