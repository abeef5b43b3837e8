//! Every command, output flag, starter and scenario section is in a probe of `tests/accuracy/matrix`.

use std::fs;

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::files::root;

/// The descriptions of the flags that ask for an output begin with one of these.
const OUTPUT_VERBS: [&str; 5] = ["Write ", "Also write ", "Save ", "Print ", "Show "];

fn scorer() -> String {
    let paths = fs::read_dir(root().join("tests/accuracy/matrix")).unwrap().map(|entry| entry.unwrap().path());
    let modules = paths.filter(|path| path.extension().is_some_and(|extension| extension == "py"));
    modules.map(|path| fs::read_to_string(path).unwrap()).collect()
}

fn has_word(source: &str, word: &str) -> bool {
    source.contains(&format!("\"{word}\""))
}

/// Returns the flag of a line of help, if it asks for an output.
pub(crate) fn output_flag(line: &str) -> Option<&str> {
    let (usage, description) = line.trim_start().split_once("  ")?;
    let flag = usage.split([' ', ',']).next().filter(|flag| flag.starts_with('-') && *flag != "-h")?;
    let is_output = flag == "-o" || OUTPUT_VERBS.iter().any(|verb| description.trim_start().starts_with(verb));
    is_output.then_some(flag)
}

#[test]
fn every_command_is_probed_with_each_of_its_outputs() {
    // Another test keeps this page equal to the help, and lists every output flag under its own command.
    let reference = fs::read_to_string(root().join("docs/reference/commands.md")).unwrap();
    let scorer = scorer();

    let mut flags_seen = 0;
    let mut missing = Vec::new();
    for section in reference.split("\n## ").skip(1).filter(|section| !section.starts_with("Shared options")) {
        let command = section.lines().next().unwrap();
        let probes: Vec<&str> =
            scorer.split("\ndef ").filter(|probe| command.split(' ').all(|word| has_word(probe, word))).collect();
        if probes.is_empty() {
            missing.push(command.to_owned());
        }
        for flag in section.lines().filter_map(output_flag) {
            flags_seen += 1;
            if !probes.iter().any(|probe| has_word(probe, flag)) {
                missing.push(format!("{command} {flag}"));
            }
        }
    }
    assert!(flags_seen > 30, "only {flags_seen} output flags were found");
    assert!(missing.is_empty(), "in no probe: {missing:?}");
}

#[test]
fn every_starter_and_section_is_probed() {
    let scorer = scorer();
    let (_, starters) = scorer.split_once("\nSTARTERS = ").unwrap();
    let (starters, _) = starters.split_once("\nSHIPPED").unwrap();
    for starter in brooks_scenarios::STARTERS {
        assert!(has_word(starters, starter.name), "the starter {} is in no probe", starter.name);
    }

    let schema: Value = serde_json::from_str(&brooks("schema").run().done()).unwrap();
    for section in schema["properties"].as_object().unwrap().keys() {
        let is_probed = has_word(&scorer, section) || scorer.contains(&format!("\"{section}."));
        assert!(is_probed, "the section {section} is in no probe");
    }
}
