//! Finds the parts of a scenario's sweep that its baseline lacks, because `-n`, `-a` or `--set` has replaced them.

use crate::experiment::advice::Subject;
use crate::experiment::baseline::Grid;
use crate::experiment::baseline::judging::CheckedInput;
use crate::experiment::result::curve_of;
use crate::experiment::sweep::label;
use crate::problem::{first_few, one_line, plural};
use crate::report::listed;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// The maximum number of sizes, and of other values, that a sentence names.
const MAX_NAMED: usize = 8;

/// The values of the scenario as it is written at which no point is simulated.
#[derive(Default)]
pub(super) struct Unrecorded {
    sizes: Vec<u32>,
    /// The values of other axes, named like curves: `lead_dynamic`, or `error_rate 0.2`.
    values: Vec<String>,
    is_workflow: bool,
}

impl Unrecorded {
    /// `grid` has the points of the scenario with the options applied.
    pub(super) fn find(scenario: &CheckedInput, grid: &Grid) -> Unrecorded {
        let Some(written) = &scenario.written else { return Unrecorded::default() };

        let sizes = values_at(written, TEAM_SIZE).into_iter().filter_map(|size| u32::try_from(size.whole()?).ok());
        let mut sizes: Vec<u32> = sizes.filter(|size| grid.points.iter().all(|point| point.agents != *size)).collect();
        sizes.sort_unstable();
        sizes.dedup();

        let mut values = Vec::new();
        for axis in written.axes().iter().filter(|axis| axis.path != TEAM_SIZE) {
            let simulated: Vec<String> = values_at(&scenario.file, &axis.path).into_iter().map(label).collect();
            // A setting inside the axis changes a value, but does not leave it out.
            let is_simulated = |value: &&Node| {
                simulated.contains(&label(value)) || simulated.contains(&label(&scenario.file.typed_into(axis, value)))
            };
            for value in axis.values.iter().filter(|value| !is_simulated(value)).map(label) {
                values.push(one_line(&curve_of(std::slice::from_ref(&axis.label), &[value])).into_owned());
            }
        }
        Unrecorded { sizes, values, is_workflow: Subject::of(written).is_workflow() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.sizes.is_empty() && self.values.is_empty()
    }

    /// Names each size and value.
    pub(super) fn names(&self) -> Vec<String> {
        let sizes = self.sizes.iter().map(|size| plural(*size, "agent"));
        sizes.chain(self.values.iter().cloned()).collect()
    }

    /// Lists the first few sizes and values: `2, 8 and 16 agents, and lead_dynamic`.
    pub(super) fn describe(&self) -> String {
        let mut parts = Vec::new();
        let sizes = short_list(self.sizes.iter().map(u32::to_string).collect());
        match self.sizes[..] {
            [] => {}
            _ if self.is_workflow => parts.push(format!("a concurrency of {sizes}")),
            [size] => parts.push(plural(size, "agent")),
            _ => parts.push(format!("{sizes} agents")),
        }
        if !self.values.is_empty() {
            parts.push(short_list(self.values.clone()));
        }
        parts.join(", and ")
    }
}

fn short_list(names: Vec<String>) -> String {
    if names.len() <= MAX_NAMED { listed(&names) } else { first_few(names, MAX_NAMED).join(", ") }
}

/// Returns the values of the axis at `path`, or else the one value that the scenario states there.
fn values_at<'a>(file: &'a ScenarioFile, path: &str) -> Vec<&'a Node> {
    match file.axes().iter().find(|axis| axis.path == path) {
        Some(axis) => axis.values.iter().collect(),
        None => file.root().get(path).into_iter().collect(),
    }
}
