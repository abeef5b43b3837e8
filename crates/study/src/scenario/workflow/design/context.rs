//! What the calls of a branch read besides their own prompts, and which of their prompts the cache may hold.

use crate::workload::CacheUse;

/// The latest prompt of a role.
#[derive(Clone, Copy)]
struct CachedPrompt<'a> {
    role: &'a str,
    /// The index of the call among the steps of the request.
    call: u32,
    /// The tokens of the role's own prompt.
    input: u32,
    /// The tokens of the prompt's history with which the context still begins.
    history: u32,
}

/// The context at the end of a branch.
#[derive(Clone, Default)]
pub(super) struct BranchContext<'a> {
    /// The tokens from before the fan-out that this branch is part of, unless a call has replaced them.
    inherited: u32,
    /// The tokens that this branch has added for later calls to read.
    added: u32,
    /// Empty if the workflow has no cache.
    prompts: Vec<CachedPrompt<'a>>,
}

impl<'a> BranchContext<'a> {
    pub(super) fn tokens(&self) -> u32 {
        self.inherited.saturating_add(self.added)
    }

    pub(super) fn add(&mut self, tokens: u32) {
        self.added = self.added.saturating_add(tokens);
    }

    /// Sets the tokens that the branch has added.
    pub(super) fn set_added(&mut self, tokens: u32) {
        self.added = tokens;
    }

    /// Drops the history. The cache still holds the roles' own prompts.
    pub(super) fn clear(&mut self) {
        self.inherited = 0;
        self.added = 0;
        for prompt in &mut self.prompts {
            prompt.history = 0;
        }
    }

    /// Returns the context with which a branch of a fan-out starts.
    pub(super) fn fork(&self) -> BranchContext<'a> {
        BranchContext { inherited: self.tokens(), added: 0, prompts: self.prompts.clone() }
    }

    /// Continues with the contexts that the branches of a fan-out have left, one after another. `first_call` is the
    /// index of the first step in the fan-out.
    pub(super) fn join(&mut self, branches: &[BranchContext<'a>], first_call: u32) {
        let Some((first, others)) = branches.split_first() else { return };

        // The parent's context counts once, however many branches pass it on, and is dropped if none does.
        if branches.iter().all(|branch| branch.inherited == 0) {
            self.clear();
        }
        for branch in branches {
            self.add(branch.added);
        }

        // The joined context begins like that of the first branch, and like the others only as far as all inherit it.
        self.prompts.clone_from(&first.prompts);
        for branch in others {
            self.adopt_prompts(branch, first_call, first.inherited.min(branch.inherited));
        }
    }

    /// Takes over the prompts of the calls from `first_call` on, with at most `common_history` tokens of their history.
    pub(super) fn adopt_prompts(&mut self, other: &BranchContext<'a>, first_call: u32, common_history: u32) {
        for prompt in other.prompts.iter().filter(|prompt| prompt.call >= first_call) {
            self.replace_prompt(CachedPrompt { history: prompt.history.min(common_history), ..*prompt });
        }
    }

    /// Notes the prompt of a call, and returns what the call may find in the cache.
    pub(super) fn cache_prompt(&mut self, role: &'a str, call: u32, input: u32, history: u32) -> CacheUse {
        let earlier = self.replace_prompt(CachedPrompt { role, call, input, history });
        let common_tokens = earlier.map_or(0, |earlier| earlier.input.min(input).saturating_add(earlier.history));
        CacheUse { entry: call, source: earlier.map(|earlier| earlier.call), common_tokens }
    }

    /// Stores the latest prompt of a role, and returns the one before it.
    fn replace_prompt(&mut self, prompt: CachedPrompt<'a>) -> Option<CachedPrompt<'a>> {
        if let Some(earlier) = self.prompts.iter_mut().find(|earlier| earlier.role == prompt.role) {
            return Some(std::mem::replace(earlier, prompt));
        }
        self.prompts.push(prompt);
        None
    }
}
