//! Sorts the runs of a recording into the questions that they answer.

use crate::prediction::what_if::RunPicker;
use crate::trace::Trace;
use crate::trace::read::RunKind;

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
