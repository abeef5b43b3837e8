//! The key `serial`, which is short for `parallel_fraction` with `free: after`.

use brooks::{Changes, ScenarioFile, no_files};

fn open(text: &str, changes: &Changes) -> ScenarioFile {
    changes.apply(ScenarioFile::parse("job.yaml", text.as_bytes(), &no_files()).unwrap()).unwrap()
}

fn long_form(file: &ScenarioFile) -> [String; 2] {
    ["parallel_fraction", "free"].map(|key| file.root().get(&format!("workload.amdahl.{key}")).unwrap().to_string())
}

const BESIDE: &str = "workload: { amdahl: { tasks: 40, parallel_fraction: 0.5, free: beside } }";

#[test]
fn serial_is_expanded_in_files_and_settings() {
    let unchanged = Changes::default();
    for file in [
        open("workload: { amdahl: { tasks: 40, serial: 10% } }", &unchanged),
        open("workload: { tasks: 40, serial: 0.1 }", &unchanged),
        open("workload: { tasks: 40, serial: 50% }", &Changes::default().set("parallel_fraction", "0.9")),
        open(BESIDE, &Changes::default().set("serial", "10%")),
        open(BESIDE, &Changes::default().set("workload.amdahl", "{ tasks: 40, serial: 10% }")),
    ] {
        assert_eq!(long_form(&file), ["0.9", "after"]);
    }
}

#[test]
fn serial_replaces_an_axis_of_fractions_and_keeps_its_column() {
    let swept = format!("{BESIDE}\nsweep: {{ parallel_fraction: [0.2, 0.3] }}");
    for (changes, expected) in [
        (Changes::default().set("serial", "10%"), "0.9"),
        (Changes::default().axis("serial", "0..20% by 10%"), "1 0.9 0.8"),
        (Changes::default().axis("serial", "1..3%"), "0.97 0.98 0.99"),
    ] {
        let file = open(&swept, &changes);
        let [axis] = file.axes() else { panic!("one axis") };
        assert_eq!(axis.label, "workload.amdahl.parallel_fraction");
        assert_eq!(axis.values.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "), expected);
        assert_eq!(long_form(&file)[1], "after");
    }
}

#[test]
fn invalid_or_contradictory_serial_gets_one_error() {
    for keys in ["serial: 10", "serial: 10%, parallel_fraction: 0.5"] {
        let text = format!("workload: {{ amdahl: {{ tasks: 40, {keys} }} }}");
        let problems = ScenarioFile::parse("job.yaml", text.as_bytes(), &no_files()).err().unwrap();
        assert!(problems.list().len() == 1 && problems.to_string().contains("serial"), "{problems}");
    }
}
