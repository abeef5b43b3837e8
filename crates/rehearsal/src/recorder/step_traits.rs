//! Names a step after its agent, its model or its tool. The words of a prompt are never stored, so they cannot serve.

use super::call::Call;
use super::event::Frame;

/// Leaves room for a number after the name.
const MAX_TRAIT_CHARACTERS: usize = 60;

/// What the calls of a step have in common.
pub(super) struct Traits {
    /// `None` unless the calls have one agent, apart from its number.
    agent: Option<String>,
    model: String,
    tool: Option<String>,
}

impl Traits {
    pub(super) fn new(call: &Call) -> Traits {
        Traits {
            agent: call.agent.as_deref().map(shortened),
            model: shortened(&call.model),
            tool: call.tool.as_deref().map(without_number),
        }
    }

    pub(super) fn add(&mut self, call: &Call) {
        let Some(agent) = &self.agent else { return };
        let other = call.agent.as_deref().map(shortened);
        if other.as_ref() != Some(agent) {
            let stem = without_number(agent);
            self.agent = other.map(|other| without_number(&other)).filter(|other| *other == stem && !stem.is_empty());
        }
    }
}

fn shortened(name: &str) -> String {
    name.trim().chars().take(MAX_TRAIT_CHARACTERS).collect()
}

/// Turns `critic_3` into `critic`.
fn without_number(name: &str) -> String {
    shortened(name.trim_end_matches(|letter: char| letter.is_ascii_digit() || " _-#".contains(letter)))
}

/// Returns names for a step, best first. `all` includes the step itself, and `code_names` fit only its call `path`.
pub(super) fn distinguishing_names<'a>(
    own: &Traits,
    all: impl Iterator<Item = &'a Traits> + Clone,
    code_names: Vec<String>,
    path: &[Frame],
) -> impl Iterator<Item = String> {
    let same_agent = all.clone().filter(|other| other.agent == own.agent);
    let mut names = Vec::new();
    if same_agent.clone().count() == 1 {
        names.extend(own.agent.clone());
    }
    names.extend(code_names);

    let mut details = Vec::new();
    if same_agent.clone().filter(|other| other.model == own.model).count() == 1 {
        details.push(own.model.clone());
    }
    if same_agent.filter(|other| other.tool == own.tool).count() == 1 {
        details.extend(own.tool.clone().filter(|tool| !tool.is_empty()));
    }
    names.extend(details.into_iter().map(|detail| match &own.agent {
        Some(agent) => format!("{agent} ({detail})"),
        None => detail,
    }));

    // Only the system prompts, or the later tools, differ.
    let has_several_models = all.clone().any(|other| other.model != own.model);
    let line =
        path.last().filter(|_| !has_several_models).map(|frame| shortened(&format!("{}:{}", frame.file, frame.line)));
    let stem = own.agent.clone().or(line).unwrap_or_else(|| own.model.clone());
    names.into_iter().chain((1..usize::MAX).map(move |number| format!("{stem} (prompt {number})")))
}
