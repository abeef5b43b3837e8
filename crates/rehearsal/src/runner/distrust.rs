//! Why a run cannot be trusted, and so gets no row.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::providers::is_telemetry;
use super::proxy::Refusals;
use super::steering::Steering;
use crate::clock::{Place, Stall};
use crate::recorder::RecordedProgram;
use crate::replies::ReplyFile;
use crate::stand_in::Stop;

/// A run is suspect if the recording made more than this many times its calls.
const MAX_RECORDED_PER_CALL: usize = 10;
/// The folders of installed libraries, whose frames say nothing about where the program waits.
const LIBRARY_FOLDERS: [&str; 2] = ["site-packages", "dist-packages"];

pub enum Distrust {
    Stopped(Stop),
    Steered(Steering),
    /// The program would never have ended.
    Stalled {
        /// `None` for a deadlock. Otherwise only timers have fired for this long.
        quiet_seconds: Option<f64>,
        /// The number of threads that wait at each line of the program's own code.
        places: BTreeMap<Place, usize>,
    },
    PreparationFailed {
        code: i32,
        last_lines: Vec<String>,
    },
    ProgramFailed {
        code: i32,
        last_lines: Vec<String>,
        rate_limited: usize,
    },
    /// No process has loaded a hook. The exit code is that of a failure.
    NoHook {
        code: Option<i32>,
        last_lines: Vec<String>,
    },
    /// The program tried to reach a model at these hosts, in a way that the stand-in cannot answer.
    RefusedModel(BTreeSet<String>),
    /// Tools could not reach these hosts, so their time and their results are missing.
    RefusedTools(BTreeMap<String, usize>),
    /// The program could not write to these paths outside its copy, and has then ended in this way.
    RefusedWrites {
        paths: BTreeSet<PathBuf>,
        ending: Box<Distrust>,
    },
    /// These servers answered during the recording, and cannot be reached now.
    LostServers(BTreeSet<String>),
    /// The program calls a model through these clients, which have no hook.
    UnseenClients(BTreeSet<String>),
    /// The hooks could not write all calls, so the run would look faster and cheaper than it was.
    LostCalls,
    /// These calls were answered by something other than the stand-in.
    NotRedirected(usize),
    NoCalls,
    FewCalls {
        made: usize,
        recorded: usize,
    },
}

impl Distrust {
    pub(super) fn stalled(stall: &Stall) -> Distrust {
        let mut places = BTreeMap::new();
        for own in stall.stacks.iter().filter_map(|stack| stack.iter().find(|place| is_own_code(&place.file))) {
            let place = Place { file: own.file.file_name().unwrap_or_default().into(), line: own.line };
            *places.entry(place).or_default() += 1;
        }
        Distrust::Stalled { quiet_seconds: stall.quiet_seconds, places }
    }

    /// Looks for signs that calls have bypassed the stand-in, however the run has ended.
    pub(super) fn of_escape(calls: &RecordedProgram, code: Option<i32>, last_lines: &[String]) -> Option<Distrust> {
        if !calls.hooks.is_loaded && calls.hooks.loss.is_none() {
            return Some(Distrust::NoHook { code: code.filter(|&code| code != 0), last_lines: last_lines.to_vec() });
        }
        let answers = calls.unrehearsed_answers();
        (answers > 0).then_some(Distrust::NotRedirected(answers))
    }

    /// Takes the refused connections that may have changed the run out of `refusals`.
    pub(super) fn of_refusals(refusals: &mut Refusals, file: &ReplyFile) -> Option<Distrust> {
        let tools = refusals.others.extract_if(.., |host, _| !is_telemetry(host) && !file.was_unreachable(host));
        let tools: BTreeMap<String, usize> = tools.collect();
        if !tools.is_empty() {
            return Some(Distrust::RefusedTools(tools));
        }
        let lost = refusals.unreachable.iter().filter(|server| file.has_lost(server) && !is_telemetry(server));
        let lost: BTreeSet<String> = lost.cloned().collect();
        (!lost.is_empty()).then_some(Distrust::LostServers(lost))
    }

    /// Returns true if another run could cost money.
    pub fn may_have_reached_provider(&self) -> bool {
        matches!(self, Distrust::NoHook { .. } | Distrust::NotRedirected(_))
    }

    /// Judges a run that has ended successfully, in which the stand-in has answered `made` calls.
    pub(super) fn of_calls(calls: &RecordedProgram, made: usize, file: &ReplyFile, size: u32) -> Option<Distrust> {
        if calls.hooks.loss.is_some() {
            return Some(Distrust::LostCalls);
        }
        if calls.is_empty() || made == 0 {
            return Some(Distrust::NoCalls);
        }
        let recorded = file.fewest_calls_up_to(size)?;
        (made * MAX_RECORDED_PER_CALL < recorded).then_some(Distrust::FewCalls { made, recorded })
    }
}

/// Returns false for Python's own modules, for installed libraries, and for the hooks.
fn is_own_code(file: &Path) -> bool {
    let text = file.to_string_lossy();
    let is_library = LIBRARY_FOLDERS.iter().any(|folder| text.contains(folder)) || text.contains("/lib/python3");
    !is_library && !text.contains("/_brooks_record/") && !text.starts_with("<frozen")
}
