//! `-h` of the commands with many options.

use crate::support::binary::{brooks, done};
use crate::support::files::project;

/// In this order, each example finds the files of the earlier ones.
const COMMANDS: [&str; 10] =
    ["run", "replay", "fit", "optimal", "compare", "diff", "calibrate", "new", "baseline record", "check"];

#[test]
fn short_help_fits_a_screen_and_names_only_real_options() {
    for command in COMMANDS.into_iter().chain(["sweep"]) {
        let short = done(&format!("{command} -h"));
        assert!(short.lines().count() <= 30 && short.lines().all(|line| line.len() <= 80), "{short}");

        let long = done(&format!("{command} --help"));
        let usages = short.lines().map(str::trim_start).filter_map(|line| line.split("  ").next());
        let words = usages.filter(|usage| usage.starts_with('-')).flat_map(str::split_whitespace);
        for option in words.filter(|word| word.starts_with('-')) {
            assert!(long.split_whitespace().any(|word| word == option), "{command} {option}");
        }
    }
}

#[test]
#[ignore = "left to CI: ten commands with their default number of runs"]
fn each_short_help_has_one_example_that_works() {
    let calls: Vec<String> = (0..40).map(|call| format!("gpt-4.1,{},1000,100", 5 + call % 3)).collect();
    let calls = format!("model,duration_s,input_tokens,output_tokens\n{}\n", calls.join("\n"));
    let folder = project(&[("runs.csv", "agents,seconds\n1,160\n2,88\n4,52\n8,34\n16,25\n"), ("calls.csv", &calls)]);

    for command in COMMANDS {
        let help = done(&format!("{command} -h"));
        let examples: Vec<&str> = help.lines().filter_map(|line| line.strip_prefix("  brooks ")).collect();
        assert_eq!(examples.len(), 1, "{help}");
        brooks(examples[0]).within(&folder).run().exits(0);
    }
}
