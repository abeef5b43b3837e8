use serde_json::{Value, json};

use super::Hashes;
use crate::recorder::ReplyMatch::{Borrowed, Exact, Similar};
use crate::replies::tests::{Rehearsal, SALT, chat, document, parsed, research, with};
use crate::replies::{Provider, ReplyFile, RunConditions};

/// Returns a rehearsal from a file of format 1, which has a reply to each request.
fn rehearsal(requests: &[Value]) -> Rehearsal {
    let run = json!({ "size": 1, "peak": 1, "replies": requests.len() });
    let mut lines = vec![json!({ "replies": 1, "salt": SALT, "runs": [run], "variables": [], "limits": {} })];
    for request in requests.iter().map(parsed) {
        let Hashes { form, phrases } = Hashes::new(SALT, &request);
        lines.push(json!({
            "model": "m", "exact": format!("{:016x}", request.exact), "form": format!("{form:016x}"),
            "turn": request.turn, "phrases": phrases.iter().rev().take(64).collect::<Vec<_>>(), "request_bytes": 9,
            "status": 200, "failed": false, "content_type": "", "first_byte_s": 1, "duration_s": 1,
            "input_tokens": 0, "cached_tokens": 0, "output_tokens": 0, "body": "{}",
        }));
    }

    let text = lines.iter().map(Value::to_string).collect::<Vec<_>>().join("\n");
    let file = ReplyFile::read(&mut text.as_bytes()).unwrap();
    assert!(file.reveals_prompts());
    let provider = Provider::new(&file, &RunConditions::as_recorded(1));
    Rehearsal { text, file, provider }
}

#[test]
fn hashes_never_change() {
    let request = parsed(&with(chat("Two words, 世界"), "tools", json!([{ "function": { "name": "search" } }])));
    let Hashes { form, mut phrases } = Hashes::new(SALT, &request);
    phrases.sort_unstable();

    assert_eq!((request.exact, form), (0xd8c5_cf5b_814a_057e, 0x5bfa_12ec_e4ee_3297));
    assert_eq!(phrases, [1_492_630_180, 3_053_014_423, 4_117_289_657, 4_215_245_538]);
}

#[test]
fn recorded_request_gets_its_own_reply() {
    let mut rehearsal = rehearsal(&[chat("one"), chat("two")]);

    assert_eq!(rehearsal.choose(&chat("two")), Some((1, Exact)));
    assert_eq!(rehearsal.choose(&chat("two")), Some((1, Borrowed)));
    assert_eq!(rehearsal.choose(&with(chat("two"), "max_tokens", json!(50))), None);
}

#[test]
fn edited_prompt_gets_the_reply_of_its_document() {
    for own_words in [1, 200] {
        let mut rehearsal = rehearsal(&(0..30).map(|number| chat(&document(number, own_words))).collect::<Vec<_>>());

        for number in (0..30).rev() {
            let edited = chat(&format!("It is noon. {}", document(number, own_words)));
            assert_eq!(rehearsal.choose(&edited), Some((number, Similar)));
        }
    }
}

#[test]
fn new_requests_rotate_within_their_turn() {
    let mut rehearsal = rehearsal(&[research(0, 0), research(0, 1), research(1, 0), research(1, 1)]);

    let chosen = [2, 3, 4].map(|researcher| rehearsal.choose(&research(researcher, 1)).unwrap().0);
    assert_eq!(chosen, [1, 3, 1]);
}
