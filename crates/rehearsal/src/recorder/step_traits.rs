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
    /// Innermost first.
    path: Vec<Frame>,
}

impl Traits {
    pub(super) fn new(call: &Call) -> Traits {
        Traits {
            agent: call.agent.as_deref().map(shortened),
            model: shortened(&call.model),
            tool: call.tool.as_deref().map(without_number),
            path: call.site.as_ref().map_or_default(|site| site.code.clone()),
        }
    }

    /// Returns a function, or else two as in `expand > apply`, through which none of the other `steps` passes.
    fn own_functions(&self, steps: &[&Traits]) -> Option<String> {
        let functions: Vec<&str> =
            self.path.iter().rev().filter(|frame| frame.is_named()).map(|frame| &*frame.function).collect();
        let mut choices: Vec<Vec<&str>> = functions.iter().map(|&function| vec![function]).collect();
        for (position, &outer) in functions.iter().enumerate() {
            choices.extend(functions[position + 1..].iter().map(|&inner| vec![outer, inner]));
        }
        let own =
            choices.into_iter().find(|choice| steps.iter().filter(|step| step.passes_through(choice)).count() == 1);
        own.map(|choice| choice.join(" > "))
    }

    fn passes_through(&self, functions: &[&str]) -> bool {
        functions.iter().all(|&function| self.path.iter().any(|frame| frame.function == function))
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

/// Returns names for a step, best first. `all` includes the step itself, and `code_names` fit only its call path.
pub(super) fn distinguishing_names(
    own: &Traits,
    all: &[&Traits],
    code_names: Vec<String>,
) -> impl Iterator<Item = String> {
    let peers: Vec<&Traits> = all.iter().copied().filter(|other| other.agent == own.agent).collect();
    let same_model: Vec<&Traits> = peers.iter().copied().filter(|other| other.model == own.model).collect();
    let mut names = Vec::new();
    if peers.len() == 1 {
        names.extend(own.agent.clone());
    }
    names.extend(code_names);

    let mut details = Vec::new();
    if same_model.len() == 1 {
        details.push(own.model.clone());
    }
    if peers.iter().filter(|other| other.tool == own.tool).count() == 1 {
        details.extend(own.tool.clone().filter(|tool| !tool.is_empty()));
    }
    let has_other_models = same_model.len() < peers.len();
    let function = own.own_functions(&same_model);
    details.extend(function.map(|name| if has_other_models { format!("{name} ({})", own.model) } else { name }));
    names.extend(details.into_iter().map(|detail| match &own.agent {
        Some(agent) => format!("{agent} ({detail})"),
        None => detail,
    }));

    let has_same_path = same_model.iter().filter(|other| other.path == own.path).count() > 1;
    let difference = if has_same_path { "prompt" } else { "path" };
    let outermost = own.path.last().filter(|_| !has_other_models);
    let line = outermost.map(|frame| shortened(&format!("{}:{}", frame.file, frame.line)));
    let stem = own.agent.clone().or(line).unwrap_or_else(|| own.model.clone());
    names.into_iter().chain((1..usize::MAX).map(move |number| format!("{stem} ({difference} {number})")))
}
