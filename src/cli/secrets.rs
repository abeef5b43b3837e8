//! The secrets in the environment of brooks, which no stored file may hold.

use std::collections::BTreeSet;
use std::path::Path;

use crate::secrets::{LabelMask, Secrets};
use crate::trace::workflow::RequestRecord;

pub(super) fn in_environment() -> Secrets {
    let mut secrets = Secrets::default();
    for (name, value) in std::env::vars_os() {
        secrets.add_variable(&name.to_string_lossy(), &value.to_string_lossy());
    }
    secrets
}

/// Returns the secrets that a recorded program can know. It may read `.env` without changing its environment.
pub(super) fn of_program() -> Secrets {
    let mut secrets = in_environment();
    let file = Path::new(".env");
    if file.is_file()
        && let Ok(bytes) = std::fs::read(file)
    {
        secrets.add_dotenv(&String::from_utf8_lossy(&bytes));
    }
    secrets
}

/// Masks a command line that a report quotes.
pub(super) fn mask_command(command: &str) -> String {
    LabelMask::new(&in_environment(), &BTreeSet::new()).apply(command)
}

/// Masks the names of roles, tools and models. Tracers often name a tool's span after its address or its command.
pub(super) fn mask_requests(requests: &mut [RequestRecord]) {
    let steps = requests.iter_mut().flat_map(RequestRecord::steps_mut);
    let names: Vec<&mut String> = steps.flat_map(|step| step.model.iter_mut().chain([&mut step.name])).collect();

    let secrets = in_environment();
    let distinct: BTreeSet<&str> = names.iter().map(|name| name.as_str()).collect();
    let mask = LabelMask::new(&secrets, &distinct);
    for name in names {
        *name = mask.apply(name);
    }
}
