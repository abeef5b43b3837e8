//! Splits the points of a curve among workers. Each worker runs its part, and one of them draws the whole curve.

use brooks::internal::experiment::sweep::Control;
use brooks::internal::experiment::{PointResult, Sweep, SweepResult};
use brooks::internal::problem::Problems;

/// Number and result of each point.
type Rows = Vec<(usize, PointResult)>;

/// Runs a part of the points, and returns the results as bytes for [`complete`]. Returns `None` on an error.
pub(crate) fn run_part(sweep: &Sweep<'_>, (part, parts): (usize, usize)) -> Option<Vec<u8>> {
    let rows = run(sweep, &mut (part..sweep.points()).step_by(parts.max(1))).ok()?;
    postcard::to_vec(&rows).ok()
}

/// Runs the points that other workers have not run, and returns the whole result. `parts` holds the concatenated
/// results of those workers.
pub(crate) fn complete(sweep: &Sweep<'_>, mut parts: &[u8]) -> Result<SweepResult, Problems> {
    if parts.is_empty() {
        return sweep.run(&|_| ());
    }

    let mut all: Vec<Option<PointResult>> = vec![None; sweep.points()];
    while let Ok((rows, rest)) = postcard::take_from_bytes::<Rows>(parts) {
        for (number, row) in rows {
            all[number] = Some(row);
        }
        parts = rest;
    }

    let missing: Vec<usize> = (0..all.len()).filter(|&number| all[number].is_none()).collect();
    for (number, row) in run(sweep, &mut missing.into_iter())? {
        all[number] = Some(row);
    }
    Ok(SweepResult { rows: all.into_iter().flatten().collect(), ..sweep.head() })
}

fn run(sweep: &Sweep<'_>, numbers: &mut dyn Iterator<Item = usize>) -> Result<Rows, Problems> {
    let mut rows = Rows::new();
    sweep.stream(numbers, &Control::default(), &mut |finished| {
        rows.extend(finished.into_iter().map(|point| (point.number, point.row)));
    })?;
    Ok(rows)
}
