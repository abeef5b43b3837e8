//! Methods of commit 3cb26da that have been renamed.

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
