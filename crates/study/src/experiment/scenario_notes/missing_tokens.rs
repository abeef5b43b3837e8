//! Asks for the tokens of a task if the user has named a model, and so wants a cost, but has not stated them.

use crate::experiment::scenario_notes::question::{AskedPoints, borrowed, scenario_at};
use crate::problem::Note;
use crate::spec::Spec;

const INPUT: &str = "team.profile.tokens.system";
const OUTPUT: &str = "team.profile.tokens.output";

pub(super) fn note(question: &AskedPoints) -> Option<Note> {
    let file = &question.file;
    if !file.typed_settings().iter().any(|setting| setting.path == "prices.model") {
        return None;
    }

    let settings = question.sample().first()?;
    let scenario = scenario_at(file, settings)?;
    let spec = Spec::of(&scenario);
    let point = borrowed(settings);
    let has_rival_architectures = false;
    let defaults = file.unset_defaults(&point, &spec, has_rival_architectures);
    let lacks_input = defaults.iter().any(|default| default.key() == INPUT);

    if file.assumes_task_size(&point, &spec) {
        let flags = if lacks_input { "--input-tokens N --output-tokens N" } else { "--output-tokens N" };
        let text = format!("the cost is only a guess without the tokens of a task; add {flags}");
        return Some(Note::new("prices", text).with_key(OUTPUT));
    }

    // Workflows and recordings have their input elsewhere, and do not set this key.
    let states_output = file.root().get(OUTPUT).is_some() || point.iter().any(|(path, _)| *path == OUTPUT);
    let text = "the cost leaves out the prompt of a task; add --input-tokens N";
    (lacks_input && states_output).then(|| Note::new("prices", text).with_key(INPUT))
}
