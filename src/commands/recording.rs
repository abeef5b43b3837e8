//! Uses a recording instead of a scenario, for callers that hold the recorded runs in memory.

use crate::commands::job::Job;
use crate::commands::opener::open_traces;
use crate::experiment::SweepResult;
use crate::prediction::what_if::RunPicker;
use crate::problem::{Note, Problems};
use crate::report::answer_page::AnswerPage;
use crate::scenario::ScenarioFile;
use crate::scenario::library::Files;
use crate::trace::Trace;
use crate::trace::read::RunKind;

/// Returns the scenario that `brooks sweep` makes of a recording in any format that `brooks import` reads, and notes on
/// it. `files` reads the files that later settings name.
///
/// # Errors
///
/// If the file is invalid, or contains no work.
pub fn open_recording(name: &str, bytes: Vec<u8>, files: Files) -> Result<(ScenarioFile, Vec<String>), Problems> {
    let job = Job::from_recording(name, bytes, files)?;
    Ok((job.scenario().clone(), job.notes().to_vec()))
}

/// What `brooks sweep` answers for a recording without further options.
pub struct RecordingAnswer {
    file: ScenarioFile,
    result: SweepResult,
    page: AnswerPage,
    advised_size: Option<u32>,
    notes: Vec<String>,
}

impl RecordingAnswer {
    /// Simulates the recorded work with other team sizes.
    ///
    /// # Errors
    ///
    /// If the runs contain no work.
    pub fn new(name: &str, traces: Vec<Trace>) -> Result<RecordingAnswer, Problems> {
        let (recording, price_notes) = open_traces(name, traces, None)?;
        let job = Job::new(recording.with_sizes()?, recording.session);

        let sweep = job.plan(None, u64::MAX);
        let result = sweep.run(&|_| ())?;
        let answer = job.answer(&sweep, result.clone())?;

        let page = answer.outline(false);
        let advised_size = answer.advised_size();
        Ok(RecordingAnswer {
            file: job.scenario().clone(),
            result,
            page,
            advised_size,
            notes: price_notes.iter().chain(&recording.notes).map(Note::line).collect(),
        })
    }

    /// Returns the scenario and the result of its sweep.
    pub fn sweep(&self) -> (&ScenarioFile, &SweepResult) {
        (&self.file, &self.result)
    }

    /// Returns the advice, its table and its assumptions.
    pub fn page(&self) -> &AnswerPage {
        &self.page
    }

    /// Returns the advised team size or concurrency, or `None` if the recording cannot tell.
    pub fn advised_size(&self) -> Option<u32> {
        self.advised_size
    }

    /// Returns the notes on prices, and on runs that were left out.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }
}

/// Sorts recorded runs into *questions*, which are groups of runs that get one answer each. Every session, and every
/// file of `brooks record`, is a question of its own, and all requests of a workflow together form one.
#[derive(Default)]
pub(crate) struct Questions {
    sessions: Vec<Session>,
    /// The requests of the workflow.
    pub(crate) workflow: RunPicker,
    /// The number of runs that have been added.
    pub(crate) runs: usize,
}

/// A run that is not a request of a workflow.
struct Session {
    question: Question,
    has_calls: bool,
}

/// Runs that get one answer.
pub(crate) struct Question {
    /// For a session, its position among all runs, counted from 1. For the workflow, the number of all runs.
    pub(crate) number: usize,
    pub(crate) name: String,
    pub(crate) runs: RunPicker,
}

impl Questions {
    pub(crate) fn add(&mut self, trace: Trace) {
        self.runs += 1;
        let kind = RunKind::of(&trace);
        if kind == RunKind::Request && !trace.header.is_from_recorder() {
            return self.workflow.add(trace);
        }

        let name = trace.header.trace.clone();
        let mut runs = RunPicker::default();
        runs.add(trace);
        let question = Question { number: self.runs, name, runs };
        self.sessions.push(Session { question, has_calls: kind != RunKind::WithoutCalls });
    }

    /// Returns the runs of the only session, or else those of the workflow.
    pub(crate) fn only_runs(&self) -> &[Trace] {
        match &self.sessions[..] {
            [session] if self.runs == 1 => session.question.runs.picked(),
            _ => self.workflow.picked(),
        }
    }

    /// Returns the questions, and the names of the runs without work. The workflow's question gets `name`.
    pub(crate) fn finish(self, name: &str) -> (Vec<Question>, Vec<String>) {
        let has_workflow = !self.workflow.picked().is_empty();
        let mut questions = Vec::new();
        let mut left_out = Vec::new();
        for Session { question, has_calls } in self.sessions {
            // A run without calls counts as a session only if the recording has no workflow.
            let has_work = !question.runs.picked().is_empty() && (has_calls || !has_workflow);
            if has_work {
                questions.push(question);
            } else {
                left_out.push(question.name);
            }
        }

        if has_workflow {
            questions.push(Question { number: self.runs, name: name.to_owned(), runs: self.workflow });
        }
        (questions, left_out)
    }
}
