//! All curves of a series. It has one for each combination of values on its axes other than the size.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::prediction::series::choice::{Budget, SeriesLimits};
use crate::prediction::series::measured::MeasuredSeries;
use crate::prediction::series::sweep::{PoolTimes, SeriesSweep};
use crate::problem::{Note, Problem, Problems, one_line};
use crate::scenario::PriceFile;
use crate::trace::series::Series;

/// The measured curves of a series. There is at least one.
#[derive(Clone, Debug)]
pub struct SeriesCurves {
    curves: Vec<Arc<MeasuredSeries>>,
    /// Their calls, which another model's prices need.
    runs: Arc<[Series]>,
    /// The model whose prices have replaced those of the recorded models.
    priced_model: Option<String>,
}

/// The rows and the advice of every curve.
pub struct SeriesAnswer {
    /// In the order of the recording. There is at least one.
    pub curves: Vec<SeriesSweep>,
    /// The calls of each curve.
    pub runs: Arc<[Series]>,
    /// The names of the axes other than the size.
    pub axes: Vec<String>,
    pub limits: SeriesLimits,
    pub priced_model: Option<String>,
    /// True if the program was rehearsed as it is. Its runs then count as size 1, which sentences do not mention.
    pub lacks_sizes: bool,
}

impl SeriesCurves {
    /// `name` is the recording's name.
    ///
    /// # Errors
    ///
    /// If the calls of a run took no time.
    pub fn new(name: &str, runs: Vec<Series>, prices: &PriceFile) -> Result<SeriesCurves, Problems> {
        let curves = runs.iter().map(|series| MeasuredSeries::new(name, series, prices).map(Arc::new));
        Ok(SeriesCurves { curves: curves.collect::<Result<_, _>>()?, runs: runs.into(), priced_model: None })
    }

    /// Returns the curve whose largest run stands for the series in a simulation.
    pub fn first(&self) -> &MeasuredSeries {
        &self.curves[0]
    }

    /// Returns the curves with the cost of the same tokens at the prices of another model.
    ///
    /// # Errors
    ///
    /// If that model has no price.
    pub fn priced_as(&self, model: &str, prices: &PriceFile) -> Result<SeriesCurves, Problems> {
        SeriesCurves::check_model(model, prices)?;
        let runs = self.runs.iter().map(|series| series.with_model(model)).collect();
        let curves = SeriesCurves::new(&self.first().name, runs, prices)?;
        Ok(SeriesCurves { priced_model: Some(model.to_owned()), ..curves })
    }

    /// Checks that a question which needs a simulation can use the largest run as a pool, and returns a note that says
    /// so. `cause` names the question, such as `--set`.
    ///
    /// # Errors
    ///
    /// If there are several curves, or if the series shows that the program is not a pool.
    pub fn check_pool(&self, cause: &str) -> Result<Note, Problems> {
        if self.curves.len() == 1 {
            return self.first().check_pool(cause);
        }
        let message =
            format!("{} simulates one run, and this series has {} curves", one_line(cause), self.curves.len());
        let expected = "`brooks sweep FILE`, which shows the measured curves, or FILE#N for a single run";
        Err(Problems::one(Problem::new("series", &self.first().name, 0, "", message, expected)))
    }

    /// Builds the rows of each curve, with estimates for the `asked` sizes, and chooses a size within the `limits`.
    ///
    /// # Errors
    ///
    /// If a run lacks the cost or the tokens that a budget needs, and the errors of `pool_times`.
    pub fn answer(
        &self,
        asked: &[u32],
        limits: SeriesLimits,
        pool_times: PoolTimes<'_>,
    ) -> Result<SeriesAnswer, Problems> {
        if let Some(budget) = limits.budget {
            self.check_budget(budget)?;
        }

        let mut curves = Vec::new();
        for series in &self.curves {
            curves.push(SeriesSweep::new(Arc::clone(series), asked, limits, pool_times)?);
        }
        let axes: BTreeSet<&String> = self.curves.iter().flat_map(|series| series.axes.0.keys()).collect();
        let axes = axes.into_iter().cloned().collect();
        Ok(SeriesAnswer {
            curves,
            runs: Arc::clone(&self.runs),
            axes,
            limits,
            priced_model: self.priced_model.clone(),
            lacks_sizes: false,
        })
    }

    fn check_budget(&self, budget: Budget) -> Result<(), Problems> {
        let mut all = self.curves.iter().flat_map(|series| series.sizes()).map(|size| size.figures);
        if all.clone().all(|figures| budget.spending(&figures).is_some()) {
            return Ok(());
        }
        let (message, expected) = if all.all(|figures| figures.tokens().is_some()) {
            ("some calls have no price", "--prices FILE, --model NAME, or a budget in tokens, such as 200ktokens")
        } else {
            ("some calls do not report their tokens, so the cost is unknown", "a recording with tokens")
        };
        Err(Problems::one(Problem::new("usage", "--budget", 0, "", message, expected)))
    }

    /// Checks that `--model` names a model with a price.
    ///
    /// # Errors
    ///
    /// If it does not.
    pub fn check_model(model: &str, prices: &PriceFile) -> Result<(), Problems> {
        if prices.find(model).is_some() {
            return Ok(());
        }
        let expected = "a model with a built-in price, or --prices FILE";
        Err(Problems::one(Problem::new("usage", "--model", 0, "", prices.unknown_model(model), expected)))
    }
}

impl SeriesAnswer {
    pub fn first(&self) -> &SeriesSweep {
        &self.curves[0]
    }

    pub fn is_rehearsed(&self) -> bool {
        self.first().series.is_rehearsed
    }
}
