//! What `record` and `rehearse` give to the crate that runs the program, and how they word its errors.

use std::io::{Error, ErrorKind};

use crate::cli::terminal::console::Failure;
use crate::launch::{Catalogue, LaunchError};
use crate::scenario::PriceFile;
use crate::trace::import::response_usage;

pub(in crate::cli) const CATALOGUE: Catalogue = Catalogue { read_usage: response_usage, has_own_price };

/// Returns true if the built-in table has prices for the model that answered, and they are not those of the requested
/// model. A dated version of the requested model usually has the same prices.
fn has_own_price(answered: &str, requested: &str) -> bool {
    let [answered, requested] = [answered, requested].map(|model| PriceFile::built_in().find(model));
    answered.is_some_and(|answered| requested.is_none_or(|requested| requested.prices != answered.prices))
}

impl From<LaunchError> for Failure {
    fn from(error: LaunchError) -> Failure {
        match error {
            LaunchError::Io { path, error } => Failure::Io { path, error },
            LaunchError::CannotStart { program, error } => {
                let reason = if program.is_file() {
                    "cannot run this file; a script needs its interpreter, as in `-- python job.py`".to_owned()
                } else if error.kind() == ErrorKind::NotFound {
                    "command not found".to_owned()
                } else {
                    error.to_string()
                };
                Failure::Io { path: program, error: Error::other(reason) }
            }
            LaunchError::CannotCopy { path, error } => {
                let text = format!("cannot make a copy for the rehearsal: {error}; --in-place rehearses without one");
                Failure::Io { path, error: Error::other(text) }
            }
            LaunchError::PathInPreparation => Failure::Usage(
                "--prepare has a full path into the project, and would change your real files; use a relative path"
                    .to_owned(),
            ),
        }
    }
}
