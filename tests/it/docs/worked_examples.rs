//! The examples of the mechanism pages give the figures and pictures that the pages show.

use std::collections::BTreeMap;
use std::path::Path;

use crate::support::binary::brooks;

fn cells(row: &str) -> Vec<&str> {
    row.trim_matches('|').split('|').map(|cell| cell.trim().trim_matches('`')).collect()
}

/// Runs each row of an example and compares its figures. Returns the number of figures.
fn check_example(example: &str) -> usize {
    let (scenario, rest) = example.split_once("```yaml\n").unwrap().1.split_once("```\n\n").unwrap();
    let table: Vec<_> = rest.lines().take_while(|line| line.starts_with('|')).map(cells).collect();
    let mut figures = 0;
    for row in &table[2..] {
        let options = if row[0] == "none" { "" } else { row[0] };
        let output = brooks(&format!("sweep - -r 100 --format csv {options}")).stdin(scenario.as_bytes()).run().done();
        let points: Vec<BTreeMap<String, String>> =
            csv::Reader::from_reader(output.as_bytes()).deserialize().map(Result::unwrap).collect();
        for (heading, stated) in table[0].iter().zip(row) {
            let column = match *heading {
                "option" | "why" => continue,
                "seconds" => "makespan_s.mean".to_owned(),
                other => format!("{}.mean", other.replace(' ', "_")),
            };
            let measured: f64 = points.last().unwrap()[&column].parse().unwrap();
            let difference = measured - stated.parse::<f64>().unwrap();
            assert!(difference.abs() < 0.015, "{scenario}{options}: {heading} is {measured}, not {stated}");
            figures += 1;
        }
    }
    for image in rest.lines().filter(|line| line.starts_with("![")) {
        check_picture(scenario, image);
    }
    figures
}

/// Runs the command in the title of an image, which ends with the name of the file that it draws.
fn check_picture(scenario: &str, image: &str) {
    let command = image.split_once("\"brooks ").unwrap().1.trim_end_matches("\")");
    let name = command.rsplit(' ').next().unwrap();
    let folder = tempfile::TempDir::new().unwrap();
    brooks(command).within(&folder).stdin(scenario.as_bytes()).run().done();
    let drawn = std::fs::read_to_string(folder.path().join(name)).unwrap();
    crate::support::golden::check(&format!("../../docs/model/pictures/{name}"), &drawn);
}

#[test]
fn mechanism_examples_match_the_simulator() {
    let pages = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/model")).unwrap();
    let texts = pages.filter_map(|page| std::fs::read_to_string(page.unwrap().path()).ok());
    let figures: usize = texts.filter_map(|text| Some(check_example(text.split_once("\n## Example\n")?.1))).sum();
    assert!(figures >= 37, "only {figures} figures were checked");
}
