//! Native module of the Python package `brooks`: scenarios, runs, sweeps and fits with the Rust library.
//!
//! The public API is in `brooks/__init__.py`; this module has no defaults. Long calls release the GIL, and Ctrl-C ends
//! a sweep between two blocks.

mod command;
mod errors;
mod fit;
mod forecast;
mod notes;
mod protocol;
mod random;
mod replay;
mod scenario;
mod shelf;
mod story;
mod sweep;
mod table;
mod work;

use pyo3::prelude::*;

/// Native module of the package `brooks`.
#[pymodule]
mod _brooks {
    #[pymodule_export]
    use crate::command::run_command;
    #[pymodule_export]
    use crate::fit::fit;
    #[pymodule_export]
    use crate::forecast::forecast;
    #[pymodule_export]
    use crate::replay::replay;
    #[pymodule_export]
    use crate::scenario::{Scenario, compare};
    #[pymodule_export]
    use crate::story::{agent_states, explore, narrate_run};
    #[pymodule_export]
    use crate::sweep::Sweep;
    #[pymodule_export]
    use crate::table::{Table, merge};

    use super::{Bound, PyModule, PyModuleMethods, PyResult};

    #[pymodule_init]
    fn init(module: &Bound<'_, PyModule>) -> PyResult<()> {
        module.add("__version__", brooks::internal::report::VERSION)?;
        let names: Vec<&str> =
            brooks::internal::scenario::library::SCENARIOS.iter().map(|built_in| built_in.name).collect();
        module.add("SCENARIOS", names)
    }
}
