//! Time to choose a reply for a request that matches none exactly, including the hashing of the request. The targets are
//! 2 ms among 10,000 replies, and at most three times as long as among 1,000. The exit code is 1 if one is missed.

#![expect(clippy::disallowed_types, reason = "a benchmark reads the clock")]

use std::fmt::Write as _;
use std::hint::black_box;
use std::process::ExitCode;
use std::time::Instant;

use brooks::internal::recorder::RecordedProgram;
use brooks::internal::replies::{Exchange, Provider, ReplyCollector, ReplyFile, Request, RunConditions};
use brooks::internal::secrets::Secrets;
use brooks::internal::trace::import::response_usage;
use serde_json::json;

const PATH: &str = "/v1/chat/completions";
const SALT: &str = "salt";
const REQUESTS: usize = 1000;
const MAX_MILLISECONDS: f64 = 2.0;
const MAX_GROWTH: f64 = 3.0;

/// Returns a request with the words of a template, and then words of its own.
fn request(number: usize, (template_words, own_words): (usize, usize), stamp: &str) -> String {
    let mut prompt = stamp.to_owned();
    for word in 0..template_words {
        let _ = write!(prompt, " rule{word}");
    }
    for word in 0..own_words {
        let _ = write!(prompt, " w{number}x{word}");
    }
    json!({ "model": "m", "messages": [{ "role": "user", "content": prompt }] }).to_string()
}

fn file(replies: usize, words: (usize, usize)) -> ReplyFile {
    let exchanges = (0..replies).map(|number| {
        let message = json!({
            "start": number, "duration_s": 1, "first_byte_s": 1, "status": 200, "path": PATH, "content_type": "",
            "request": request(number, words, "Monday"), "reply": "{}", "environment": {},
        });
        Exchange::parse(SALT, message.to_string().as_bytes(), response_usage).expect("a valid message")
    });
    let totals = RecordedProgram::from_events(response_usage, &mut |_| Ok(())).expect("no events").totals();
    let mut collector = ReplyCollector::new(SALT.to_owned(), &[], Secrets::default());
    collector.add_run(None, &totals, &[], exchanges.collect());
    let mut bytes = Vec::new();
    collector.write(&mut bytes).expect("memory takes it");
    ReplyFile::read(&mut bytes.as_slice()).expect("a valid file")
}

/// Returns the median.
fn milliseconds(replies: usize, words: (usize, usize)) -> f64 {
    let file = file(replies, words);
    let mut provider = Provider::new(&file, &RunConditions::as_recorded(1));
    let mut times = Vec::new();
    for number in (0..replies).step_by(replies / REQUESTS) {
        let body = request(number, words, "Tuesday");
        let started = Instant::now();
        let mut request = Request::new(SALT, PATH, body.as_bytes()).expect("a valid request");
        black_box(provider.decide(&file, &mut request, 0.0));
        times.push(started.elapsed().as_secs_f64() * 1000.0);
    }
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}

fn main() -> ExitCode {
    let mut is_met = true;
    for (name, words) in [("prompts of 1,000 words", (700, 300)), ("prompts of 50 words", (48, 2))] {
        let few = milliseconds(1000, words);
        let many = milliseconds(10_000, words);
        println!("{name}: {few:.3} ms among 1,000 replies, {many:.3} ms among 10,000, {:.1} times as long", many / few);
        is_met &= many <= MAX_MILLISECONDS && many <= MAX_GROWTH * few;
    }
    if is_met { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
