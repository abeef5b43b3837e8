//! Finds the step that grows fastest with the size.

use super::figures::{ProgramSteps, StepFigure};

/// The lengths of replies alone can change a step's cost by less than this factor.
const MIN_FACTOR: f64 = 1.25;
/// The fastest step must grow this many times as much as the next. A smaller lead would not show in the rounded figures.
const MIN_LEAD: f64 = 1.02;

/// The growth of a step from a small size to a large one.
#[derive(Clone, Debug, PartialEq)]
pub struct StepGrowth {
    pub name: String,
    pub sizes: [u32; 2],
    pub figure: StepFigure,
    pub factor: f64,
    /// Its share of the figure at the large size.
    pub share: f64,
}

impl StepGrowth {
    /// Returns `None` unless there are several steps, and one that both sizes have grows faster than the others.
    pub fn fastest(sizes: [u32; 2], [small, large]: [&ProgramSteps; 2]) -> Option<StepGrowth> {
        if large.0.len() < 2 {
            return None;
        }
        let figure = ProgramSteps::expense([small, large]);
        let factors = large.0.iter().filter_map(|step| {
            let before = small.named(&step.name)?.get(figure).filter(|&amount| amount > 0.0)?;
            Some((step, step.get(figure)? / before))
        });

        let (step, factor) = factors.clone().max_by(|(_, one), (_, other)| one.total_cmp(other))?;
        if factors.filter(|(_, other)| other * MIN_LEAD > factor).count() > 1 {
            return None;
        }

        let share = large.share(step, figure)?;
        (factor >= MIN_FACTOR).then(|| StepGrowth { name: step.name.clone(), sizes, figure, factor, share })
    }
}
