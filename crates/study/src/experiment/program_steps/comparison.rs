//! Finds the steps behind a change between two runs. Arrays of two values are `[before, now]`.

use super::figures::{ProgramSteps, StepFigure, StepFigures};
use crate::trace::series::StepChange;

/// A step is named if its change is at least this share of the largest, and a figure if it explains this share.
const MIN_SHARE: f64 = 0.5;
const MAX_CAUSES: usize = 3;
/// A step does other work if one of these figures has changed by this share. Tokens also vary by chance.
const MIN_CHANGES_OF_WORK: [(StepFigure, f64); 3] =
    [(StepFigure::Calls, 0.1), (StepFigure::OutputTokens, 0.25), (StepFigure::InputTokens, 0.25)];

/// The steps of two runs.
#[derive(Clone, Debug, Default)]
pub struct StepComparison {
    pub steps: [ProgramSteps; 2],
    /// What the figures of the new run are multiplied by, so that both stand for the same amount of work.
    pub(crate) scale: f64,
}

/// A step that has changed, and the figure that shows it best. A value is zero if the step did not run.
#[derive(Clone, Debug, PartialEq)]
pub struct StepCause {
    pub name: String,
    pub figure: StepFigure,
    pub values: [f64; 2],
}

impl StepComparison {
    /// Returns the steps that account for most of a rise in a figure, or of a fall, largest first.
    pub(crate) fn causes(&self, figure: StepFigure, is_rise: bool) -> Vec<StepCause> {
        let figure = if figure == StepFigure::Cost { ProgramSteps::expense(self.steps.each_ref()) } else { figure };
        let sign = if is_rise { 1.0 } else { -1.0 };
        let mut pairs = self.pairs();
        // A step's time includes its waits, as for a rate limit that another step has used up.
        if figure == StepFigure::Time && pairs.iter().any(|pair| change_of_work(pair, sign).is_some()) {
            pairs.retain(|pair| change_of_work(pair, sign).is_some());
            if !pairs.iter().any(|[before, now]| sign * (now.time_s - before.time_s) > 0.0) {
                let causes = pairs.iter().filter_map(|pair| cause(pair, change_of_work(pair, sign)?));
                return causes.take(MAX_CAUSES).collect();
            }
        }

        let mut changes = Vec::new();
        for pair in pairs {
            if let Some([before, now]) = values(&pair, figure).filter(|[before, now]| sign * (now - before) > 0.0) {
                changes.push((sign * (now - before), pair));
            }
        }
        changes.sort_by(|(one, _), (other, _)| other.total_cmp(one));

        let largest = changes.first().map_or(0.0, |(change, _)| *change);
        let notable = changes.iter().take(MAX_CAUSES).filter(|(change, _)| *change >= MIN_SHARE * largest);
        notable.filter_map(|(_, pair)| cause(pair, figure)).collect()
    }

    /// Pairs the steps by name. A name may hold a line, which moves with any edit above it, so equally many steps with
    /// other names are paired in order. A step without a partner is left out if it may only have been renamed.
    fn pairs(&self) -> Vec<[StepFigures; 2]> {
        let [before, now] = &self.steps;
        if before.0.is_empty() || now.0.is_empty() {
            return Vec::new();
        }
        let pair = |old: Option<&StepFigures>, new: Option<&StepFigures>, name: &str| {
            let mut pair = [(); 2].map(|()| StepFigures::idle(name.to_owned()));
            for (side, (step, weight)) in pair.iter_mut().zip([(old, 1.0), (new, self.scale)]) {
                if let Some(step) = step {
                    side.add(step, weight);
                }
            }
            pair
        };

        let is_marked_new = |step: &StepFigures| step.change == Some(StepChange::New);
        let gone: Vec<&StepFigures> = before.0.iter().filter(|old| now.named(&old.name).is_none()).collect();
        let has_unknown = now.0.iter().any(|new| before.named(&new.name).is_none() && !is_marked_new(new));
        let may_be_renamed = has_unknown && !gone.is_empty();
        if may_be_renamed && before.0.len() == now.0.len() {
            return before.0.iter().zip(&now.0).map(|(old, new)| pair(Some(old), Some(new), &new.name)).collect();
        }

        let mut pairs = Vec::new();
        for new in &now.0 {
            let old = before.named(&new.name);
            if old.is_some() || !may_be_renamed || is_marked_new(new) {
                pairs.push(pair(old, Some(new), &new.name));
            }
        }
        if !may_be_renamed {
            pairs.extend(gone.into_iter().map(|old| pair(Some(old), None, &old.name)));
        }
        pairs
    }
}

fn values([before, now]: &[StepFigures; 2], figure: StepFigure) -> Option<[f64; 2]> {
    Some([before.get(figure)?, now.get(figure)?])
}

/// Returns the figure that shows that a step does more work, or less if `sign` is negative.
fn change_of_work(pair: &[StepFigures; 2], sign: f64) -> Option<StepFigure> {
    let changed = MIN_CHANGES_OF_WORK.into_iter().find(|&(figure, share)| {
        values(pair, figure).is_some_and(|[before, now]| sign * (now - before) > share * before)
    });
    changed.map(|(figure, _)| figure)
}

/// Explains a change in the expense by the calls, or else by the kind of tokens that has changed more.
fn cause(pair: &[StepFigures; 2], changed: StepFigure) -> Option<StepCause> {
    let relative = |figure| values(pair, figure).map_or(0.0, |[before, now]| now / before - 1.0);
    let explained = |figure| relative(figure) / relative(changed);

    let tokens = [StepFigure::OutputTokens, StepFigure::InputTokens];
    let tokens = tokens.into_iter().max_by(|&one, &other| explained(one).total_cmp(&explained(other)))?;
    let figure = if pair.iter().any(|step| step.calls == 0.0) {
        StepFigure::Calls
    } else if matches!(changed, StepFigure::Cost | StepFigure::Tokens) {
        [StepFigure::Calls, tokens].into_iter().find(|&figure| explained(figure) >= MIN_SHARE).unwrap_or(changed)
    } else {
        changed
    };
    Some(StepCause { name: pair[1].name.clone(), figure, values: values(pair, figure)? })
}
