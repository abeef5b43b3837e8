//! Finds the table in a file, and rearranges it so that each row has one size and one measurement. `brooks fit` and
//! `--measured` both start here.

use std::borrow::Cow;

use crate::problem::plural;
use crate::scaling::MeasurementKind;
use crate::table::benchmarks::{google, hyperfine, jmh, pytest};
use crate::table::containers;
use crate::table::measurement_columns::Columns;
use crate::table::measurement_plan::{ColumnPlan, Planner, Suggestion};
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::{Survey, plain};
use crate::table::wanted_titles::WantedTitles;
use crate::table::wide::{self, Preamble};
use crate::table::{format, long};

/// The only axis of a sweep whose column can come after the measured columns.
const SWEEP_MODEL: &str = "team.model";
/// The column of a sweep that is fitted by default.
const SWEEP_TIME: &str = "makespan_s.mean";
/// The first column of a sweep that the default fit does not need.
const SWEEP_FIRST_UNNEEDED: &str = "stalled";
/// The first column after the axes in a sweep's table of single runs.
const RUNS_REPLICATION: &str = "replication";
/// The column of single runs that is fitted by default.
const RUNS_TIME: &str = "makespan_s";
/// The first column of single runs that the default fit does not need.
const RUNS_FIRST_UNNEEDED: &str = "rounds";
/// The column of a sweep's short table that is fitted by default.
const POINTS_TIME: &str = "time_s";
/// Work grows with the team if a baseline takes this many times as long as any baseline of the smallest teams.
const GROWN_WORK: f64 = 1.2;
/// A team must finish this share of its runs for its speedup to count. Otherwise its mean covers only the lucky runs.
pub const MIN_FINISHED_SHARE: f64 = 0.9;
/// The column of the mean time of a request, in a table of single runs or of points.
const REQUEST_TIME: &str = "request_mean_s";
/// A run that exceeds its mean request by this factor, which allows for rounding, has several requests.
const LONGER_THAN_A_REQUEST: f64 = 1.1;
/// The most columns that are examined from the left of a table, whatever their names.
const MAX_LEADING_COLUMNS: usize = 200;
/// The most columns that are examined because their names match an option.
const MAX_WANTED_COLUMNS: usize = 50;

/// Which columns of a table are examined.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::table) enum ColumnScope {
    /// The columns that a fit may need.
    Fitted,
    /// The same columns, for a check. The failed runs of a benchmark tool keep their rows.
    Checked,
    All,
}

/// A table while it is rearranged so that each row has one size and one measurement.
pub(in crate::table) struct ArrangedTable<'a> {
    /// The table without the other content of its file.
    pub(in crate::table) file: Cow<'a, SourceFile>,
    pub(in crate::table) preamble: Preamble<'a>,
    pub(in crate::table) survey: Survey,
    /// The titles that messages offer to the user.
    titles: Vec<String>,
    /// The columns that identify curves, if the format of the file prescribes them.
    fixed_by: Option<Vec<String>>,
    /// In a stacked table, the column that names the original column of each row.
    series: Option<usize>,
    /// The titles of the original columns that `series` tells apart.
    pub(in crate::table) sources: Vec<String>,
    /// The titles of all columns that were stacked, also if they are repetitions.
    pub(super) stacked_columns: Vec<String>,
    pub(super) is_sweep: bool,
    /// True for hyperfine and pytest-benchmark, whose times are in seconds unless a column states their unit.
    pub(super) is_from_timer: bool,
    /// True for a sweep's `runs.csv` and `points.csv`. The JSON of `fit` has their pooled fit, like that of any table that
    /// was split into curves.
    pub(super) counts_as_split: bool,
    /// The number of problems with rows, which were skipped. Reading goes on despite them, to find all problems in one
    /// pass.
    pub(super) invalid_rows: usize,
}

impl<'a> ArrangedTable<'a> {
    /// Reads a table, and fills in the options that its format settles. Returns `None` after reporting a problem.
    pub(in crate::table) fn read(
        original: &'a SourceFile,
        wanted: &mut Columns,
        scope: ColumnScope,
        import: &mut ImportContext,
    ) -> Option<ArrangedTable<'a>> {
        format::check_encoding(&original.path, &original.bytes)
            .map_err(|problems| import.problems.append(problems))
            .ok()?;
        let keeps_failures = scope == ColumnScope::Checked;
        let ExtractedTable { file, fixed_by } = extract_table(original, wanted, keeps_failures, import);
        if !import.problems.is_empty() {
            return None;
        }
        let titles = read_titles(&file, import)?;

        let producer = Producer::infer(&titles);
        let is_sweep = matches!(producer, Producer::Sweep | Producer::SweepPoints);
        let is_from_timer = fixed_by.is_some() || matches!(producer, Producer::Hyperfine { .. });
        let fixed_by = producer.curve_columns(&titles).or(fixed_by);
        if scope != ColumnScope::All && wanted.y.is_none() {
            if has_title(&titles, "law_speedup") {
                import.bad(&file.path, 1, "", "this table compares a sweep with a law", "the sweep's folder");
                return None;
            }
            check_fixed_work(&file, &titles, producer, wanted, import);
        }
        if scope != ColumnScope::All && is_sweep {
            warn_of_doubtful_rows(&file, &titles, import);
        }
        producer.apply_defaults(&titles, wanted);

        let surveyed = match scope {
            ColumnScope::Fitted | ColumnScope::Checked => surveyed_titles(&titles, wanted, producer),
            ColumnScope::All => titles.clone(),
        };
        let survey = Survey::read(&file, &surveyed, wanted.decimal, import);
        if survey.table.rows() == 0 {
            import.bad(&file.path, 0, "", "the table has no measurements", "a row for each team size");
            return None;
        }
        if matches!(scope, ColumnScope::All) && survey.columns.len() < titles.len() {
            let text = format!("only the first {} of {} columns are read", survey.columns.len(), titles.len());
            import.warn("columns-left-out", text);
        }
        if matches!(producer, Producer::Hyperfine { .. }) && wanted.x.is_none() {
            wanted.x = hyperfine::only_parameter(&survey);
        }

        let mut table = ArrangedTable {
            file,
            preamble: Preamble::new(original, survey.table.positions[0] as usize),
            survey,
            titles,
            fixed_by,
            series: None,
            sources: Vec::new(),
            stacked_columns: Vec::new(),
            is_sweep,
            is_from_timer,
            counts_as_split: matches!(producer, Producer::SweepRuns | Producer::SweepPoints) && wanted.by.is_empty(),
            invalid_rows: import.problems.list().len(),
        };
        table.keep_benchmark_results(original, wanted, keeps_failures, import);
        Some(table.transposed_or_expanded(wanted, import))
    }

    /// Returns the speedup that Amdahl's law allows in each row; empty unless this is the table of a sweep.
    pub(super) fn amdahl_bounds(&self) -> Vec<Option<f64>> {
        if self.is_sweep { read_numbers(&self.file, &self.titles, "amdahl_bound") } else { Vec::new() }
    }

    /// Chooses the columns. Returns `None` after reporting a problem if there is no size or no measure.
    pub(in crate::table) fn plan(
        &self,
        wanted: &Columns,
        import: &mut ImportContext,
        suggestion: &mut Suggestion,
    ) -> Option<ColumnPlan<'_>> {
        let planner = Planner {
            survey: &self.survey,
            path: &self.file.path,
            header: self.preamble.header,
            series: self.series,
            titles: &self.titles,
            wanted,
            fixed_by: self.fixed_by.clone(),
            context: import,
            suggestion,
        };
        planner.plan()
    }

    /// Returns true for the table of a sweep or a benchmark tool, whose columns have a known meaning.
    pub(super) fn has_known_format(&self) -> bool {
        self.is_sweep || self.fixed_by.is_some()
    }

    fn replace(&mut self, survey: Survey) {
        self.titles = survey.titles();
        self.survey = survey;
    }

    /// Reduces the output of Google Benchmark or JMH to its results. Any other table stays as it is.
    fn keep_benchmark_results(
        &mut self,
        file: &SourceFile,
        wanted: &mut Columns,
        keeps_failures: bool,
        import: &mut ImportContext,
    ) {
        let results = google::results(&self.survey, file, wanted, keeps_failures, import)
            .or_else(|| jmh::results(&self.survey, wanted, import));
        if let Some(results) = results {
            self.replace(results);
        }
    }

    /// Transposes a table whose header holds the sizes. In any other table, expands the shorthands.
    fn transposed_or_expanded(mut self, wanted: &Columns, import: &mut ImportContext) -> ArrangedTable<'a> {
        if let Some(transposed) = wide::transposed(&self.survey, wanted, import) {
            self.replace(transposed);
        } else if self.fixed_by.is_none() {
            self.survey = long::expand_shorthands(self.survey, wanted, import);
        } else if self.is_from_timer
            && let Some(with_sizes) = long::with_size_column(&self.survey, wanted, import)
        {
            self.replace(with_sizes);
        }
        self
    }

    /// Stacks a wide table, and makes the first column of the result the measure.
    pub(in crate::table) fn stack_if_wide(&mut self, wanted: &mut Columns, import: &mut ImportContext) {
        let Some(stacked) = wide::stacked(&self.survey, wanted, &self.preamble, &self.file.path, import) else {
            return;
        };
        wanted.y = Some(stacked.survey.columns[0].title.clone());
        self.survey = stacked.survey;
        self.series = stacked.series;
        if stacked.series.is_some() {
            self.sources.clone_from(&stacked.sources);
        }
        self.stacked_columns = stacked.sources;
    }
}

/// The program that wrote a table, as far as the titles of the columns show it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Producer {
    /// `hyperfine --export-csv`, with the title of its column of mean times.
    Hyperfine {
        mean_column: &'static str,
    },
    /// `brooks sweep`.
    Sweep,
    /// `brooks sweep --per-run`.
    SweepRuns,
    /// The short table of a sweep, `points.csv`.
    SweepPoints,
    Unknown,
}

impl Producer {
    fn infer(titles: &[String]) -> Producer {
        if let Some(mean_column) = hyperfine::mean_column(titles) {
            Producer::Hyperfine { mean_column }
        } else if [SWEEP_TIME, "completed", "digest"].into_iter().all(|name| has_title(titles, name)) {
            Producer::Sweep
        } else if [RUNS_REPLICATION, "ending", RUNS_TIME].into_iter().all(|name| has_title(titles, name)) {
            Producer::SweepRuns
        } else if [POINTS_TIME, "runs", "completed", "speedup_low"].into_iter().all(|name| has_title(titles, name)) {
            Producer::SweepPoints
        } else {
            Producer::Unknown
        }
    }

    /// Returns the columns that identify curves in the tables of this program.
    fn curve_columns(self, titles: &[String]) -> Option<Vec<String>> {
        match self {
            Producer::Hyperfine { .. } => Some(vec![hyperfine::COMMAND.to_owned()]),
            Producer::Sweep | Producer::SweepPoints | Producer::SweepRuns => Some(sweep_axes(titles)),
            Producer::Unknown => None,
        }
    }

    /// Fills in the options that the user has left open, as far as the tables of this program have defaults.
    fn apply_defaults(self, titles: &[String], wanted: &mut Columns) {
        match self {
            Producer::Hyperfine { mean_column } => {
                if wanted.y.is_none() {
                    wanted.y = Some(mean_column.to_owned());
                    wanted.kind.get_or_insert(MeasurementKind::Time);
                }
            }
            Producer::Sweep => apply_sweep_defaults(titles, SWEEP_TIME, wanted),
            Producer::SweepRuns => apply_sweep_defaults(titles, RUNS_TIME, wanted),
            Producer::SweepPoints => apply_sweep_defaults(titles, POINTS_TIME, wanted),
            Producer::Unknown => {}
        }
    }
}

/// A table without the other content of its file.
struct ExtractedTable<'a> {
    file: Cow<'a, SourceFile>,
    /// The columns that identify curves, if the format of the file prescribes them. They stand in for `--by`.
    fixed_by: Option<Vec<String>>,
}

/// Extracts the table from a file. For the JSON of hyperfine and pytest-benchmark, it also fills in the columns that
/// `wanted` leaves open.
fn extract_table<'a>(
    file: &'a SourceFile,
    wanted: &mut Columns,
    keeps_failures: bool,
    import: &mut ImportContext,
) -> ExtractedTable<'a> {
    if let Some(runs) = hyperfine::runs(file).or_else(|| pytest::runs(file)) {
        let has_failures = runs.failed_runs() > 0;
        let failed = format!("{} with an exit code other than 0", plural(runs.failed_runs(), "run"));
        if runs.has_columns(wanted) {
            let bytes = runs.to_table(wanted, keeps_failures, import);
            if bytes.is_empty() {
                import.bad(&file.path, 0, "", format!("the file has only {failed}"), "runs that succeeded");
            } else if has_failures && !keeps_failures {
                import.leave_out(format!("{failed} left out"));
            }
            let table = SourceFile { path: file.path.clone(), bytes };
            return ExtractedTable { file: Cow::Owned(table), fixed_by: Some(runs.curve_columns()) };
        }
        if has_failures {
            import.warn(
                "unfinished-runs",
                format!("hyperfine's summary includes {failed}; the default columns leave such runs out"),
            );
        }
    }

    if let Some(table) = google::without_machine_description(file) {
        return ExtractedTable { file: Cow::Owned(table), fixed_by: None };
    }

    let titles = WantedTitles { size: wanted.x.as_deref(), measure: wanted.y.as_deref() };
    ExtractedTable { file: containers::table_in(file, titles, import), fixed_by: None }
}

/// Returns the titles of the columns. Reports a problem and returns `None` if the table has no usable header.
fn read_titles(file: &SourceFile, import: &mut ImportContext) -> Option<Vec<String>> {
    let titles = format::names(file, import)?;
    if titles.is_empty() {
        // Reading the table reports values that are not objects.
        format::read(file, &[], import);
        import.bad(&file.path, 0, "", "the table has no columns", "a row or an object for each measurement");
        return None;
    }
    if titles.iter().all(|name| name.parse::<f64>().is_ok()) {
        let expected = "names of columns in the first line, such as n,time or n,throughput";
        import.bad(&file.path, 1, "", "the first line contains numbers instead of names", expected);
        return None;
    }
    Some(titles)
}

fn has_title(titles: &[String], name: &str) -> bool {
    titles.iter().any(|title| title == name)
}

/// Reads one column of a table as numbers. The list is empty if there is no such column.
fn read_numbers(file: &SourceFile, titles: &[String], title: &str) -> Vec<Option<f64>> {
    if !has_title(titles, title) {
        return Vec::new();
    }
    let survey = Survey::read(file, &[title.to_owned()], None, &mut ImportContext::default());
    survey.columns.into_iter().flat_map(|column| column.numbers).collect()
}

/// Returns the share of finished runs in each row of a sweep. The list is empty if the table does not count runs.
fn finished_shares(file: &SourceFile, titles: &[String]) -> Vec<Option<f64>> {
    let counts = read_numbers(file, titles, "completed").into_iter().zip(read_numbers(file, titles, "runs"));
    counts.map(|(completed, runs)| Some(completed? / runs?)).collect()
}

/// Warns of the rows of a sweep that the sweep itself leaves out of its laws.
fn warn_of_doubtful_rows(file: &SourceFile, titles: &[String], import: &mut ImportContext) {
    let shares = finished_shares(file, titles).into_iter().flatten();
    // A row without any finished run has no figures, and is skipped with a warning of its own.
    let unfinished = shares.filter(|&share| share > 0.0 && share < MIN_FINISHED_SHARE).count();
    if unfinished > 0 {
        let rows = plural(unfinished, "row");
        let text = format!(
            "in {rows}, fewer than 9 in 10 runs finished; the means cover only those runs, so the fit may mislead"
        );
        import.warn("unfinished-runs", text);
    }

    let overloaded = read_numbers(file, titles, "overloaded").into_iter().flatten().filter(|&flag| flag > 0.0).count();
    if overloaded > 0 {
        let rows = plural(overloaded, "overloaded row");
        let text = format!(
            "the fit includes {rows}, whose time depends on the number of requests and can make a speedup seem \
             superlinear"
        );
        import.warn("overloaded-rows", text);
    }
}

/// Checks that the times in a table of brooks are those of one job. A sweep under load gets a warning. If the work
/// grows with the team, the speedups are fitted instead.
fn check_fixed_work(
    file: &SourceFile,
    titles: &[String],
    producer: Producer,
    wanted: &mut Columns,
    import: &mut ImportContext,
) {
    let read = |title: &str| read_numbers(file, titles, title);
    let (time, speedup, request_time) = match producer {
        Producer::Sweep => (SWEEP_TIME, "speedup.mean", "request_mean_s.mean"),
        Producer::SweepPoints => (POINTS_TIME, "speedup", REQUEST_TIME),
        Producer::SweepRuns => (RUNS_TIME, "speedup", REQUEST_TIME),
        Producer::Hyperfine { .. } | Producer::Unknown => return,
    };
    let times = read(time);

    let is_under_load = if producer == Producer::SweepRuns {
        // Without load, a run has one request at most, which lasts as long as the run.
        let mut pairs = times.iter().zip(read(request_time)).filter_map(|(run, request)| run.zip(request));
        pairs.any(|(run, request)| request > 0.0 && run > LONGER_THAN_A_REQUEST * request)
    } else {
        read("utilisation").iter().any(Option::is_some)
    };
    if is_under_load {
        let text = format!(
            "this sweep is under load, so the time of a whole run depends on the arrivals; --y {request_time} fits \
             the time of a request, which means little in overloaded rows"
        );
        import.warn("under-load", text);
        return;
    }

    // A row's time multiplied by its speedup is the time of its baseline. A workflow's time is that of its request.
    let request_times = read(request_time);
    let times = if request_times.iter().flatten().any(|&time| time > 0.0) { request_times } else { times };
    let sizes = read("agents");
    let rows = sizes.iter().copied().zip(times).zip(read(speedup));
    let baselines: Vec<(f64, f64)> = rows.filter_map(|((size, time), gain)| Some((size?, time? * gain?))).collect();

    // A team that finishes rarely has only its short runs, so the others are not compared with it.
    let rows = sizes.iter().zip(finished_shares(file, titles));
    let finishing_sizes = rows.filter_map(|(size, share)| size.filter(|_| share >= Some(MIN_FINISHED_SHARE)));
    let smallest_size = baselines.iter().map(|(size, _)| *size).fold(f64::INFINITY, f64::min);
    let smallest = finishing_sizes.reduce(f64::min).unwrap_or(smallest_size).max(smallest_size);
    let longest = baselines.iter().filter(|(size, _)| *size <= smallest).map(|(_, time)| *time).fold(0.0, f64::max);
    if wanted.kind.is_none() && baselines.iter().any(|(_, time)| *time > GROWN_WORK * longest) {
        wanted.y = Some(speedup.to_owned());
        wanted.kind = Some(MeasurementKind::Throughput);
        import.note(format!("the work of this sweep grows with the team, so {speedup} is fitted as work per time"));
    }
}

/// Returns the axes of a sweep's table. They end with the team size, except that the model may follow the results.
fn sweep_axes(titles: &[String]) -> Vec<String> {
    let is_last = |title: &String| ["agents", "runs", RUNS_REPLICATION].contains(&title.as_str());
    let end = titles.iter().position(is_last).map_or(titles.len(), |last| last + usize::from(titles[last] == "agents"));
    let (leading, results) = titles.split_at(end);
    leading.iter().chain(results.iter().filter(|title| *title == SWEEP_MODEL)).cloned().collect()
}

/// Chooses the makespan over the number of agents, as far as the user has chosen nothing else.
fn apply_sweep_defaults(titles: &[String], time: &str, wanted: &mut Columns) {
    if wanted.x.is_none() && has_title(titles, "agents") {
        wanted.x = Some("agents".to_owned());
    }
    if wanted.y.is_none() && wanted.kind.is_none() {
        wanted.y = Some(time.to_owned());
    }
}

/// Returns the columns to examine: the first ones, and those that the user has named.
fn surveyed_titles(titles: &[String], wanted: &Columns, producer: Producer) -> Vec<String> {
    let names = wanted.x.iter().chain(&wanted.y).chain(&wanted.by).flat_map(|list| list.split(','));
    // The option `cost.mean` also selects related columns, such as `cost.sd`, so titles are matched by prefix.
    let stems: Vec<String> = names.map(|name| plain(name.trim_end_matches(".mean"))).collect();
    let named =
        titles.iter().filter(|title| *title == SWEEP_MODEL || stems.iter().any(|stem| plain(title).starts_with(stem)));

    let first_unneeded = match (producer, wanted.y.as_deref()) {
        _ if wanted.weight.is_some() => None,
        (Producer::Sweep, Some(SWEEP_TIME)) => Some(SWEEP_FIRST_UNNEEDED),
        (Producer::SweepRuns, Some(RUNS_TIME)) => Some(RUNS_FIRST_UNNEEDED),
        _ => None,
    };
    let leading = titles.iter().take_while(|title| Some(title.as_str()) != first_unneeded);

    let mut surveyed: Vec<String> = Vec::new();
    for title in leading.take(MAX_LEADING_COLUMNS).chain(named.take(MAX_WANTED_COLUMNS)) {
        if !surveyed.contains(title) {
            surveyed.push(title.clone());
        }
    }
    surveyed
}
