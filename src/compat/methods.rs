//! Methods of commit 3cb26da that have been renamed.

#[cfg(feature = "cli")]
#[doc(hidden)]
impl crate::cli::args::PerRun {
    #[deprecated(note = "use `from_name`")]
    pub fn of(name: &str) -> Option<Self> {
        Self::from_name(name)
    }
}

#[doc(hidden)]
impl crate::engine::Digest {
    #[deprecated(note = "use `from_value`")]
    pub fn of_value(value: u64) -> crate::engine::Digest {
        Self::from_value(value)
    }
}

#[doc(hidden)]
impl crate::experiment::baseline::Held {
    #[deprecated(note = "use `for_scenario`")]
    pub fn of(file: &crate::scenario::ScenarioFile, given: &[(String, f64)]) -> Vec<Self> {
        Self::for_scenario(file, given)
    }
}

#[doc(hidden)]
impl crate::experiment::baseline::Overall {
    #[deprecated(note = "use `new`")]
    pub fn of(
        verdict: crate::experiment::baseline::CheckVerdict,
        strict: bool,
    ) -> crate::experiment::baseline::Overall {
        Self::new(verdict, strict)
    }
}

#[doc(hidden)]
impl crate::experiment::baseline::PointOutcome {
    #[deprecated(note = "use `worst`")]
    pub fn gravest(&self) -> Option<&crate::experiment::baseline::MetricOutcome> {
        Self::worst(self)
    }
}

#[doc(hidden)]
impl crate::experiment::baseline::Grid {
    #[deprecated(note = "use `new`")]
    pub fn of(
        file: &crate::scenario::ScenarioFile,
    ) -> Result<crate::experiment::baseline::Grid, crate::problem::Problems> {
        Self::new(file)
    }
}

#[doc(hidden)]
impl crate::experiment::Laws {
    #[deprecated(note = "use `new`")]
    pub fn of(work: &crate::experiment::WorkBounds, agents: u32) -> crate::experiment::Laws {
        Self::new(work, agents)
    }
}

#[doc(hidden)]
impl crate::report::witness::Witness {
    #[deprecated(note = "use `from_log`")]
    pub fn of(facts: &crate::record::Facts, log: &crate::record::Log) -> crate::report::witness::Witness {
        Self::from_log(facts, log)
    }
    #[deprecated(note = "use `describe`")]
    pub fn tell(&self, facts: &crate::record::Facts, ending: crate::record::Ending) -> String {
        Self::describe(self, facts, ending)
    }
}

#[doc(hidden)]
impl crate::scaling::FTest {
    #[deprecated(note = "use `new`")]
    pub fn of(above: f64, df1: usize, below: f64, df2: usize) -> crate::scaling::FTest {
        Self::new(above, df1, below, df2)
    }
}

#[doc(hidden)]
impl crate::scaling::Sample {
    #[deprecated(note = "use `from_rows`")]
    pub fn of(kind: crate::scaling::MeasurementKind, rows: &[(f64, f64)]) -> crate::scaling::Sample {
        Self::from_rows(kind, rows)
    }
    #[deprecated(note = "use `from_rows_with_power`")]
    pub fn of_power(
        kind: crate::scaling::MeasurementKind,
        rows: &[(f64, f64)],
        power: Option<f64>,
    ) -> crate::scaling::Sample {
        Self::from_rows_with_power(kind, rows, power)
    }
    #[deprecated(note = "use `from_groups`")]
    pub fn of_groups(
        kind: crate::scaling::MeasurementKind,
        groups: Vec<crate::scaling::sample::SizeGroup>,
    ) -> crate::scaling::Sample {
        Self::from_groups(kind, groups)
    }
    #[deprecated(note = "use `from_groups_with_power`")]
    pub fn of_groups_power(
        kind: crate::scaling::MeasurementKind,
        groups: Vec<crate::scaling::sample::SizeGroup>,
        power: Option<f64>,
    ) -> crate::scaling::Sample {
        Self::from_groups_with_power(kind, groups, power)
    }
}

#[doc(hidden)]
impl crate::scaling::Summary {
    #[deprecated(note = "use `from_sample`")]
    pub fn of(sample: &mut [f64]) -> Option<Self> {
        Self::from_sample(sample)
    }
    #[deprecated(note = "use `from_sample_with_t`")]
    pub fn with_t(sample: &mut [f64], t: f64) -> Option<Self> {
        Self::from_sample_with_t(sample, t)
    }
}

#[doc(hidden)]
impl crate::scaling::Study {
    #[deprecated(note = "use `new`")]
    pub fn of(
        sample: crate::scaling::Sample,
        options: &crate::scaling::study::StudyOptions,
    ) -> Result<crate::scaling::Study, crate::scaling::FitError> {
        Self::new(sample, options)
    }
}

#[doc(hidden)]
impl crate::trace::Name {
    #[deprecated(note = "use `index`")]
    pub fn place(self) -> usize {
        Self::index(self)
    }
}

#[doc(hidden)]
impl crate::corpus::RecordedRun {
    #[deprecated(note = "use `from_trace`")]
    pub fn of(trace: &crate::trace::Trace, prices: crate::team::Prices) -> crate::corpus::RecordedRun {
        Self::from_trace(trace, prices)
    }
}

#[doc(hidden)]
impl crate::prediction::validation::Case {
    #[deprecated(note = "use `from_trace`")]
    pub fn of(trace: &crate::trace::Trace) -> crate::prediction::validation::Case {
        Self::from_trace(trace)
    }
}

#[doc(hidden)]
impl crate::prediction::validation::Holdout {
    #[deprecated(note = "use `parse`")]
    pub fn of(word: &str) -> crate::prediction::validation::Holdout {
        Self::parse(word)
    }
}

#[doc(hidden)]
impl crate::prediction::what_if::WhatIf {
    #[deprecated(note = "use `from_trace`")]
    pub fn of(
        trace: &crate::trace::Trace,
        seed: Option<u64>,
    ) -> Result<crate::prediction::what_if::WhatIf, crate::problem::Problems> {
        Self::from_trace(trace, seed)
    }
}

#[doc(hidden)]
impl crate::experiment::baseline::values::MetricValues {
    #[deprecated(note = "use `from_sample`")]
    pub fn of(sample: &crate::experiment::Replications, metric: &str) -> Option<Self> {
        Self::from_sample(sample, metric)
    }
}

#[doc(hidden)]
impl crate::prediction::calibration::Demonstration {
    #[deprecated(note = "use `from_trace`")]
    pub fn of(
        trace: &crate::trace::Trace,
    ) -> Result<crate::prediction::calibration::Demonstration, crate::prediction::calibration::UnusableRun> {
        Self::from_trace(trace)
    }
}

#[doc(hidden)]
impl crate::experiment::WorkBounds {
    #[deprecated(note = "use `new`")]
    pub fn of(scenario: &crate::simulation::Scenario) -> crate::experiment::WorkBounds {
        Self::new(scenario)
    }
}

#[doc(hidden)]
impl crate::experiment::PointResult {
    #[deprecated(note = "use `from_sample`")]
    pub fn new(
        axes: Vec<String>,
        architecture: &str,
        sample: &crate::experiment::Replications,
        baseline: Option<(&crate::experiment::Replications, crate::experiment::WorkBounds)>,
        work: &crate::experiment::WorkBounds,
    ) -> crate::experiment::PointResult {
        Self::from_sample(axes, architecture, sample, baseline, work)
    }
    #[deprecated(note = "use `from_accumulator`")]
    pub fn of(
        axes: Vec<String>,
        architecture: &str,
        accumulator: &mut crate::experiment::sweep::accumulator::PointAccumulator,
        baseline: Option<(&crate::experiment::sweep::accumulator::Reference, crate::experiment::WorkBounds)>,
        work: &crate::experiment::WorkBounds,
    ) -> crate::experiment::PointResult {
        Self::from_accumulator(axes, architecture, accumulator, baseline, work)
    }
}

#[doc(hidden)]
impl crate::experiment::sweep::accumulator::PointAccumulator {
    #[deprecated(note = "use `for_point`")]
    pub fn of_point() -> crate::experiment::sweep::accumulator::PointAccumulator {
        Self::for_point()
    }
    #[deprecated(note = "use `for_baseline`")]
    pub fn of_baseline(
        reference: crate::experiment::sweep::accumulator::Reference,
    ) -> crate::experiment::sweep::accumulator::PointAccumulator {
        Self::for_baseline(reference)
    }
    #[deprecated(note = "use `from_sample`")]
    pub fn of(sample: &crate::experiment::Replications) -> crate::experiment::sweep::accumulator::PointAccumulator {
        Self::from_sample(sample)
    }
}

#[doc(hidden)]
impl crate::experiment::sweep::law_fits::Fits {
    #[deprecated(note = "use `new`")]
    pub fn of(curve: &crate::experiment::Curve<'_>, scaled: bool) -> crate::experiment::sweep::law_fits::Fits {
        Self::new(curve, scaled)
    }
}

#[doc(hidden)]
impl crate::scaling::sample::SizeGroup {
    #[deprecated(note = "use `new`")]
    pub fn of(n: f64, values: Vec<f64>) -> Option<Self> {
        Self::new(n, values)
    }
}

#[doc(hidden)]
impl crate::scaling::Proportion {
    #[deprecated(note = "use `new`")]
    pub fn of(hits: u64, of: u64) -> crate::scaling::Proportion {
        Self::new(hits, of)
    }
}

#[doc(hidden)]
impl crate::table::CellValue {
    #[deprecated(note = "use `from_text`")]
    pub fn of_text(text: &str) -> crate::table::CellValue {
        Self::from_text(text)
    }
    #[deprecated(note = "use `from_number`")]
    pub fn of_number(number: f64) -> crate::table::CellValue {
        Self::from_number(number)
    }
}

#[doc(hidden)]
impl crate::table::TableFormat {
    #[deprecated(note = "use `infer`")]
    pub fn of(start: &[u8]) -> crate::table::TableFormat {
        Self::infer(start)
    }
}
