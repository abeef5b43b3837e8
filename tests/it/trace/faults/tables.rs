//! Tables, and the commands on recordings.

use tempfile::TempDir;

use super::{agents, counts, file, only, read};
use crate::support::binary::{Ran, brooks};

/// Runs a command in a folder with these files.
fn run(files: &[(&str, &[u8])], line: &str) -> Ran {
    let folder = TempDir::new().expect("a folder");
    for (name, bytes) in files {
        std::fs::write(folder.path().join(name), bytes).expect("written");
    }
    brooks(line).within(&folder).run()
}

fn utf16(text: &str) -> Vec<u8> {
    std::iter::once(0xfeff).chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
}

#[test]
fn reads_tables_in_every_csv_dialect() {
    let plain = "start,end,agent,input_tokens\n0.5,5.25,a,1200\n6,9,a,950\n";
    let comma = "start;end;agent;input_tokens\n0,5;5,25;a;1.200\n6,0;9,0;a;950\n";
    for text in [
        plain.as_bytes().to_vec(),
        comma.as_bytes().to_vec(),
        format!("sep=;\r\n{comma}").into_bytes(),
        format!("# made, by hand\n\n{plain}# the end\n").into_bytes(),
        utf16(plain),
        utf16(comma),
    ] {
        let (trace, _) = only("table", &[file("t.csv", text.clone())]);
        let summary = (counts(&trace).2, trace.steps[0].end.as_secs());
        assert_eq!(summary, (2150, 4.75), "{}", String::from_utf8_lossy(&text));
    }
    let (_, notes) = only("table", &[file("t.csv", comma)]);
    notes.assert_has("number-notation", &["commas in start", "decimal"]);
}

#[test]
fn rejects_fractional_and_negative_token_counts() {
    let table = "# counted\nstart,end,agent,input_tokens,output_tokens\n0,5,a,12.7,10\n6,9,a,-1,10\n9,12,a,3.0,0.5\n";
    let (_, reading) = read("table", &[file("t.csv", table)]);
    let told = reading.problems.to_string();
    let places: Vec<&str> = told.lines().filter_map(|line| line.split(": not").next()).collect();
    assert_eq!(places, ["t.csv:3: input_tokens", "t.csv:4: input_tokens", "t.csv:5: output_tokens"]);
}

#[test]
fn decimal_option_resolves_ambiguous_decimal_separator() {
    let table: &[(&str, &[u8])] = &[("t.csv", b"n;seconds\n1;1.250\n2;780\n4;520\n8;402\n")];
    let refused = run(table, "fit t.csv");
    assert_eq!(refused.code, 2);
    assert!(refused.stderr.contains("--decimal point or --decimal comma"), "{}", refused.stderr);
    let p = |decimal: &str| {
        let fitted = run(table, &format!("fit t.csv --decimal {decimal} --law amdahl --format json")).json();
        fitted["points"][0]["y"]
            .as_f64()
            .or_else(|| fitted["points"][0]["measured"].as_f64())
            .unwrap_or_else(|| panic!("{}", fitted["points"][0]))
    };
    assert!((p("comma") - 1250.0).abs() < 1e-6 && (p("point") - 1.25).abs() < 1e-6);
}

#[test]
fn robust_flag_drops_the_row_reported_as_an_outlier() {
    let rows = ["1,100", "2,55", "3,40", "4,325", "6,25", "8,21", "12,17.5", "16,15.5"];
    let with = format!("n,time\n{}\n", rows.join("\n"));
    let without = with.replace("4,325\n", "");
    let p = |table: &str, flags: &str| {
        let ran = run(&[("t.csv", table.as_bytes())], &format!("fit t.csv --law amdahl --format json {flags}"));
        let told = ran.stderr.clone();
        let parameters = ran.json()["laws"]["amdahl"]["parameters"]["p"]["estimate"].as_f64();
        (parameters.expect("an estimate"), told)
    };
    let (clean, told) = p(&without, "");
    assert!(!told.contains("--robust"), "{told}");
    let (spoilt, told) = p(&with, "");
    assert!(told.contains("line 5 (n = 4, time = 325) is 10.0 times above"), "{told}");
    let (robust, _) = p(&with, "--robust");
    assert!((robust - clean).abs() < 1e-9 && (spoilt - clean).abs() > 0.01, "{clean} {spoilt} {robust}");
}

#[test]
fn fits_hyperfine_json_and_csv() {
    let result = |threads: u32, times: &str, codes: &str| {
        format!(
            "{{\"command\":\"x\",\"mean\":1,\"times\":{times},\"exit_codes\":{codes},\"parameters\":{{\"jobs\":\"{threads}\"}}}}"
        )
    };
    let results = [result(1, "[40,41]", "[0,0]"), result(2, "[21,22]", "[0,0]"), result(4, "[12,90]", "[0,1]")];
    let document = format!("{{\"results\":[{}]}}", results.join(",\n"));
    let ran = run(&[("h.json", document.as_bytes())], "fit h.json --format json");
    assert!(ran.stderr.contains("1 run with an exit code other than 0"), "{}", ran.stderr);
    let fitted = ran.json();
    assert_eq!((fitted["x"].as_str(), fitted["points"].as_array().map(Vec::len)), (Some("jobs"), Some(3)));
    let csv = "command,mean,stddev,median,user,system,min,max,parameter_threads\nx,40,1,40,1,1,39,41,1\nx,21,1,21,1,1,20,22,2\nx,12,1,12,1,1,11,13,4\n";
    assert_eq!(run(&[("h.csv", csv.as_bytes())], "fit h.csv --format json").json()["y"].as_str(), Some("mean"));
}

#[test]
fn fit_computes_serial_fraction_from_two_team_sizes() {
    let ran = run(&[("t.csv", b"n,time\n1,100\n3,40\n")], "fit t.csv");
    assert!(
        ran.code == 0 && ran.stdout.contains("10 % of the work is serial, so the parallel share is p = 0.900"),
        "{}{}",
        ran.stdout,
        ran.stderr
    );
}

/// Returns the line with the verdict, which follows the size to use, and the notes.
fn fitted(table: &str, flags: &str) -> (String, String) {
    let ran = run(&[("t.csv", table.as_bytes())], &format!("fit t.csv {flags}"));
    assert_eq!(ran.code, 0, "{table}{}", ran.stderr);
    (ran.stdout.lines().nth(1).unwrap_or_default().to_owned(), ran.stderr)
}

#[test]
fn fit_picks_the_mean_time_and_the_team_size_among_similar_columns() {
    let plain = fitted("agents,time\n1,100\n2,55\n4,32.5\n8,21.2\n", "").0;
    assert!(plain.contains("at most 10.1x"), "{plain}");
    for table in [
        "agents,time_min,time_mean,time_max\n1,50,100,120\n2,49,55,66\n4,29,32.5,39\n8,19,21.2,25\n",
        "agents,max time,median time,mean time\n1,120,90,100\n2,66,54,55\n4,39,30,32.5\n8,25,21,21.2\n",
        "n,threads,time\n5000,1,100\n5000,2,55\n5000,4,32.5\n5000,8,21.2\n",
        "n,cores,time\n1,16,100\n2,16,55\n4,16,32.5\n8,16,21.2\n",
        "cores,n,mean_time\n1,3,100\n2,5,55\n4,5,32.5\n8,4,21.2\n",
    ] {
        let (verdict, note) = fitted(table, "");
        assert_eq!((&verdict, note), (&plain, String::new()), "{table}");
    }
    // Without a mean beside it, `n` may be the number of runs or the team size.
    let (same, note) = fitted("cores,n,time\n1,3,100\n2,5,55\n4,5,32.5\n8,4,21.2\n", "");
    assert_eq!(same, plain);
    assert!(note.contains("cores is taken as the team size, not n; --x NAME"), "{note}");
    let (_, note) = fitted("n,time,elapsed\n1,100,9\n2,55,8\n4,32.5,7\n", "");
    assert!(note.contains("elapsed is fitted (time), not time; --y NAME"), "{note}");
}

#[test]
fn team_sizes_may_have_thousands_separators() {
    let sizes = |table: &str, flags: &str| {
        let ran = run(&[("t.csv", table.as_bytes())], &format!("fit t.csv --format json {flags}"));
        assert_eq!(ran.code, 0, "{table}{}", ran.stderr);
        let points = ran.json()["points"].as_array().cloned().unwrap_or_default();
        points.iter().filter_map(|point| point["n"].as_f64().or(point["agents"].as_f64())).collect::<Vec<_>>()
    };
    let points = "users;throughput\n1.000;100,5\n2.000;190,2\n4.000;330,1\n";
    let beside = "users;throughput\n250;100,5\n1.000;190,2\n2.000;330,1\n";
    let whole = "users;throughput\n250;100\n1.000;190\n2.000;330\n";
    assert_eq!(sizes(points, ""), [1000.0, 2000.0, 4000.0]);
    assert_eq!(sizes(beside, ""), [250.0, 1000.0, 2000.0]);
    assert_eq!(sizes("users,throughput\n\"1,000\",100\n\"2,000\",190\n\"4,000\",330\n", ""), [1000.0, 2000.0, 4000.0]);
    let refused = run(&[("t.csv", whole.as_bytes())], "fit t.csv");
    assert!(refused.code == 2 && refused.stderr.contains("--decimal comma"), "{}", refused.stderr);
    assert_eq!(sizes(whole, "--decimal comma"), [250.0, 1000.0, 2000.0]);
}

#[test]
fn fit_splits_rows_into_curves_by_label_column() {
    let table = |column: &str, [one, other]: [&str; 2], factor: f64| {
        let row = |(n, time): (u32, f64)| format!("{n},{one},{time}\n{n},{other},{}\n", time * factor);
        let rows: String = [(1, 100.0), (2, 60.0), (4, 40.0), (8, 30.0)].map(row).concat();
        format!("agents,{column},time\n{rows}")
    };
    for (column, values, factor) in [
        ("architecture", ["self_claim", "lead"], 2.0),
        ("task", ["small", "large"], 7.0),
        ("cached", ["true", "false"], 0.3),
    ] {
        let table = table(column, values, factor);
        let (_, note) = fitted(&table, "");
        assert!(note.contains(&format!("differ by {column}, so each gets its own curve")), "{note}");
        assert!(fitted(&table, "").0.contains("Both curves"));
        assert_eq!(fitted(&table, &format!("--by {column}")).1, "");
    }
    // Failed runs are not a curve of their own.
    assert!(fitted(&table("success", ["true", "false"], 0.3), "").1.contains("left out 4 failed runs"));
    // Repetitions are no curves, but setups are, however little they differ.
    assert_eq!(fitted(&table("run", ["1", "2"], 2.0), "").1, "");
    assert!(fitted(&table("host", ["a", "b"], 1.02), "").0.contains("Both curves"));
}

#[test]
fn rows_of_totals_are_left_out() {
    let plain = "agents,time\n1,100\n2,55\n4,33\n8,21\n";
    let (total, note) = fitted(&format!("{plain}Total,209\n"), "");
    assert_eq!(total, fitted(plain, "").0);
    assert!(note.contains("line 6 has totals and is left out"), "{note}");
    // A benchmark of sums has several rows.
    let sums = "benchmark,agents,time\nsum,1,100\nsum,2,55\nsum,4,33\nsum,8,21\n";
    assert_eq!(fitted(sums, ""), (fitted(plain, "").0, String::new()));
    let summary = "team,agents,tasks,hours\nalpha,2,10,4\nbeta,4,20,4\nTotal,6,30,8\n";
    let ran = run(&[("t.csv", summary.as_bytes())], "calibrate --summary t.csv -o p.yaml --format json");
    let note = ran.stderr.clone();
    assert_eq!(ran.json()["tasks"].as_u64(), Some(30));
    assert!(note.contains("1 row of totals left out"), "{note}");
    let calls = "agent,start,end,input_tokens\na,0.5,2.5,10\nb,1.5,3.5,10\nTotal,,,20\n";
    let (trace, notes) = only("table", &[file("t.csv", calls)]);
    assert_eq!(trace.steps.len(), 2, "{notes}");
    notes.assert_has("total-rows", &["line 4 "]);
}

#[test]
fn table_import_infers_latency_unit_that_avoids_overlapping_calls() {
    let table = |columns: &str, rows: [&str; 3]| {
        let rows = rows.iter().zip([0, 5, 9]).map(|(row, at)| format!("2026-07-01T10:00:0{at}Z,{row}\n"));
        format!("start,{columns}\n{}", rows.collect::<String>())
    };
    let latencies = table("agent,latency,ttft", ["main,2300,300", "main,1850,200", "main,4100,400"]);
    let (trace, notes) = only("table", &[file("t.csv", latencies)]);
    assert_eq!(trace.steps.iter().map(|step| step.end.as_secs()).fold(0.0, f64::max), 13.1, "{notes}");
    assert_eq!(trace.steps[0].more().first_chunk.map(brooks::internal::engine::Time::as_secs), Some(0.3));
    notes.assert_has("unit-assumed", &["--columns duration:ms=latency,first_chunk:ms=ttft"]);
    let seconds = table("agent,latency", ["main,2.3", "main,1.85", "main,4.1"]);
    let (trace, notes) = only("table", &[file("t.csv", seconds)]);
    assert!(trace.steps[0].end.as_secs() == 2.3 && notes.mention("duration:s=latency"), "{notes}");
    // Without agents, the calls can be parallel.
    let (_, reading) = read("table", &[file("t.csv", table("latency", ["2300", "1850", "4100"]))]);
    assert!(reading.problems.to_string().contains("--columns duration:ms=latency or duration:s=latency"));
}

#[test]
fn null_placeholders_are_not_tool_names() {
    for nothing in ["None", "-", "null", "N/A", ""] {
        let table = format!(
            "start,end,agent,input_tokens,tool\n0,10,main,1000,{nothing}\n10,20,main,{nothing},grep\n20,30,main,1000,{nothing}\n"
        );
        let (trace, _) = only("table", &[file("t.csv", table)]);
        assert_eq!(counts(&trace), (2, 1, 2000, 0), "{nothing:?}");
    }
}

#[test]
fn table_import_reads_rows_as_spans_given_kind_column() {
    let table = "id,traceId,type,name,startTime,endTime,parentObservationId,model,inputTokens,outputTokens\n\
                 r,t,AGENT,Researcher,2026-07-01T10:00:00Z,2026-07-01T10:01:00Z,,,,\n\
                 g1,t,GENERATION,llm,2026-07-01T10:00:00Z,2026-07-01T10:00:10Z,r,gpt,1000,100\n\
                 t1,t,TOOL,search,2026-07-01T10:00:10Z,2026-07-01T10:00:20Z,r,,,\n\
                 g2,t,GENERATION,llm,2026-07-01T10:00:20Z,2026-07-01T10:01:00Z,r,gpt,2000,200\n";
    let (trace, notes) = only("table", &[file("t.csv", table)]);
    assert_eq!((counts(&trace), agents(&trace)), ((2, 1, 3000, 300), vec!["Researcher"]), "{notes}");
    notes.assert_has("rows-read-as-spans", &["\"type\""]);
    // With words of another meaning, the models tell the calls, and the row around them is no step.
    let other = table.replace("AGENT", "a").replace("GENERATION", "b").replace("TOOL", "c");
    assert_eq!(counts(&only("table", &[file("t.csv", other)]).0), (2, 1, 3000, 300));
}

/// A session of pi: a prompt and its answers.
fn session(prompt: &str, ends: &[u32]) -> String {
    let line = |kind: &str, at: u32, rest: &str| {
        format!(
            "{{\"type\":\"message\",\"id\":\"{at}\",\"parentId\":null,\"timestamp\":{},\"message\":{{\"role\":\"{kind}\",{rest}}}}}\n",
            1_780_000_000 + at
        )
    };
    let mut text = line("user", 0, &format!("\"content\":\"{prompt}\""));
    for (index, end) in ends.iter().enumerate() {
        if index > 0 {
            text += &line("user", end - 10, "\"content\":\"on\"");
        }
        text += &line("assistant", *end, "\"usage\":{\"input\":10,\"output\":1}");
    }
    text
}

#[test]
fn analyze_excludes_human_waits_from_wall_clock() {
    let one = session("a", &[10, 80_000]);
    let other = session("b", &[30]);
    let files: &[(&str, &[u8])] = &[("one.jsonl", one.as_bytes()), ("other.jsonl", other.as_bytes())];
    let report = run(files, "analyze one.jsonl other.jsonl --format json --by format").json();
    assert_eq!(report["groups"][0]["wall_clock_s"]["mean"].as_f64(), Some(25.0), "{report}");
    let text = run(files, "analyze one.jsonl other.jsonl").stdout;
    assert!(text.contains("waiting for a person"), "{text}");
}

#[test]
fn replay_with_the_agents_flag_skips_runs_that_recorded_no_work() {
    let row = |trace: u32, id: &str, kind: &str, from: u32, to: u32| {
        format!(
            "{{\"id\":\"{id}\",\"trace_id\":\"t{trace}\",\"parent_id\":null,\"name\":\"x\",\"run_type\":\"{kind}\",\"start_time\":{},\"end_time\":{}}}\n",
            1_780_000_000 + from,
            1_780_000_000 + to
        )
    };
    let text = row(1, "a", "llm", 0, 9) + &row(2, "b", "tool", 5, 5) + &row(3, "c", "llm", 0, 9);
    let ran = run(&[("s.jsonl", text.as_bytes())], "replay s.jsonl --agents 1..2 --format json");
    assert!(ran.stderr.contains("t2: no recorded work"), "{}", ran.stderr);
    // The two runs with calls are requests of one workflow.
    assert_eq!(ran.json()[0]["recorded"]["runs"], 2);
    let alone = row(2, "b", "tool", 5, 5);
    assert_eq!(run(&[("s.jsonl", alone.as_bytes())], "replay s.jsonl --agents 1..2").code, 2);
}

#[test]
fn import_skips_the_output_file() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("one.jsonl"), session("a", &[10])).expect("written");
    // Also not the second time, when the output is there.
    for output in ["all.steps.jsonl", "all.steps.jsonl", ".", "."] {
        let report = brooks(&format!("import auto . -o {output} --format json")).within(&folder).run().json();
        assert_eq!(report["traces"].as_array().map(Vec::len), Some(1), "{output}");
    }
}

#[test]
fn unknown_file_error_names_closest_format() {
    let ran = run(&[("x.json", b"{\"spanId\": \"1\", \"traceId\": \"2\"}")], "import auto x.json");
    assert_eq!(ran.code, 2);
    assert!(
        ran.stderr.contains("the closest match is otlp: the file has spanId, traceId, but it lacks resourceSpans"),
        "{}",
        ran.stderr
    );
    let ran = run(&[("x.csv", b"from,to\n1,2\n")], "import auto x.csv");
    assert!(ran.stderr.contains("it looks like a table, but"), "{}", ran.stderr);
}
