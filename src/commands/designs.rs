//! The comparison of several designs, as the command line and Python share it.

use serde_json::Value;

use crate::commands::job::Job;
use crate::experiment::assumptions::{Assumption, StudiedTeams};
use crate::prediction::designs::{Contender, DesignComparison};
use crate::problem::{Note, Problems};
use crate::report::document::{Detail, Report, WithFooter, notes};
use crate::report::recordings::reproduction::REPRODUCTION;
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::selection::designs;
use crate::report::wording::assumptions::WithAssumptions;
use crate::scenario::{ScenarioFile, TEAM_SIZE};
use crate::spec::Spec;

/// One of the scenarios or recordings that are compared.
pub struct ComparedJob<'a> {
    /// The name of the input in tables.
    pub label: String,
    /// The opened input.
    pub job: &'a Job,
    /// True if the input is a recording, rather than a scenario that may name one.
    pub is_recording: bool,
    /// True if the user has changed any setting. A recording is then simulated rather than shown as recorded.
    pub is_changed: bool,
}

/// Returns the JSON document of `brooks compare A B`, with the printed answer under `text`.
///
/// # Errors
///
/// If a design is invalid, or is a pilot.
pub fn compare_designs(jobs: &[ComparedJob<'_>], replications: Option<u64>, command: &str) -> Result<Value, Problems> {
    let mut contenders = Vec::new();
    let mut all_notes = Vec::new();
    for ComparedJob { label, job, is_recording, is_changed } in jobs {
        job.refuse_pilot("compare")?;
        let is_as_recorded = *is_recording && !is_changed;
        let session = if is_as_recorded { job.session() } else { None };
        let contender = Contender { label: label.clone(), file: job.scenario(), is_as_recorded, session };

        // How well a simulation reproduces a session does not matter if the session is shown as recorded.
        all_notes.extend(job.note_values().into_iter().filter(|note| session.is_none() || note.code() != REPRODUCTION));
        all_notes.extend(design_notes(&contender, *is_recording, jobs[0].job.scenario().seed())?);
        contenders.push(contender);
    }

    let comparison = DesignComparison::new(&contenders, replications)?;
    let assumptions = design_assumptions(&contenders);
    let report =
        WithAssumptions { report: &designs::report(&comparison, &contenders), assumptions: assumptions.as_deref() };
    let report = WithFooter { report: &report, seed: Some(comparison.seed), command: command.to_owned() };

    let mut document = notes::add_to_json(report.json(), &all_notes);
    document["text"] = report.document(Detail::terminal(TERMINAL_WIDTH)).to_text(false, TERMINAL_WIDTH).into();
    Ok(document)
}

/// Returns the defaults that the figures of the simulated designs depend on.
pub(crate) fn design_assumptions(contenders: &[Contender<'_>]) -> Option<Vec<Assumption>> {
    let simulated = contenders.iter().filter(|contender| !contender.is_as_recorded);
    let teams: Vec<_> = simulated.map(|team| (team.label.clone(), StudiedTeams::of_team(team.file))).collect();
    StudiedTeams::assumptions_of_each(&teams)
}

/// Returns the notes on a design's keys, and on what the comparison ignores: its sweep, its measurements, and a
/// seed other than `seed`. Each note starts with the label of the design.
pub(crate) fn design_notes(design: &Contender<'_>, is_recording: bool, seed: u64) -> Result<Vec<Note>, Problems> {
    let file = design.file;
    let scenario = file.scenario()?;
    let mut notes = file.key_notes(&[Spec::of(&scenario)]);
    notes.extend(file.unused_measurements("this comparison"));
    if !is_recording {
        notes.extend(unswept_axes_note(file, scenario.team.len()));
        if file.seed() != seed {
            notes.push(Note::new("no-effect", format!("it uses seed {seed}, like the first design")).with_key("seed"));
        }
    }
    Ok(notes.iter().map(|note| with_label(&design.label, note)).collect())
}

fn unswept_axes_note(file: &ScenarioFile, agents: usize) -> Option<Note> {
    let mut axes = Vec::new();
    for axis in file.axes() {
        if axis.path == TEAM_SIZE {
            axes.push(format!("agents = {agents}"));
        } else if let Some(value) = file.value_at(&axis.path) {
            axes.push(format!("{} = {value}", axis.label));
        } else {
            axes.push(format!("{} at its default", axis.label));
        }
    }

    let text = format!("its sweep is not run; it is compared with {}", axes.join(", "));
    (!axes.is_empty()).then(|| Note::new("fixed-axes", text).with_key("sweep"))
}

fn with_label(label: &str, note: &Note) -> Note {
    let mut values = note.to_json();
    values["text"] = format!("{label}: {}", note.text()).into();
    Note::from_json(&values).unwrap_or_else(|| note.clone())
}
