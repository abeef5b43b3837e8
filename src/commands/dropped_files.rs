//! Finds and reads the recordings among files that are held in memory, such as those dropped on the playground.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::commands::input_kind::InputKind;
use crate::problem::{Note, Problems};
use crate::scenario::ScenarioFile;
use crate::scenario::library::no_files;
use crate::table::{SourceFile, team_runs};
use crate::trace::Trace;
use crate::trace::read::{self, ImportOptions, Memory, TraceInput};

/// Files, split into recorded runs and the rest.
#[derive(Default)]
#[non_exhaustive]
pub struct SortedFiles {
    /// The runs of all recordings.
    pub traces: Vec<Trace>,
    /// The notes of the import, one line each.
    pub notes: Vec<String>,
    /// The same notes as values.
    pub note_values: Vec<Note>,
    /// The files that are not part of a recording, in their order.
    pub other_files: Vec<SourceFile>,
}

impl SortedFiles {
    /// Reads the recordings among some files as the command line does. Folders are parts of the paths, with `/`.
    ///
    /// # Errors
    ///
    /// If a recording is invalid.
    pub fn read(mut files: Vec<SourceFile>) -> Result<SortedFiles, Problems> {
        let source = Memory::new(&files);
        let recordings = files.iter().filter(|file| is_recording(&source, file));
        let paths: Vec<PathBuf> = recordings.map(|file| PathBuf::from(&file.path)).collect();
        let Some(name_in_errors) = paths.first().map(|path| path.to_string_lossy()) else {
            return Ok(SortedFiles { other_files: files, ..SortedFiles::default() });
        };

        let inputs = read::discover(&source, &paths, &ImportOptions::default())
            .map_err(|error| error.into_problems(&name_in_errors))?;
        // An import can also use files beside a recording, such as the logs of its subagents.
        let imported = inputs.files.iter().flat_map(TraceInput::paths).map(PathBuf::from);
        let used: BTreeSet<PathBuf> = imported.chain(paths.iter().cloned()).collect();
        let runs = read::runs_of(&source, inputs).map_err(|error| error.into_problems(&name_in_errors))?;

        files.retain(|file| !used.contains(Path::new(&file.path)));
        let notes = runs.notes.iter().map(Note::line).collect();
        Ok(SortedFiles { traces: runs.traces, notes, note_values: runs.notes, other_files: files })
    }

    /// Returns true for a scenario file, as opposed to a plan or a recording. It may still be invalid.
    pub fn is_scenario(file: &SourceFile) -> bool {
        let source = Memory::new(std::slice::from_ref(file));
        InputKind::in_source(&source, Path::new(&file.path)) == InputKind::Scenario
    }

    /// Returns true for a table that `brooks sweep` refuses, because its rows are the timings of whole runs.
    pub fn is_timings(file: &SourceFile) -> bool {
        let source = Memory::new(std::slice::from_ref(file));
        match InputKind::in_source(&source, Path::new(&file.path)) {
            InputKind::Timings => true,
            InputKind::PlanOrRecording => team_runs::evidence(file).is_some(),
            _ => false,
        }
    }
}

fn is_recording(source: &dyn read::Source, file: &SourceFile) -> bool {
    let kind = InputKind::in_source(source, Path::new(&file.path));
    let is_ambiguous = matches!(kind, InputKind::PlanOrRecording | InputKind::Unknown);
    let is_in_folder = file.path.contains('/');
    if is_ambiguous && !is_in_folder {
        // Try the file as a scenario or a plan first. `open` returns `None` if it turns out to be a recording.
        let opened = kind.open(&file.path, || ScenarioFile::parse(&file.path, &file.bytes, &no_files()));
        return matches!(opened, Ok(None));
    }
    matches!(kind, InputKind::Recording | InputKind::PlanOrRecording)
}
