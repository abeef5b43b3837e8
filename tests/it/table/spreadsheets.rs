//! Tables of calls and measurements as spreadsheets and hyperfine save them.

use std::io::{Cursor, Write};

use brooks::internal::table::measurements::{Columns, Measurements};
use brooks::internal::table::{ImportContext, SourceFile};
use brooks::internal::trace::{Trace, import};
use serde_json::json;

fn file(bytes: impl Into<Vec<u8>>) -> SourceFile {
    SourceFile { path: "t".to_owned(), bytes: bytes.into() }
}

/// Imports a table of calls, with an optional field for its column `start`.
fn calls(bytes: impl Into<Vec<u8>>, start: Option<&str>) -> Result<Trace, String> {
    let columns = start.map(|field| (field.to_owned(), "start".to_owned())).into_iter().collect();
    let mut context = ImportContext { columns, ..ImportContext::default() };
    let mut traces = (import::find("table").expect("registered").read)(&[file(bytes)], &mut context);
    if context.problems.is_empty() { Ok(traces.remove(0)) } else { Err(context.problems.to_string()) }
}

fn spans(trace: &Trace) -> Vec<(f64, f64)> {
    trace.steps.iter().map(|step| (step.start.as_secs(), step.end.as_secs())).collect()
}

#[test]
fn local_date_formats_parse_to_same_instant() {
    let dates = "03/14/2026 9:00 PM|14/03/2026 21:00:00|14.03.26 21:00|2026/3/14 21:00|14-Mar-2026 21:00|2026-03-14 21:00:00 UTC|\
                 March 14th, 2026 at 9:00 p.m.|Sat, 14 Mar 2026 22:00:00 +0100|3/15/2026 12:00 AM GMT+3|\
                 14 MARCH 26 21:00:00,000|Mar. 15, 2026 2:30:00 am GMT+5:30|2026.03.14 16:00 -05:00|\
                 3/15/2026 0:00 AM +03|Sat Mar 14 2026 22:00:00 GMT+0100 (Central European Standard Time)";
    for date in dates.split('|') {
        let trace = calls(format!("start;duration\n{date};40s"), None).expect(date);
        assert_eq!(trace.header.origin, "2026-03-14T21:00:00Z", "{date}");
    }
}

#[test]
fn table_import_reads_same_calls_from_every_time_notation() {
    for table in [
        "start,end\n46095.3750000000,46095.3754629630\n46095.3756944444,46095.3770833333",
        "start;duration\n46095,375;0,000462962963\n46095,3756944444;0,001388888889",
        "start,end\n46095.5,46135.5\n46155.5,46275.5",
        "start,end\n23:59:30,00:00:10\n00:00:30,00:02:30",
        "date,start,end\n12/03/2026,11:59:30 PM,12:00:10 AM\n13/03/2026,12:00:30 AM,12:02:30 AM",
        "start,duration\n9:00,0:00:40\n9:01,2 min\nTotal,0:02:40",
        "agent,start,end\na,10,50\nb,70,190\nTotal,80,240",
        "```csv\nstart,end,input_tokens\n0s,40s,\"1,200\"\n1m,3m,2k\n```",
    ] {
        assert_eq!(spans(&calls(table, None).expect(table)), [(0.0, 40.0), (60.0, 180.0)], "{table}");
    }
}

#[test]
fn ambiguous_date_error_suggests_columns_option() {
    let table = "start,end\r\n03/04/2026 09:00,03/04/2026 09:01\r\n";
    let error = calls(table, None).expect_err("ambiguous");
    assert!(error.starts_with("t:2: day and month") && error.contains("--columns start:dmy=start"), "{error}");
    for (field, origin) in [("start:dmy", "2026-04-03T09:00:00Z"), ("start:mdy", "2026-03-04T09:00:00Z")] {
        let trace = calls(table, Some(field)).expect(field);
        assert_eq!((trace.header.origin.as_str(), spans(&trace)), (origin, vec![(0.0, 60.0)]));
    }
}

#[test]
fn reads_a_workbook_with_title_dates_durations_and_total() {
    let text = |at: &str, text: &str| format!(r#"<c r="{at}" t="inlineStr"><is><t>{text}</t></is></c>"#);
    let call = r#"<c r="B4" s="1"><v>46095.375</v></c><c r="C4" s="2"><v>0.0625</v></c>"#;
    let title = text("B1", "Calls, March");
    let header = text("B3", "start") + &text("C3", "duration");
    let total = text("B5", "Total");
    let sheet = format!(
        "<worksheet><sheetData><row>{title}</row><row>{header}</row><row>{call}</row><row>{total}</row></sheetData></worksheet>"
    );
    let relation = |kind: &str, target: &str| {
        let kind = format!("http://schemas.openxmlformats.org/officeDocument/2006/relationships/{kind}");
        format!(r#"<Relationships><Relationship Id="a" Type="{kind}" Target="{target}"/></Relationships>"#)
    };
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in [
        ("xl/workbook.xml", r#"<workbook><sheets><sheet name="Calls" sheetId="1" r:id="a"/></sheets></workbook>"#),
        (
            "xl/styles.xml",
            r#"<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="22"/><xf numFmtId="46"/></cellXfs></styleSheet>"#,
        ),
        ("_rels/.rels", &relation("officeDocument", "xl/workbook.xml")),
        ("xl/_rels/workbook.xml.rels", &relation("worksheet", "worksheets/sheet1.xml")),
        ("xl/worksheets/sheet1.xml", &sheet),
    ] {
        archive.start_file(name, zip::write::SimpleFileOptions::default()).expect("in memory");
        archive.write_all(content.as_bytes()).expect("in memory");
    }
    let bytes = archive.finish().expect("in memory").into_inner();
    assert!(calls(&bytes[..200], None).expect_err("truncated").contains("not a readable .xlsx"));
    let trace = calls(bytes, None).expect("valid");
    assert_eq!((trace.header.origin.as_str(), spans(&trace)), ("2026-03-14T09:00:00Z", vec![(0.0, 5400.0)]));
}

#[test]
fn hyperfine_commands_get_separate_curves() {
    let runs = || (1..=4).flat_map(|n| ["python2", "python3"].map(|tool| (format!("{tool} x.py -j{n}"), n)));
    let results = runs()
        .map(|(command, n)| json!({ "command": command, "mean": 12 / n, "parameters": { "threads": n.to_string() } }));
    let rows: Vec<String> = runs().map(|(command, n)| format!("{command},{},0,1,1,{n}", 12 / n)).collect();
    let csv = format!("command,mean,stddev,median,user,parameter_threads\n{}", rows.join("\n"));
    for export in [json!({ "results": results.collect::<Vec<_>>() }).to_string(), csv] {
        let measured = Measurements::read(&file(export), &Columns::default()).expect("valid");
        let labels: Vec<&str> = measured.curves.iter().map(|(label, _)| label.as_str()).collect();
        assert_eq!(labels, ["command python2 x.py -j{n}", "command python3 x.py -j{n}"]);
    }
}
