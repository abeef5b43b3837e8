//! The job of a race, and what each side makes of it.

use brooks::internal::commands::open_traces;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::trace::Trace;

use crate::changes::Changes;
use crate::failure::Failure;
use crate::logs::{Logs, attached_files};
use crate::question::RaceQuestion;
use crate::setup::Changed;

pub(super) enum Side {
    Simulated(Box<ScenarioFile>),
    Recorded(Box<Trace>),
}

pub(super) struct Sides {
    /// The scenario before the settings of each side. Beside a recording, it holds the recorded work.
    pub(super) common: ScenarioFile,
    /// What the page has changed for both sides.
    pub(super) changes: Changes,
    pub(super) all: Vec<Side>,
    pub(super) notes: Vec<String>,
}

impl Sides {
    pub(super) fn new(question: &RaceQuestion, mut attached: &[u8]) -> Result<Sides, Failure> {
        let mut notes = Vec::new();
        let mut recordings = Vec::new();
        for side in &question.sides {
            recordings.push(recording(&side.files, &mut attached, &mut notes)?);
        }

        let (file, mut settings) = if let Some(trace) = recordings.iter().flatten().next() {
            (recorded_job(trace, question.setup.seed.as_deref())?, Vec::new())
        } else {
            let Changed { file, changes, .. } = question.setup.scenario()?;
            (file, changes.settings)
        };
        let size = Vec::from_iter(question.agents.map(|agents| ("team.agents".to_owned(), agents.to_string())));
        let common = with_settings(&file, &size)?;
        settings.extend_from_slice(&size);

        let mut sides = Vec::new();
        for (side, trace) in question.sides.iter().zip(recordings) {
            sides.push(match trace {
                Some(trace) => Side::Recorded(Box::new(trace)),
                None if side.preset.is_some() => {
                    let own = with_settings(&question.setup_of(side).scenario()?.file, &size)?;
                    Side::Simulated(Box::new(with_settings(&own, &side.settings)?))
                }
                None => Side::Simulated(Box::new(with_settings(&common, &side.settings)?)),
            });
        }
        Ok(Sides { common, changes: Changes { settings, axes: Vec::new() }, all: sides, notes })
    }
}

/// Returns the scenario that `brooks run` makes of a recording. A workflow keeps the order and the times of its calls.
fn recorded_job(trace: &Trace, seed: Option<&str>) -> Result<ScenarioFile, Failure> {
    let (recording, _) = open_traces("recording", vec![trace.clone()], None)?;

    let settings = Vec::from_iter(seed.map(|seed| ("seed".to_owned(), seed.to_owned())));
    with_settings(&recording.file, &settings)
}

fn with_settings(file: &ScenarioFile, settings: &[(String, String)]) -> Result<ScenarioFile, Failure> {
    if settings.is_empty() { Ok(file.clone()) } else { Ok(file.with(settings)?) }
}

/// Takes the files of a side from `attached`, and returns their longest run, or `None` if the side has no files.
fn recording(
    files: &[(String, usize)],
    attached: &mut &[u8],
    notes: &mut Vec<String>,
) -> Result<Option<Trace>, Failure> {
    let Some((name, _)) = files.first() else { return Ok(None) };
    let logs = Logs::read(attached_files(files, attached)?)?;

    notes.extend(logs.notes.iter().map(brooks::Note::line));
    notes.extend(logs.other_files.iter().map(|file| format!("{} is not a recording, and was left out.", file.path)));
    if logs.traces.len() > 1 {
        notes
            .push(format!("The recording has {} runs; the race shows the one with the most steps.", logs.traces.len()));
    }

    match logs.traces.into_iter().max_by_key(|trace| trace.steps.len()) {
        Some(trace) => Ok(Some(trace)),
        None => Err(format!("{name} is not an agent log or a trace. To simulate a plan, open Forecast.").into()),
    }
}
