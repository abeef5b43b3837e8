//! Decides what a curve measures, and collects the reasons to doubt a fit of it.

use crate::scaling::MeasurementKind;
use crate::table::benchmarks::jmh::JmhColumns;
use crate::table::column_name::{ColumnName, Measure};
use crate::table::curve_checks::{CurveTitles, Work, is_result_or_resource, means_fall};
use crate::table::measurement_columns::mean_by_size;
use crate::table::measurements::model::{CurveContext, MeasuredWork};
use crate::table::measurements::reader::CurveReader;
use crate::table::measurements::rows::ValidRow;
use crate::table::source::ImportContext;

/// The end of several notes that suggest another kind of measurement.
const RESPONSE_HINT: &str = "--kind response if it grows with the size or is the time of each request";

impl CurveReader<'_> {
    /// Records reasons to suspect that a curve mixes setups, hides errors or measures something else.
    fn add_doubts(&self, rows: &[usize], context: &mut CurveContext) {
        // One warning about mixed setups is enough, and the curve may already have one about pooled rows.
        let has_pooling_doubt = !context.doubts.is_empty();
        let curves = &self.plan.curves;
        if !has_pooling_doubt
            && let Some(doubt) = self.repetition_doubt(rows, context).or_else(|| curves.confounder(rows, self.plan.y))
        {
            context.doubts.push(doubt);
        }
        if let Some(doubt) = curves.uncounted_errors(rows, self.plan.y) {
            context.doubts.push(doubt);
        }
        if let Some(doubt) = self.label_doubt(&context.name) {
            context.doubts.push(doubt);
        }
    }

    /// Warns if rows of the same size differ too much to be repetitions, unless the table numbers them as such,
    /// or their work differs.
    fn repetition_doubt(&self, rows: &[usize], context: &CurveContext) -> Option<String> {
        let columns = &self.plan.curves.survey.columns;
        let has_run_numbers = columns
            .iter()
            .any(|other| other.name.is_repetition() && !other.is_label() && other.values.count < rows.len());
        if has_run_numbers || context.equal_work.is_some() || columns[self.plan.y].name.is_amount() {
            return None;
        }

        let x = self.x;
        let factor = self.plan.curves.disagreement(rows, self.plan.y)?;
        Some(format!(
            "rows with the same {x} differ by a factor of {factor:.1} and are taken as repetitions; --by separates setups"
        ))
    }

    /// Warns if the label of a curve, such as `latency`, contradicts the kind that is fitted. The label matters only if
    /// the name of the measured column does not say what it measures.
    fn label_doubt(&self, label: &str) -> Option<String> {
        let column_names_measure = self.plan.curves.survey.columns[self.plan.y].name.measure().is_some();
        let label_measure = ColumnName::new(label).measure()?;
        if column_names_measure || label_measure == Measure::Score || label_measure.suits(self.plan.kind) {
            return None;
        }
        Some(format!("its name suggests another kind of measurement than {}; see --kind", self.plan.kind.name()))
    }

    /// Fills the context of a curve, and returns the kind of its measurements. If the user has given both `--x` and
    /// `--y`, signs of growing work only give a warning and do not change the kind.
    pub(super) fn examine_curve(
        &self,
        rows: &[usize],
        valid_rows: &[Option<ValidRow>],
        user_named_both: bool,
        context: &mut CurveContext,
        import: &mut ImportContext,
    ) -> MeasurementKind {
        self.add_doubts(rows, context);
        if let Some(kind) = self.kind_in_jmh(rows) {
            return kind;
        }
        if let Some(doubt) = self.member_rate_doubt(rows) {
            context.doubts.push(doubt);
        }
        if self.wanted.kind.is_some() || context.equal_work.is_some() {
            return self.plan.kind;
        }

        // The kind comes from the name of the column, so it is checked against the values.
        match self.plan.kind {
            MeasurementKind::Throughput => MeasurementKind::Throughput,
            MeasurementKind::Speedup => {
                context.void = self.objection_to_speedups(rows, &context.name);
                MeasurementKind::Speedup
            }
            MeasurementKind::Response => self.kind_of_latency(user_named_both, import),
            MeasurementKind::Time => self.kind_of_time(rows, valid_rows, user_named_both, context, import),
        }
    }

    /// Explains why the speedups of a curve mean nothing, if they are ratios of the times of different jobs.
    fn objection_to_speedups(&self, rows: &[usize], curve_name: &str) -> Option<String> {
        let y = self.y;
        let titles = CurveTitles { caption: self.caption, label: curve_name };
        let (time, why) = self.plan.curves.growing_work_behind_speedups(rows, self.plan.y, titles)?;
        Some(format!(
            "{y} compares the times of different jobs, as {why}; use --y {time:?}, or --kind speedup to fit it as it is"
        ))
    }

    /// Decides whether a column that is named like a latency holds the time of each request or of a whole job.
    fn kind_of_latency(&self, user_named_both: bool, import: &mut ImportContext) -> MeasurementKind {
        let y = self.y;
        let name = &self.plan.curves.survey.columns[self.plan.y].name;
        let user_chose_plain_latency = user_named_both && name.stem() == ["latency"];
        if name.has("response") {
            MeasurementKind::Response
        } else if self.most_curves_fall || user_chose_plain_latency {
            import.note(format!("{y} is taken as the time for a fixed amount of work; if it is the response time of each of n users, use --kind response"));
            MeasurementKind::Time
        } else {
            import.note(format!("{y} is taken as the response time of each request; use --kind time for a fixed job"));
            MeasurementKind::Response
        }
    }

    /// Decides what a column of times measures, which depends on whether the work is the same at all sizes.
    fn kind_of_time(
        &self,
        rows: &[usize],
        valid_rows: &[Option<ValidRow>],
        user_named_both: bool,
        context: &mut CurveContext,
        import: &mut ImportContext,
    ) -> MeasurementKind {
        let y = self.y;
        let titles = CurveTitles { caption: self.caption, label: &context.name };
        match self.plan.curves.work(rows, self.plan.y, titles) {
            Work::Fixed if self.plan.curves.falls(rows, self.plan.y) => {
                context.work = MeasuredWork::Fixed(format!("{y} falls with {}", self.x));
            }
            Work::Fixed => {}
            Work::Unknown if self.most_curves_fall || falls_in_seconds(rows, valid_rows) => {}
            Work::Unknown => return self.kind_of_time_that_never_falls(rows, user_named_both, context, import),
            Work::Proportional(why) if user_named_both => {
                context.doubts.push(format!("{y} is fitted as the time of fixed work, but {why}; use {RESPONSE_HINT}"));
            }
            Work::Proportional(why) => return scaled_work(y, why, context, import),
            Work::Disproportionate(why) => {
                context.work = MeasuredWork::Incomparable(format!("{why}, but not in proportion"));
                context.void = Some(format!(
                    "{why}, so {y} is not the time of one job; fit a column of work per second with --y, or use --kind time if the job is the same"
                ));
            }
            Work::FixedDuration => {
                context.work = MeasuredWork::Incomparable(format!("{y} hardly changes, like the set length of a test"));
                context.void = Some(format!(
                    "{y} hardly changes, so it may be the set length of the test; fit a column of work per second with --y, or use {RESPONSE_HINT}"
                ));
            }
        }
        MeasurementKind::Time
    }

    /// Decides what a time measures that never falls although no column is named as the work. Any column, or product
    /// of two, that grows in proportion to the size may be the work.
    fn kind_of_time_that_never_falls(
        &self,
        rows: &[usize],
        user_named_both: bool,
        context: &mut CurveContext,
        import: &mut ImportContext,
    ) -> MeasurementKind {
        let curves = &self.plan.curves;
        let x = self.x;
        let y = self.y;
        let growing = if let Some(other) = curves.proportional_column(rows, self.plan.y) {
            Some((other.title.clone(), !is_result_or_resource(&other.name)))
        } else {
            curves.proportional_pair(rows, self.plan.y).map(|[a, b]| (format!("{} times {}", a.title, b.title), true))
        };
        if let Some((amount, may_be_work)) = growing {
            let why = format!("{amount} grows in proportion to {x}");
            if !user_named_both && may_be_work {
                return scaled_work(y, why, context, import);
            }
            context.doubts.push(format!(
                "{why}; if it is the amount of work, this is weak scaling: use {}--kind response",
                self.y_option()
            ));
        }

        context.is_fixed_by_default = true;
        let place = if curves.rows.len() > 1 { " in some curves" } else { "" };
        import.note(format!(
            "{y} does not fall{place} and is taken as the time of fixed work; use {}{RESPONSE_HINT}",
            self.y_option()
        ));
        MeasurementKind::Time
    }

    /// Returns `--y`, the measured column and a space, if `--kind response` alone could select another column.
    fn y_option(&self) -> String {
        if self.plan.curves.measures(&[self.plan.y]).is_empty() {
            return String::new();
        }
        let y = self.y;
        let is_plain_word = y.chars().all(|c| c.is_alphanumeric() || "_.-".contains(c));
        if is_plain_word { format!("--y {y} ") } else { format!("--y {y:?} ") }
    }

    /// Returns the kind that the mode of a JMH benchmark implies, unless the user has given `--kind`.
    fn kind_in_jmh(&self, rows: &[usize]) -> Option<MeasurementKind> {
        let curves = &self.plan.curves;
        if self.wanted.kind.is_some() {
            return None;
        }
        let columns = JmhColumns::find(curves.survey)?;
        columns.kind(curves.survey, rows[0], curves.x, self.plan.y)
    }

    /// Warns if a throughput may be the rate of one member. There is no warning if the user has given `--kind`, the
    /// column is named as the rate of the team, and the table has a single curve.
    fn member_rate_doubt(&self, rows: &[usize]) -> Option<String> {
        let curves = &self.plan.curves;
        let column = self.plan.y;
        let x = self.x;
        let y = self.y;
        let name = &curves.survey.columns[column].name;
        if self.plan.kind != MeasurementKind::Throughput || name.is_amount() {
            return None;
        }

        let evidence = match name.measure() {
            Some(Measure::MemberRate) if !curves.grows_with_team(column) => "is labelled as a rate per member",
            Some(Measure::Rate) if self.wanted.kind.is_some() && curves.rows.len() == 1 => return None,
            Some(Measure::Rate) | None if curves.may_be_member_rate(rows, column) => "falls from the start",
            _ => return None,
        };
        Some(format!(
            "{y} {evidence}; if it is the rate of one request or member, multiply it by {x} and name that column with --y"
        ))
    }
}

/// Returns true if the times fall once their units are applied. The cells alone may not, as with 5 min and 180 s.
fn falls_in_seconds(rows: &[usize], valid_rows: &[Option<ValidRow>]) -> bool {
    let converted = rows.iter().filter_map(|&row| valid_rows[row].as_ref()).filter(|valid| valid.is_in_seconds);
    means_fall(&mean_by_size(converted.map(|valid| (valid.row.n, valid.row.value)).collect()))
}

/// Treats `y` as the time of work that grows with the team size, and notes the reason.
fn scaled_work(y: &str, why: String, context: &mut CurveContext, import: &mut ImportContext) -> MeasurementKind {
    import.note(format!(
        "{y} is taken as the time of work that grows with the size, as {why}; use --kind time for a fixed job, or --kind \
         throughput for a rate"
    ));
    context.work = MeasuredWork::Scaled(why.clone());
    context.scaled = Some(why);
    MeasurementKind::Response
}
