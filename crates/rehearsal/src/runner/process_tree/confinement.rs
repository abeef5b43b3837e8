//! Lets Linux refuse the writes of a command outside some folders.

use std::io::{Error, Result as IoResult};
use std::path::PathBuf;
use std::process::{Child, Command};

use landlock::{
    ABI, AccessFs, CompatLevel, Compatible, Ruleset, RulesetAttr, RulesetCreatedAttr, RulesetError, RulesetStatus,
    path_beneath_rules,
};

/// The first version that also covers truncation.
const VERSION: ABI = ABI::V3;

/// Starts a command with `start`. Landlock restricts a thread and its children for good, so that takes a new thread.
pub(super) fn spawn(
    writable: &[PathBuf],
    command: &mut Command,
    start: impl FnOnce(&mut Command) -> IoResult<Child> + Send,
) -> IoResult<Child> {
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, || {
            if restrict_thread(writable).map_err(Error::other)? == RulesetStatus::FullyEnforced {
                command.env("BROOKS_KERNEL_GUARDS", "1");
            }
            start(command)
        })?;
        thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

fn restrict_thread(writable: &[PathBuf]) -> Result<RulesetStatus, RulesetError> {
    let writes = AccessFs::from_write(VERSION);
    // Before Linux 5.19, Landlock refuses every move to another folder, so only the hooks guard there.
    let moves = Ruleset::default().set_compatibility(CompatLevel::SoftRequirement).handle_access(AccessFs::Refer)?;
    let ruleset = moves.set_compatibility(CompatLevel::BestEffort).handle_access(writes)?.create()?;
    Ok(ruleset.add_rules(path_beneath_rules(writable, writes))?.restrict_self()?.ruleset)
}
