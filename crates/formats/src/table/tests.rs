//! Tests of tables in CSV and JSON.

use super::*;

fn file(bytes: impl Into<Vec<u8>>) -> SourceFile {
    SourceFile { path: "table".to_owned(), bytes: bytes.into() }
}

fn texts(table: &DataTable, column: usize) -> Vec<String> {
    table.column(column).iter().map(|cell| cell.text().unwrap_or_default()).collect()
}

fn read_all(bytes: impl Into<Vec<u8>>) -> (Vec<String>, DataTable, ImportContext) {
    let mut context = ImportContext::default();
    let file = file(bytes);
    let names = names(&file, &mut context).unwrap_or_default();
    let table = read(&file, &names, &mut context);
    (names, table, context)
}

#[test]
fn csv_accepts_commas_semicolons_and_tabs() {
    for separator in [",", ";", "\t"] {
        let text = "\u{feff}id,start,who\na,1.5,\"x\"\nb,2\nc,3,\n".replace(',', separator);
        let (names, table, context) = read_all(text.clone());
        assert_eq!(names, ["id", "start", "who"], "{text}");
        assert_eq!(
            (texts(&table, 0), texts(&table, 2)),
            (vec!["a".into(), "c".into()], vec!["x".into(), String::new()])
        );
        assert_eq!(table.positions, [2, 4]);
        assert_eq!(context.problems.list().len(), 1);
        assert_eq!(context.problems.list()[0].line, 3);
    }
}

#[test]
fn csv_skips_titles_and_empty_lines() {
    let plain = "id,start\na,1.5\nb,2\n";
    let variants = [
        ("id,start\n  \na,1.5\n,\nb,2\n,\n", [3, 5]),
        ("Results of March,\n,\nid,start\na,1.5\nb,2\n", [4, 5]),
        ("Results of March\n\nid,start\na,1.5\nb,2\n", [4, 5]),
        ("id,start\ra,1.5\rb,2\r", [2, 3]),
    ];

    let (names, table, _) = read_all(plain);
    for (text, positions) in variants {
        let (same_names, same, context) = read_all(text);
        assert!(context.problems.is_empty(), "{text:?}: {}", context.problems);
        assert_eq!((&same_names, texts(&same, 0), texts(&same, 1)), (&names, texts(&table, 0), texts(&table, 1)));
        assert_eq!(same.positions, positions, "{text:?}");
    }

    let (names, table, _) = read_all("value\n1\n2\n");
    assert_eq!((names, texts(&table, 0)), (vec!["value".to_owned()], vec!["1".to_owned(), "2".to_owned()]));
}

#[test]
fn json_nan_and_infinity_are_empty_cells() {
    let (names, table, context) = read_all("[{\"n\":1,\"s\":NaN},{\"n\":2,\"s\":-Infinity},{\"n\":4,\"s\":3.5}]");
    assert!(context.problems.is_empty(), "{}", context.problems);
    assert_eq!((names.len(), texts(&table, 1)), (2, vec![String::new(), String::new(), "3.5".to_owned()]));
}

#[test]
fn json_accepts_lines_lists_and_multiline_objects() {
    let lines = "{\"a\":1,\"usage\":{\"in\":5}}\n\n{\"a\":\"x\",\"b\":[1]}\n";
    let list = "[{\"a\":1,\"usage\":{\"in\":5}},\n{\"a\":\"x\",\"b\":[1]}]";
    let pretty = "{\"a\":1,\n\"usage\":{\"in\":5}}\n{\"a\":\n\"x\",\"b\":[1]}\n";
    for text in [lines, list, pretty] {
        let (names, table, context) = read_all(text);
        assert!(context.problems.is_empty(), "{}", context.problems);
        assert_eq!(names, ["a", "usage.in", "b"]);
        assert_eq!(texts(&table, 0), ["1", "x"]);
        assert_eq!(table.column(1), [CellValue::Int(5), CellValue::Nothing]);
        assert!(table.cell(1, 2).is_nothing() && table.cell(9, 9).is_nothing());
    }

    let (_, table, context) = read_all("{\"a\":1}\n{\"a\":\n7\n{\"a\":2}\n");
    assert_eq!((texts(&table, 0), context.problems.list().len()), (vec!["1".to_owned(), "2".to_owned()], 2));
    let (_, table, context) = read_all("[{\"a\":1},{\"a\":");
    assert_eq!((table.rows(), context.problems.list().len()), (1, 1));
}
