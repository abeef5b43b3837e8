//! Text that brooks writes into YAML reads back as the same text.

use brooks::internal::problem::{is_obeyed, one_line, yaml};
use brooks::internal::scenario::{Node, ScenarioFile};

#[test]
fn quoted_text_reads_back_unchanged() {
    let other_types = ["", "2027", "1e3", "0x10", "true", "No", "null", "~", ".inf"];
    let syntax = ["a: b", "a #b", "[a, b]", "*a", " a ", "\"a\\\"", "it's", "a\nb\r\tc", "--- a"];
    let unprintable = ["a\0\u{1b}\u{7f}\u{85}\u{9b}b", "a\u{2028}\u{202e}b", "\u{feff}a\u{fffe}\u{ffff}"];
    let printable = ["plain-word.yaml", "größe → 任务 😀", "a\u{a0}b\u{200b}"];

    for text in [other_types.as_slice(), &syntax, &unprintable, &printable].concat() {
        for written in [yaml::quoted(text), yaml::scalar(text)] {
            assert!(!written.contains(is_obeyed), "{written:?}");
            let parsed: String = serde_yaml::from_str(&written).expect("valid YAML");
            assert_eq!(parsed, text);

            // A scenario keeps every text on one line.
            let (_, list) = ScenarioFile::setting("name", &format!("[{written}]")).expect("valid YAML");
            let items: Vec<_> = list.items().iter().map(Node::text).collect();
            assert_eq!(items, [Some(one_line(text).as_ref())], "{written}");
        }
    }
}

#[test]
fn only_simple_words_go_without_quotes() {
    assert_eq!(yaml::scalar("out/self_claim-2.yaml"), "out/self_claim-2.yaml");
    // YAML 1.1 reads this word as a boolean.
    assert_eq!(yaml::scalar("on"), "\"on\"");
    assert_eq!(yaml::scalar("a → b"), "\"a → b\"");
}
