//! The sizes at which `record` and `rehearse` run a command.

use std::ffi::OsString;
use std::str::FromStr;

use crate::calls::MAX_SIZE;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::launch::command::{PLACEHOLDER, has_placeholder};
use crate::scenario::argument_values;

/// The value of `-n`, in the typed order and with its repeats.
#[derive(Clone, Debug)]
pub(in crate::cli) struct Sizes(pub(in crate::cli) Vec<u32>);

impl FromStr for Sizes {
    type Err = String;

    fn from_str(text: &str) -> Result<Sizes, String> {
        let values = argument_values(text)?;
        let parse = |value: &String| value.parse().ok().filter(|size| (1..=MAX_SIZE).contains(size));
        let sizes: Option<Vec<u32>> = values.iter().map(parse).collect();
        match sizes {
            Some(sizes) if !sizes.is_empty() => Ok(Sizes(sizes)),
            _ => Err("expected whole numbers from 1 to 1,000,000, such as 4, 2,4,8 or 1..4".to_owned()),
        }
    }
}

impl Sizes {
    /// Refuses different sizes if the command would be the same for all of them.
    pub(in crate::cli) fn check_placeholder(&self, words: &[OsString]) -> CommandResult {
        if has_placeholder(words) || self.0.iter().all(|&size| size == self.0[0]) {
            return Ok(());
        }
        Err(Failure::Usage(format!(
            "several sizes need {PLACEHOLDER} in the command, where the size goes, as in `-- python team.py \
             {PLACEHOLDER}` or `-- env WORKERS={PLACEHOLDER} python job.py`"
        )))
    }
}
