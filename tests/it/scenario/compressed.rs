//! Compressed scenarios, plans and pilots.

use std::io::Write as _;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::support::binary::{Ran, brooks};

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

fn run(command: &str, name: &str, bytes: &[u8]) -> Ran {
    let folder = tempfile::TempDir::new().unwrap();
    std::fs::write(folder.path().join(name), bytes).unwrap();
    brooks(&format!("{command} {name} --format csv")).within(&folder).run()
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn commands_read_gzipped_files_like_plain_files() {
    let answers = (0..60).map(|at| format!("t{},{},{}\n", at / 3, at % 7 / 5, at % 7 < 5));
    let pilot: String = ["task,answer,right\n".to_owned()].into_iter().chain(answers).collect();
    for (name, text, command) in [
        ("team.yaml", include_str!("../../../scenarios/hello.yaml"), "sweep -r 2 -n 1,2"),
        ("plan.json", r#"[{"id": "a"}, {"id": "b", "depends_on": ["a"]}]"#, "sweep -r 2 -n 1,2"),
        ("plan.md", "- [ ] a: schema\n- [ ] b: pages\n", "forecast -r 10"),
        ("answers.csv", &pilot, "sweep"),
    ] {
        let plain = run(command, name, text.as_bytes()).done();
        assert_eq!(run(command, &format!("{name}.gz"), &gzip(text)).done(), plain, "{name}");
    }
}

#[test]
fn gzip_errors_describe_wrong_contents_or_truncation() {
    let packed = gzip(r#"[{"question": "q", "verdict": "good"}]"#);
    run("sweep", "results.json.gz", &packed).fails(2, "the file has the keys question, verdict");
    run("sweep", "results.json.gz", &packed[..packed.len() - 12]).fails(2, "gzip");
}
