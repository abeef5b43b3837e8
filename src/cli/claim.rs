//! Decides whether an output may replace an existing file.
//!
//! A command may replace only what brooks wrote and can make again. Reports need no claim: a page or a picture that the
//! user names may replace any file except an input. `stored::own_files` lists the results in the folder of a sweep.

use std::io::Read as _;
use std::path::Path;

use crate::cli::atomic_file;
use crate::cli::input::regular_file;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::experiment::baseline::file as baseline;
use crate::problem::one_line;
use crate::report::render::html::PAGE_START;

pub(super) mod saved_scenario;
mod seal;
pub(super) mod traces;

/// A kind of output, which decides what it may replace.
#[derive(Clone, Copy)]
pub(super) enum Output<'a> {
    /// Replaces any baseline, also a damaged one.
    Baseline,
    /// Replaces a learned profile.
    Profile,
    /// A page whose name brooks has chosen. It replaces a page of brooks.
    Page,
    /// The scenario of `brooks new`, which replaces nothing.
    NewScenario,
    /// A file of `--save`. It replaces a saved file that still has one of these checksums.
    Saved(&'a [String]),
    /// Replaces a file whose traces are all among these.
    Import(&'a traces::NewTraces),
    /// A file of `--trace-out`. It replaces these traces, a simulated run, or an export for a viewer.
    Trace(&'a traces::NewTraces),
}

/// Fails unless the output may be written to this path.
pub(super) fn claim(path: &Path, output: Output<'_>) -> CommandResult {
    atomic_file::refuse_input(path)?;
    if may_replace(path, output)? {
        return Ok(());
    }

    let refusal = match output {
        Output::Baseline => {
            "exists and is not a baseline, so it is kept; move or delete it, or record the baseline to another file \
             with -o"
        }
        Output::Profile => "exists and is not a learned profile; choose another file with -o",
        Output::Page => "exists, and brooks did not write it; name the page with -o",
        Output::NewScenario => "already exists; nothing was written",
        Output::Saved(_) => "exists and may hold your edits, so it is kept; delete it, or save under another name",
        Output::Import(_) => {
            "was not imported from these logs in this way, or has been edited, so it is kept and nothing was written; \
             delete it, or choose another -o"
        }
        Output::Trace(_) => "exists and may hold a recording, so it is kept; delete it, or choose another --trace-out",
    };
    Err(Failure::Usage(format!("{} {refusal}", one_line(&path.display().to_string()))))
}

/// Returns true if the output would destroy no work at this path.
pub(super) fn may_replace(path: &Path, output: Output<'_>) -> Result<bool, Failure> {
    if matches!(output, Output::NewScenario) {
        return Ok(!path.exists());
    }
    // A pipe or a device is written directly, and a folder makes the write fail.
    if !path.is_file() {
        return Ok(true);
    }

    let fail = |error| Failure::Io { path: path.to_owned(), error };
    match output {
        Output::Import(new) => return traces::are_written_again(path, new).map_err(fail),
        Output::Trace(new) => return traces::are_derived(path, new).map_err(fail),
        _ => {}
    }

    // No file of the other kinds is larger than a baseline.
    let mut bytes = Vec::new();
    let file = regular_file::peek(path).map_err(fail)?;
    file.take(baseline::MAX_BYTES as u64).read_to_end(&mut bytes).map_err(fail)?;
    let is_own = match output {
        Output::Baseline => baseline::resembles_baseline(&bytes),
        // Every profile states its origin.
        Output::Profile => bytes.split(|byte| *byte == b'\n').any(|line| line.starts_with(b"origin:")),
        Output::Page => bytes.starts_with(PAGE_START.as_bytes()),
        Output::Saved(checksums) => checksums.contains(&seal::checksum(&bytes)),
        Output::NewScenario | Output::Import(_) | Output::Trace(_) => false,
    };
    Ok(is_own || bytes.trim_ascii().is_empty())
}
