//! Records and rehearses a real Python program, through this crate alone. `BROOKS_PYTHON` names the interpreter.

#![cfg(target_os = "linux")]
#![allow(clippy::disallowed_methods, reason = "these tests run programs")]

use std::ffi::OsString;
use std::fs::File;
use std::io::BufReader;
use std::net::TcpStream;
use std::process::Command;
use std::sync::{Arc, LazyLock, Mutex};

use brooks_base::calls::Axes;
use brooks_base::secrets::Secrets;
use brooks_formats::trace::import::response_usage;
use brooks_rehearsal::clock::Jumps;
use brooks_rehearsal::launch::{Catalogue, HookFolder, LaunchError, ReplyReceiver};
use brooks_rehearsal::recorder::{RecordedProgram, StepNames};
use brooks_rehearsal::replies::{ReplyCollector, ReplyFile, RunConditions};
use brooks_rehearsal::runner::{Combination, CopyPlan, Distrust, Event, Outcome, Rehearsal, Settings};
use brooks_rehearsal::stand_in::Replies;
use brooks_rehearsal::stand_in::local_server::LocalServer;
use brooks_rehearsal::stand_in::wire::{self, Response};
use serde_json::{Value, json};

const CATALOGUE: Catalogue = Catalogue { read_usage: response_usage, has_own_price: |_, _| false };
const SALT: &str = "salt";
const RECORDED_SIZE: u32 = 3;
/// The time of every recorded call.
const CALL_S: f64 = 100.0;

/// The agents speak in two rounds, and meet after each call. The pool has four threads, so a fifth agent never comes.
const TEAM: &str = r#"
import json, random, sys, threading, time, urllib.request
from concurrent.futures import ThreadPoolExecutor
url, size, longest_pause = sys.argv[1], int(sys.argv[2]), float(sys.argv[3])
meeting = threading.Barrier(size)
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
def speak(agent):
    time.sleep(random.uniform(0, longest_pause))
    body = {"model": "model", "messages": [{"role": "user", "content": f"You are agent {agent}."}]}
    opener.open(url, json.dumps(body).encode()).read()
    meeting.wait()
with ThreadPoolExecutor(4) as pool:
    for _ in range(2):
        list(pool.map(speak, range(size)))
"#;

struct Recording {
    /// The command without the size and the pause.
    words: Vec<OsString>,
    replies: Arc<Replies>,
}

/// All tests share it, because it sets the working folder of the process.
static RECORDING: LazyLock<Recording> = LazyLock::new(record);

fn answer(mut stream: &TcpStream) {
    let mut reader = BufReader::new(stream);
    while let Some(head) = wire::read_head(&mut reader) {
        wire::read_body(&mut reader, &head).unwrap();
        let choice = json!({ "finish_reason": "stop", "message": { "role": "assistant", "content": "I agree." } });
        let reply = json!({ "choices": [choice], "usage": { "prompt_tokens": 20, "completion_tokens": 3 } });
        let headers = vec![("content-type".to_owned(), "application/json".to_owned())];
        Response { status: 200, headers, body: reply.to_string() }.send(&mut stream).unwrap();
    }
}

fn record() -> Recording {
    let python = std::path::absolute(std::env::var_os("BROOKS_PYTHON").expect("BROOKS_PYTHON is set")).unwrap();
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("rehearsed");
    // Otherwise each run would get a copy of the whole repository around it.
    std::fs::create_dir_all(folder.join(".git")).unwrap();
    std::env::set_current_dir(&folder).unwrap();
    std::fs::write("team.py", TEAM).unwrap();

    let model = LocalServer::start(|stream, _| answer(stream)).unwrap();
    let url = format!("http://127.0.0.1:{}/v1/chat/completions", model.port());
    let words: Vec<OsString> = vec![python.into(), "team.py".into(), url.into()];
    let mut command = Command::new(&words[0]);
    command.args(&words[1..]).args([RECORDED_SIZE.to_string(), "0".to_owned()]);

    let hooks = HookFolder::create().unwrap();
    hooks.add_hooks_to(&mut command).unwrap();
    let receiver = ReplyReceiver::start(SALT, &[], response_usage, &mut command).unwrap();
    assert!(command.status().unwrap().success());
    let mut calls = hooks.read(CATALOGUE).unwrap();
    calls.name_steps(&mut StepNames::default());

    let mut collector = ReplyCollector::new(SALT.to_owned(), &[], Secrets::default());
    collector.add_run(Some(RECORDED_SIZE), &calls.totals(), &calls.places(), receiver.finish().calls);
    let mut text = Vec::new();
    collector.write(&mut text).unwrap();
    std::fs::write("team.replies", with_known_times(&String::from_utf8(text).unwrap())).unwrap();

    let file = File::open("team.replies").unwrap();
    let index = ReplyFile::read(&mut BufReader::new(&file)).unwrap();
    Recording { words, replies: Arc::new(Replies { index, file: Mutex::new(file), read_usage: response_usage }) }
}

fn with_known_times(replies: &str) -> String {
    let mut lines = Vec::new();
    for line in replies.lines() {
        let mut object: Value = serde_json::from_str(line).unwrap();
        if let Some(runs) = object.get_mut("runs") {
            runs[0]["span_s"] = Value::Null;
        } else {
            object["duration_s"] = CALL_S.into();
        }
        lines.push(format!("{object}\n"));
    }
    lines.concat()
}

fn rehearse(sizes: &[u32], longest_pause_s: u32, threads: usize) -> Vec<Outcome> {
    let mut words = RECORDING.words.clone();
    words.extend(["{n}".into(), longest_pause_s.to_string().into()]);
    let is_in_place = false;
    let mut rehearsal = Rehearsal::new(Settings {
        words,
        program: 0,
        has_sizes: true,
        prepare: None,
        replies: Arc::clone(&RECORDING.replies),
        catalogue: CATALOGUE,
        copy_plan: CopyPlan::for_current_folder(is_in_place, Vec::new()).unwrap(),
        routes: None,
        jumps: Jumps::UntilContact,
        threads,
        verifies: false,
        is_interrupted: || false,
    });

    let combinations: Vec<Combination> = sizes.iter().copied().map(at_size).collect();
    let mut outcomes = Vec::new();
    let result: Result<(), LaunchError> = rehearsal.run_all(&combinations, &mut |event| {
        if let Event::Finished(_, run) = event {
            outcomes.push(run.outcome);
        }
        Ok(())
    });
    result.unwrap();
    assert_eq!(outcomes.len(), sizes.len());
    outcomes
}

fn at_size(size: u32) -> Combination {
    Combination {
        conditions: RunConditions::as_recorded(size),
        arguments: Axes::default(),
        axes: Axes::default(),
        repeat: 0,
    }
}

fn exact(outcome: &Outcome) -> &RecordedProgram {
    let Outcome::Finished(calls) = outcome else { panic!("the run has no result") };
    assert!(calls.label.unwrap().is_exact);
    calls
}

#[test]
#[ignore = "needs BROOKS_PYTHON"]
fn span_is_the_time_of_the_calls() {
    for (outcome, size) in rehearse(&[3, 4], 0, 2).iter().zip([3, 4]) {
        let totals = exact(outcome).totals();
        assert_eq!((totals.calls, totals.peak), (2 * size, size));
        assert!((totals.seconds - 2.0 * CALL_S).abs() < 1e-6, "{}", totals.seconds);
    }
}

#[test]
#[ignore = "needs BROOKS_PYTHON"]
fn random_pauses_repeat_on_any_number_of_threads() {
    let [alone, beside] = [1, 3].map(|threads| rehearse(&[3, 2, 4], 60, threads));
    for (one, other) in alone.iter().zip(&beside) {
        assert!(exact(one).totals().seconds > 2.0 * CALL_S);
        assert_eq!(exact(one).first_difference(exact(other)), None);
    }
}

#[test]
#[ignore = "needs BROOKS_PYTHON"]
fn deadlock_is_a_value_with_the_waiting_lines() {
    let outcomes = rehearse(&[5], 0, 1);
    let Outcome::Distrusted(Distrust::Stalled { quiet_seconds: None, places }) = &outcomes[0] else {
        panic!("the run has not stalled")
    };

    let meeting = TEAM.lines().position(|line| line.contains("meeting.wait()")).unwrap() + 1;
    let waiting = places.iter().find(|(place, _)| place.line as usize == meeting);
    assert_eq!(waiting.map(|(_, &threads)| threads), Some(4));
}
