//! Valid scenarios from YAML text.

use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::Scenario;

pub(crate) fn parse(text: &str) -> ScenarioFile {
    ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).unwrap_or_else(|problems| panic!("{text}\n{problems}"))
}

pub(crate) fn scenario(text: &str) -> Scenario {
    let file = ScenarioFile::parse("s.yaml", text.as_bytes(), &no_files());
    file.and_then(|file| file.scenario()).unwrap_or_else(|problems| panic!("{problems}"))
}
