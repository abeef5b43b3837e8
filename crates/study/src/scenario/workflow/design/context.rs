//! What the calls of a branch read besides their own prompts, and which beginnings their prompts have in common.
//!
//! A history only grows until it is replaced, so two histories on one *line* share the whole of the shorter one. A
//! branch that starts beside another gets a line of its own, which leaves the parent's line at the tokens that it had
//! then. A call's prompt begins like earlier prompts of its role on its own line, and on the lines that it left.

use std::collections::BTreeMap;

use crate::workload::PromptPrefix;

/// The line of a prompt without any history.
const NO_HISTORY: u32 = 0;

/// The context at the end of a branch.
#[derive(Clone, Copy, Default)]
pub(super) struct BranchContext {
    /// The tokens from before the fan-out that this branch is part of, unless a call has replaced them.
    inherited: u32,
    /// The tokens that this branch has added for later calls to read.
    added: u32,
    line: u32,
}

impl BranchContext {
    pub(super) fn tokens(self) -> u32 {
        self.inherited.saturating_add(self.added)
    }

    pub(super) fn add(&mut self, tokens: u32) {
        self.added = self.added.saturating_add(tokens);
    }

    /// Sets the tokens that the branch has added.
    pub(super) fn set_added(&mut self, tokens: u32) {
        self.added = tokens;
    }

    /// Returns the context with which a branch of a fan-out starts.
    pub(super) fn inherited(self) -> BranchContext {
        BranchContext { inherited: self.tokens(), added: 0, ..self }
    }

    /// Continues with the contexts that the branches of a fan-out have left, one after another.
    pub(super) fn join(&mut self, branches: &[BranchContext]) {
        let Some(first) = branches.first() else { return };
        self.line = first.line;

        // The parent's context counts once, however many branches pass it on, and is dropped if none does.
        if branches.iter().all(|branch| branch.inherited == 0) {
            self.inherited = 0;
            self.added = 0;
        }
        for branch in branches {
            self.add(branch.added);
        }
    }
}

/// The lines of one request's histories, and the beginnings of its prompts.
#[derive(Default)]
pub(super) struct Histories<'a> {
    /// For each line from 1 on, the line that it left and the tokens that the two share.
    forks: Vec<(u32, u32)>,
    /// The entry in the cache for each line and role.
    entries: BTreeMap<(u32, &'a str), u32>,
    pub(super) prefixes: Vec<PromptPrefix>,
}

impl<'a> Histories<'a> {
    /// Returns an empty context.
    pub(super) fn fresh(&mut self) -> BranchContext {
        self.fork(BranchContext::default())
    }

    /// Returns a copy of a context that grows apart from it.
    pub(super) fn fork(&mut self, context: BranchContext) -> BranchContext {
        self.forks.push((context.line, context.tokens()));
        BranchContext { line: self.forks.len() as u32, ..context }
    }

    /// Notes the prompt of a call: the role's `input`, followed by `history`. Returns the range of its prefixes.
    pub(super) fn add_prompt(&mut self, role: &'a str, input: u32, history: BranchContext) -> (u32, u32) {
        let start = self.prefixes.len() as u32;
        let mut line = history.line;
        let mut shared_tokens = history.tokens();
        loop {
            let index = self.prefixes.len() as u32;
            let entry = *self.entries.entry((line, role)).or_insert(index);
            self.prefixes.push(PromptPrefix { entry, tokens: input.saturating_add(shared_tokens) });
            if line == NO_HISTORY {
                return (start, index + 1);
            }
            (line, shared_tokens) = self.forks[line as usize - 1];
        }
    }
}
