//! Secrets in replies and labels are masked, and ordinary text is not. All keys here are made up.

use std::collections::BTreeSet;

use brooks::internal::recorder::RecordedTotals;
use brooks::internal::replies::{Exchange, ReplyCollector};
use brooks::internal::secrets::{LabelMask, Secrets, is_mask_of};
use brooks::internal::trace::import::response_usage;
use serde_json::{Value, json};

const KEY: &str = "sk-proj-MADEUP0123456789abcdefghij";

/// Returns the body that is stored for a reply. `more` has further fields of the hook's message.
fn stored(reply: &str, more: &Value) -> String {
    let mut message = json!({
        "start": 0, "duration_s": 1, "first_byte_s": 1, "status": 200, "path": "/v1/chat/completions",
        "content_type": "", "request": r#"{"model": "m", "messages": []}"#, "reply": reply, "environment": {},
    });
    message.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let exchange = Exchange::parse("salt", message.to_string().as_bytes(), response_usage).unwrap();

    let mut collector = ReplyCollector::new("salt".to_owned(), &[], Secrets::default());
    collector.add_run(None, &RecordedTotals::default(), &[], vec![exchange]);
    let mut bytes = Vec::new();
    collector.write(&mut bytes).unwrap();
    let line: Value = serde_json::from_str(String::from_utf8(bytes).unwrap().lines().nth(1).unwrap()).unwrap();
    line["body"].as_str().unwrap().to_owned()
}

fn chat(text: &str) -> String {
    json!({ "choices": [{ "message": { "content": text } }] }).to_string()
}

fn stars(secret: &str) -> String {
    "*".repeat(secret.len())
}

#[test]
fn keys_of_known_shapes_are_masked_in_a_reply() {
    for (prefix, rest) in [
        ("sk-ant-api03-", "MADEUP0123456789abcdefghij"),
        ("AIza", "Made-Up01234-abcdefghi_JKLMNOP-5678"),
        ("AKIA", "MADEUPMADEUP0123"),
        ("ghp_", "madeup0123456789madeup0123456789abcd"),
        ("xoxb-", "1234567890-MADEUP0123456789"),
        ("eyJ", "hbGciOiJub25lIn0.bWFkZSB1cA.c2lnbmF0dXJl"),
    ] {
        let key = format!("{prefix}{rest}");
        assert_eq!(stored(&chat(&format!("Use {key}.")), &json!({})), chat(&format!("Use {}.", stars(&key))));
    }

    let content = "\nTUFERSBVUCBNQURFIFVQIE1BREUgVVA=\nTUFERSBVUA==\n";
    let pem = |content: &str| format!("-----BEGIN RSA PRIVATE KEY-----{content}-----END RSA PRIVATE KEY----- Done");
    assert_eq!(stored(&chat(&pem(content)), &json!({})), chat(&pem(&stars(content))));
}

#[test]
fn credentials_of_the_request_and_the_environment_are_masked_in_a_reply() {
    let secret = "made\"up-0123456789";
    for source in [
        json!({ "headers": [["Authorization", format!("Bearer {secret}")]] }),
        json!({ "headers": [["authorization", "Basic Ym9iOm1hZGUidXAtMDEyMzQ1Njc4OQ=="]] }),
        json!({ "headers": [["x-goog-api-key", secret]] }),
        json!({ "address": format!("/v1/chat/completions?alt=sse&key={secret}") }),
        json!({ "environment": { "PGPASSWORD": secret } }),
        json!({ "environment": { "SEARCH_KEYS": format!("other-0123456789-key, {secret}") } }),
    ] {
        assert_eq!(
            stored(&chat(&format!("a {secret} b")), &source),
            chat(&format!("a {} b", stars(secret))),
            "{source}"
        );
        // The arguments of a tool call are escaped twice.
        assert!(!stored(&chat(&json!({ "key": secret }).to_string()), &source).contains("0123"), "{source}");
    }
}

#[test]
fn ordinary_text_stays_in_a_reply() {
    let text = "anything: sk-learn-compatible-estimators, risk-0123456789abcdefgh, xai-grok-4-fast-reasoning, \
                hf_hub_download_with_retry, http://host:8000/users/bob@example.org, /home/someone/projects/one";
    let source = json!({
        "headers": [["authorization", "Bearer anything"]],
        "environment": { "PWD": "/home/someone/projects/one", "KEY_FILE": "/home/someone/projects", "A_KEY": "users" },
    });
    assert_eq!(stored(&chat(text), &source), chat(text));
}

#[test]
fn key_is_masked_wherever_a_stream_cuts_it() {
    let stream = |text: &str, size: usize| {
        let mut events = Vec::new();
        for piece in text.as_bytes().chunks(size) {
            // The pieces of two choices alternate.
            for (index, piece) in [str::from_utf8(piece).unwrap(), "other"].into_iter().enumerate() {
                events.push(format!(
                    "data: {}\n\n",
                    json!({ "choices": [{ "index": index, "delta": { "content": piece } }] })
                ));
            }
        }
        events.concat() + "data: [DONE]\n\n"
    };
    for size in [1, 3, 7, 30] {
        let masked = stored(&stream(&format!("It is {KEY}, I think"), size), &json!({}));
        assert_eq!(masked, stream(&format!("It is {}, I think", stars(KEY)), size));
    }
}

#[test]
fn key_is_masked_in_tokens_in_names_of_fields_and_in_plain_text() {
    let tokens = json!({ "content": [{ "bytes": KEY.as_bytes() }] });
    let reply = json!({ "choices": [{ "text": KEY, "logprobs": tokens }], "arguments": { KEY: 1 } });
    let expected = json!({ "choices": [{ "text": stars(KEY), "logprobs": null }], "arguments": { stars(KEY): 1 } });
    assert_eq!(stored(&reply.to_string(), &json!({})), expected.to_string());
    assert_eq!(stored(KEY, &json!({})), stars(KEY));
}

#[test]
fn secrets_in_a_command_are_masked() {
    let secrets = Secrets::default();
    let mask = LabelMask::new(&secrets, &BTreeSet::new());
    for (masked, secret) in [
        ("API_KEY=[masked] ./job", KEY),
        ("DB_PASS=[masked] ./job", "abc"),
        ("./job --api-key [masked] -v", "madeup0123"),
        ("./job --password='[masked]'", "a&b"),
        ("curl -H 'Authorization: Bearer [masked]' host", "madeup0123"),
        ("curl -u bob:[masked] https://host/?a=1&token=[masked]&b=2", "madeup0123"),
        ("./job postgres://bob:[masked]@db/name", "p@ss"),
        ("./job redis://:[masked]@db", "a/b"),
        ("git clone https://[masked]@host/a", "madeup0123456789abcd"),
        ("./job --max-tokens 100000000 --sort-key name --password $PASSWORD --key-file /etc/keys/key0.pem", ""),
    ] {
        let command = masked.replace("[masked]", secret);
        assert_eq!(mask.apply(&command), masked);
        assert_eq!(mask.apply(masked), masked);
        assert!(is_mask_of(masked, &command), "{command}");
        assert!(!is_mask_of(masked, &format!("{command} --fast")), "{command}");
    }
}
