//! Scenarios to start from.

use brooks::internal::architecture::ARCHITECTURES;
use brooks::internal::report::sweeps::sweep_page;
use brooks::internal::report::{Lesson, LessonVersion, VERSION};
use brooks::internal::scenario::PriceFile;
use brooks::internal::scenario::library::{BuiltIn, LESSON_SCENARIOS, PUBLISHED, SCENARIOS};
use brooks_scenarios::{PROFILES, STARTERS};
use serde_json::{Value, json};

/// Scenario that measures brooks itself, and teaches nothing.
const BENCHMARK: &str = "bench";

/// Returns the starters and built-in scenarios with their texts, the lessons, the choices of the job's fields, the
/// version, and the style sheet of pictures and tables.
pub(crate) fn answer() -> Value {
    let starters = STARTERS.iter().map(|starter| {
        json!({ "name": starter.name, "group": "Starters", "text": starter.text, "question": starter.question })
    });
    let groups = [("Teams", SCENARIOS), ("Protocols", LESSON_SCENARIOS), ("Published figures", PUBLISHED)];
    let presets = groups.into_iter().flat_map(|(group, scenarios)| {
        scenarios.iter().filter(|scenario| scenario.name != BENCHMARK).map(move |scenario| preset_json(group, scenario))
    });
    let lessons = Lesson::all().iter().map(|lesson| {
        let versions: Value = lesson.versions().iter().map(version_json).collect();
        json!({
            "name": lesson.name(), "title": lesson.title(), "parts": lesson.parts(), "versions": versions,
            "answer": lesson.exercise_answer(),
        })
    });

    let models = PriceFile::built_in().models();
    let models = models.map(|(name, prices)| json!({ "name": name, "input": prices.input, "output": prices.output }));
    let architectures = ARCHITECTURES.iter().map(|row| json!({ "name": row.name, "about": row.about }));

    json!({
        "version": VERSION, "style": sweep_page::style(),
        "models": models.collect::<Value>(), "architectures": architectures.collect::<Value>(),
        "profiles": PROFILES.iter().map(|profile| profile.name).collect::<Value>(),
        "presets": starters.chain(presets).collect::<Value>(), "lessons": lessons.collect::<Value>(),
    })
}

fn preset_json(group: &str, scenario: &BuiltIn) -> Value {
    json!({ "name": scenario.name, "group": group, "text": scenario.text })
}

fn version_json(version: &LessonVersion) -> Value {
    json!({ "kind": version.kind, "label": version.label, "command": version.command })
}
