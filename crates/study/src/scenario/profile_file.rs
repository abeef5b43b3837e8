//! Parses the file of a profile and checks its keys.

use std::sync::{LazyLock, OnceLock};

use crate::problem::Problems;
use crate::scenario::checks::check::check;
use crate::scenario::keys::profile::PROFILE;
use crate::scenario::library::PROFILES;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::read::read;
use crate::scenario::syntax::typed_numbers::converted;

/// Returns the keys of a profile, or all of its problems.
pub(in crate::scenario) fn parse(file: &str, bytes: &[u8]) -> Result<Node, Problems> {
    let root = converted(read(file, bytes)?, &PROFILE);
    let problems = check(file, &root, &PROFILE);
    if problems.is_empty() { Ok(root) } else { Err(problems) }
}

/// Returns the keys of a built-in profile. It is parsed only once, since each point of a sweep reads it.
pub(in crate::scenario) fn built_in(name: &str) -> Option<&'static Node> {
    static PARSED: LazyLock<Vec<OnceLock<Option<Node>>>> = LazyLock::new(|| vec![OnceLock::new(); PROFILES.len()]);

    let (profile, parsed) = PROFILES.iter().zip(PARSED.iter()).find(|(profile, _)| profile.name == name)?;
    parsed.get_or_init(|| parse(profile.path, profile.text.as_bytes()).ok()).as_ref()
}
