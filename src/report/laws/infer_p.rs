//! Report of `brooks infer-p`: the serial fraction inferred from two measured times.
//!
//! As in the literature, `e` is the serial fraction by Karp and Flatt, and `p = 1 - e` is the parallel fraction of
//! Amdahl's law.

use serde_json::{Value, json};

use crate::engine::ROUNDING_ERROR;
use crate::experiment::measured_curves;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::laws::fit_verdict::VerdictWords;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::conditions::sentence;
use crate::scaling::{amdahl, karp_flatt};
use crate::table::measurements::MeasuredTable;

/// Measured times of one agent and of a team.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TwoTimes {
    /// Makespan of one agent in seconds.
    pub one: f64,
    /// Makespan of the team in seconds.
    pub team: f64,
    /// Team size, above 1.
    pub n: f64,
}

/// The team sizes that the table may show besides the measured size.
const TABLE_SIZES: [f64; 10] = [1.0, 2.0, 3.0, 4.0, 6.0, 8.0, 12.0, 16.0, 32.0, 64.0];
/// The table predicts up to this multiple of the measured size.
const MAX_SIZE_FACTOR: f64 = 4.0;
/// The table reaches this size even if the measured team is small.
const MIN_LARGEST_SIZE: f64 = 16.0;

impl TwoTimes {
    /// Returns the times of a table that holds only the time of one agent and the time of one team, if both are usable.
    pub(crate) fn from_table(table: &MeasuredTable) -> Option<TwoTimes> {
        let (single_agent_time, team_time, team_size) = measured_curves::two_times_in(&table.measurements)?;
        let times = TwoTimes { one: single_agent_time, team: team_time, n: team_size };
        let are_times_valid = times.refusal().is_none();
        // `void` holds the reason why the measurements at different sizes cannot be compared.
        let are_sizes_comparable = table.contexts.iter().all(|context| context.void.is_none());
        (are_times_valid && are_sizes_comparable).then_some(times)
    }

    /// Returns the speedup of the team.
    pub(crate) fn speedup(&self) -> f64 {
        self.one / self.team
    }

    /// Returns the experimentally determined serial fraction (Karp and Flatt, 1990).
    pub(crate) fn serial_fraction(&self) -> f64 {
        karp_flatt::serial_fraction(self.speedup(), self.n)
    }

    /// Returns the reason why these times imply no parallel fraction, or `None` if they do imply one.
    pub(crate) fn refusal(&self) -> Option<String> {
        let speedup = self.speedup();
        let n = self.n;
        if speedup < 1.0 {
            let slower = number::significant(1.0 / speedup);
            Some(format!(
                "the team is slower than one agent (it takes {slower} times as long), which Amdahl's law cannot \
                 explain. Coordination costs more than the extra agents save; time several team sizes and run \
                 brooks fit to find the best size"
            ))
        } else if speedup > n * (1.0 + ROUNDING_ERROR) {
            let speedup = number::significant(speedup);
            Some(format!(
                "superlinear: {} agents are {speedup} times as fast as one, which no parallel fraction explains. Check \
                 that both runs did the same work under the same conditions (caching, context length, retries)",
                number::count(n as u64)
            ))
        } else {
            None
        }
    }

    fn limit_in_words(&self) -> String {
        let e = self.serial_fraction();
        if e < ROUNDING_ERROR {
            return "the speedup is linear so far, so these two times set no limit".to_owned();
        }
        let shortest_time = number::seconds(self.one * e);
        format!(
            "by Amdahl's law no team is faster than {shortest_time}, a speedup of {}",
            number::precise_speedup(1.0 / e)
        )
    }

    /// Returns the range of p for errors of 5 % in both times, clamped to 0 to 1.
    pub(crate) fn range(&self) -> (f64, f64) {
        karp_flatt::parallel_fraction_range(self.speedup(), self.n)
    }

    /// Returns the time of a team by Amdahl's law.
    fn time_at(&self, n: f64) -> f64 {
        self.one / amdahl::speedup(1.0 - self.serial_fraction(), n)
    }

    /// Builds a table of predicted times by Amdahl's law, with a row for the usual sizes and for the `wanted` ones.
    fn table(&self, wanted: &[f64]) -> Table {
        let columns = vec![
            Column::number("agents", "n"),
            Column::number("makespan_s", "time"),
            Column::number("speedup", "speedup"),
            Column::number("efficiency", "efficiency"),
            Column::text("note", ""),
        ];
        let mut table = Table::new(columns);

        let largest_size = (MAX_SIZE_FACTOR * self.n).max(MIN_LARGEST_SIZE);
        let mut sizes = TABLE_SIZES.to_vec();
        sizes.push(self.n);
        sizes.retain(|&n| n <= largest_size);
        sizes.extend(wanted);
        sizes.sort_by(f64::total_cmp);
        sizes.dedup();

        let p = 1.0 - self.serial_fraction();
        for n in sizes {
            let speedup = amdahl::speedup(p, n);
            let time = self.time_at(n);
            let is_measured = n.total_cmp(&self.n).is_eq() || n.total_cmp(&1.0).is_eq();
            table.push(vec![
                Cell::count(n as u64),
                Cell::number(time, number::seconds(time)),
                Cell::speedup(Some(speedup)),
                Cell::number(speedup / n, number::percent(speedup / n)),
                Cell::text(if is_measured { "measured" } else { "" }),
            ]);
        }
        table
    }

    /// Returns JSON for programs.
    fn to_json(self, wanted: &[f64]) -> Value {
        let e = self.serial_fraction();
        let (low, high) = self.range();
        let limit = if e < ROUNDING_ERROR { Value::Null } else { (1.0 / e).into() };
        json!({
            "t1_s": self.one, "tn_s": self.team, "agents": self.n as u64, "speedup": self.speedup(),
            "serial_fraction": e, "parallel_fraction": 1.0 - e, "parallel_fraction_if_5_percent_off": [low, high],
            "limit": limit, "predicted": self.table(wanted).to_json(),
        })
    }

    /// Adds the table of other sizes and its caveats below an answer.
    fn with_predictions(&self, mut document: Document, wanted: &[f64]) -> Document {
        let (low, high) = self.range();
        document.gap().table(self.table(wanted), TableFit::Whole).gap().lines([
            format!("If each time is off by up to 5 %, p is between {low:.3} and {high:.3}.").as_str(),
            "Two times cannot separate serial work from overhead that grows with the team, such as waiting and merging.",
            "With such overhead, larger teams gain less than the table shows. Time a third team size and run brooks fit.",
        ]);
        document
    }
}

impl Report for TwoTimes {
    fn document(&self, _: Detail) -> Document {
        let agents = number::count(self.n as u64);
        let e = self.serial_fraction();
        let answer = format!(
            "p = {:.3}: {} of the work is serial (Karp-Flatt e = {e:.4}); {agents} agents are {:.2} times as fast as one",
            1.0 - e,
            number::percent(e),
            self.speedup(),
        );

        let mut document = Document::default();
        document.headline([answer, self.limit_in_words()]);
        self.with_predictions(document, &[])
    }

    fn json(&self) -> Value {
        self.to_json(&[])
    }

    fn csv(&self) -> String {
        self.table(&[]).to_csv()
    }
}

/// Two times from a user's table. The `column` with the sizes may count something other than agents, such as threads.
pub(crate) struct TwoSizes<'a> {
    pub(crate) times: TwoTimes,
    pub(crate) column: &'a str,
    /// The sizes of `--predict`.
    pub(crate) predict: &'a [f64],
}

impl Report for TwoSizes<'_> {
    fn document(&self, _: Detail) -> Document {
        let words = VerdictWords { x: self.column, y: "" };
        let size = words.size_in_words(self.times.n as u64);
        let speedup = number::precise_speedup(self.times.speedup());
        let serial = self.times.serial_fraction();

        let mut lines = Vec::new();
        for &n in self.predict {
            let time = number::seconds(self.times.time_at(n));
            lines.push(format!("Predicted for {}, if Amdahl's law holds: {time}.", words.size(n)));
        }
        lines.extend([
            format!("The speedup at {size} is {speedup}. Two sizes are too few to single out a law."),
            format!(
                "If Amdahl's law holds, {} of the work is serial, so the parallel share is p = {:.3}.",
                number::percent(serial),
                1.0 - serial
            ),
            sentence(&self.times.limit_in_words()),
        ]);

        let mut document = Document::default();
        document.wrapped_headline(lines);
        self.times.with_predictions(document, self.predict)
    }

    fn json(&self) -> Value {
        self.times.to_json(self.predict)
    }

    fn csv(&self) -> String {
        self.times.table(self.predict).to_csv()
    }
}
