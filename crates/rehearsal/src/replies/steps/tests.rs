use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::calls::StepChange;
use crate::recorder::ReplyMatch::{Borrowed, Exact};
use crate::replies::first_format::Hashes;
use crate::replies::hash::word_hash;
use crate::replies::tests::{Rehearsal, SALT, call, chat, parsed, with};
use crate::replies::{Conduct, Decision, Difference, Provider, ReplyFile, ReplyFileError, RunConditions};

const DEBATER: &str = "Argue your own view.";

fn ask(system: &str, user: &str) -> Value {
    json!({ "model": "m", "messages": [{ "role": "system", "content": system }, { "role": "user", "content": user }] })
}

/// Returns a reply of 20 tokens.
fn says(text: &str) -> String {
    json!({ "choices": [{ "message": { "content": text } }], "usage": { "completion_tokens": 20 } }).to_string()
}

/// Returns a text that shares no word with that of another number below 26.
fn speech(number: usize) -> String {
    let letter = char::from(b'a' + number as u8);
    ["first", "second", "third", "fourth", "fifth"].map(|word| format!("{word}{letter}")).join(" ")
}

fn in_step(step: &str, request: &Value, text: &str) -> Value {
    with(call(request, &says(text)), "step", json!(step))
}

impl Rehearsal {
    fn differences(&mut self, request: &Value) -> Vec<Difference> {
        match self.decide(request, 0.0) {
            Decision::NoReply(mismatch) => mismatch.differences,
            _ => Vec::new(),
        }
    }

    fn position(&mut self, request: &Value) -> usize {
        self.choose(request).unwrap().0
    }

    /// Returns the step of each group of calls, with its change.
    fn steps(&self) -> Vec<(String, Option<StepChange>)> {
        let groups = self.provider.steps(&self.file).groups.into_iter();
        groups
            .map(|label| label.map_or((String::new(), Some(StepChange::New)), |label| (label.name, label.change)))
            .collect()
    }
}

/// Three rounds and a judge. `answer` returns the number of a speech, given the step, the agent and the request.
fn debate(order: &[usize], wording: &str, answer: &mut dyn FnMut(&str, usize, Value) -> usize) -> Vec<BTreeSet<usize>> {
    let mut rounds = Vec::new();
    let mut seen = String::new();
    for _ in 0..3 {
        let request = |agent| ask(&format!("You are debater {agent}. {wording}"), &format!("Batteries?\n{seen}"));
        let speeches: Vec<usize> = order.iter().map(|&agent| answer("debater", agent, request(agent))).collect();
        seen = speeches.iter().map(|&number| speech(number)).collect::<Vec<_>>().join("\n");
        rounds.push(speeches.into_iter().collect());
    }
    answer("judge", 0, ask("You are the judge.", &seen));
    rounds
}

/// Records four debaters whose threads start out of order.
fn recorded_debate() -> Rehearsal {
    let mut calls = Vec::new();
    debate(&[2, 0, 3, 1], DEBATER, &mut |step, agent, request| {
        let task = calls.len() / 4 * 4 + agent;
        calls.push(with(in_step(step, &request, &speech(calls.len())), "task", json!(task)));
        calls.len() - 1
    });
    Rehearsal::new(&calls)
}

#[test]
fn rewording_changes_no_round_at_any_size_or_order() {
    for order in [&[0, 1][..], &[1, 0], &[3, 1, 0, 2], &[5, 4, 3, 2, 1, 0], &[7, 0, 6, 1, 5, 2, 4, 3]] {
        let [before, after] = [DEBATER, "Make the best case for what you hold."].map(|wording| {
            let mut rehearsal = recorded_debate();
            debate(order, wording, &mut |_, _, request| rehearsal.position(&request))
        });
        assert_eq!(before, after, "{order:?}");
    }
}

#[test]
fn swap_gives_every_call_another_reply_even_if_it_is_reworded() {
    for verb in ["Describe", "Depict"] {
        let calls = [0, 1, 2].map(|item| call(&chat(&format!("Describe item {item}")), &says(&speech(item))));
        let mut rehearsal = Rehearsal::new(&calls);
        let conditions = RunConditions { swapped_steps: BTreeSet::from([0]), ..RunConditions::as_recorded(1) };
        rehearsal.provider = Provider::new(&rehearsal.file, &conditions);

        let positions = [0, 1, 2].map(|item| rehearsal.position(&chat(&format!("{verb} item {item}"))));
        assert_eq!(positions, [1, 2, 0], "{verb}");
    }
}

#[test]
fn planner_is_told_the_size_but_a_numbered_reviewer_is_not() {
    let calls = ["Ask 3", "Work", "Work"].map(|prompt| call(&chat(prompt), "{}"));
    for (second, start_s, told_step) in [("Work", 2.0, Some(0)), ("Ask 5", 2.0, None), ("Work", 0.0, None)] {
        let mut rehearsal = Rehearsal::from_runs(&[(3, &calls[..])], &[], None);
        rehearsal.provider = Provider::new(&rehearsal.file, &RunConditions::as_recorded(6));
        for (prompt, now_s) in [("Ask 6", 0.0), (second, start_s), ("Work", 4.0)] {
            rehearsal.decide(&chat(prompt), now_s);
        }

        assert_eq!(
            rehearsal.provider.conduct().step_told_size(6, 3, &Conduct::default()),
            told_step,
            "{second} at {start_s}"
        );
    }
}

#[test]
fn only_the_reworded_step_has_changed_at_any_size() {
    for size in [2, 4, 8] {
        for (wording, change) in [(DEBATER, None), ("Argue your best view.", Some(StepChange::Prompt))] {
            let mut rehearsal = recorded_debate();
            debate(&(0..size).collect::<Vec<_>>(), wording, &mut |_, _, request| rehearsal.position(&request));

            assert_eq!(rehearsal.steps(), [("debater".to_owned(), change), ("judge".to_owned(), None)], "{size}");
            assert_eq!(rehearsal.provider.repeated_run(&rehearsal.file).is_some(), size == 4);
        }
    }
}

#[test]
fn shared_words_are_compared_only_at_the_recorded_number_of_calls() {
    let regions = ["north Spain", "north Italy", "south Chile"];
    let calls = regions.map(|region| call(&chat(&format!("Describe {region}")), "{}"));
    for (verb, count, change) in [("Describe", 2, None), ("Describe", 3, None), ("Depict", 3, Some(StepChange::Prompt))]
    {
        let mut rehearsal = Rehearsal::new(&calls);
        for region in &regions[..count] {
            rehearsal.position(&chat(&format!("{verb} {region}")));
        }
        assert_eq!(rehearsal.steps()[0].1, change, "{verb} {count}");
    }
}

#[test]
fn new_step_borrows_and_is_named_as_new_even_if_it_comes_first() {
    let mut rehearsal = Rehearsal::new(&[in_step("writer", &ask("Write a report.", "Go"), "Done")]);

    assert_eq!(rehearsal.position(&ask("Check every claim.", "Go")), 0);
    assert_eq!(rehearsal.choose(&ask("Write a report.", "Go")), Some((0, Borrowed)));
    assert_eq!(rehearsal.steps(), [(String::new(), Some(StepChange::New)), ("writer".to_owned(), None)]);
}

#[test]
fn call_path_finds_the_step_of_a_prompt_without_a_known_word() {
    let code = |function: &str, line: u32| json!([["team.py", function, line]]);
    let calls = ["plan", "write"].map(|step| with(in_step(step, &chat(step), "Done"), "code", code(step, 1)));
    let mut rehearsal = Rehearsal::new(&calls);

    let mut request = parsed(&chat("Anything else"));
    request.code = serde_json::from_value(code("write", 7)).unwrap();
    let decision = rehearsal.provider.decide(&rehearsal.file, &mut request, 0.0);
    assert!(matches!(decision, Decision::Reply { position: 1, .. }), "{decision:?}");
}

#[test]
fn pool_whose_system_prompts_are_data_is_one_step_with_its_own_replies() {
    let requests: Vec<Value> = (0..20).map(|number| ask(&speech(number), "Summarise")).collect();
    let mut rehearsal = Rehearsal::new(&requests.iter().map(|request| call(request, "{}")).collect::<Vec<_>>());

    for number in (0..20).rev() {
        assert_eq!(rehearsal.choose(&with(requests[number].clone(), "max_tokens", json!(99))), Some((number, Exact)));
    }
    rehearsal.position(&ask(&speech(21), "Summarise"));
    assert_eq!(rehearsal.steps(), [("step 1".to_owned(), None)]);
}

#[test]
fn reworded_prompt_gets_the_reply_with_the_id_of_its_item() {
    let reply = |item: usize| says(&json!({ "id": format!("doc-{item}"), "label": "spam" }).to_string());
    let mut rehearsal = Rehearsal::new(&[0, 1, 2].map(|item| call(&chat(&format!("Label doc-{item}.")), &reply(item))));

    assert_eq!([2, 0, 1, 7].map(|item| rehearsal.position(&chat(&format!("Classify doc-{item}.")))), [2, 0, 1, 0]);
}

#[test]
fn reworded_call_continues_the_chain_that_it_quotes() {
    let mut calls = Vec::new();
    for task in 0..3 {
        let draft = in_step("draft", &ask("Draft a section.", &task.to_string()), &speech(task));
        let refine = in_step("refine", &chat(&format!("Tighten: {}", speech(task))), "Done");
        calls.extend([draft, refine].map(|call| with(call, "task", json!(task))));
    }
    let mut rehearsal = Rehearsal::new(&calls);
    for task in 0..3 {
        rehearsal.position(&ask("Draft a section.", &task.to_string()));
    }

    assert_eq!([2, 0, 1].map(|task| rehearsal.position(&chat(&format!("Shorten: {}", speech(task))))), [5, 1, 3]);
}

#[test]
fn seed_shuffles_only_the_reuse_of_replies() {
    let mut rehearsal = Rehearsal::new(&(0..8).map(|number| call(&chat(&speech(number)), "{}")).collect::<Vec<_>>());
    rehearsal.provider = Provider::new(&rehearsal.file, &RunConditions { seed: 5, ..RunConditions::as_recorded(1) });

    let first: Vec<usize> = (0..8).map(|_| rehearsal.position(&chat("New"))).collect();
    let mut second: Vec<usize> = (0..8).map(|_| rehearsal.position(&chat("New"))).collect();
    assert!(first.is_sorted() && !second.is_sorted(), "{first:?} {second:?}");
    second.sort_unstable();
    assert_eq!(first, second);
}

fn schema(name: &str, field: &str, rule: &Value) -> Value {
    let schema = json!({ "title": name, "type": "object", "properties": { field: rule } });
    json!({ "type": "json_schema", "json_schema": { "name": name, "schema": schema } })
}

fn tools(names: &[&str], description: &str) -> Value {
    names.iter().map(|name| json!({ "function": { "name": name, "description": description } })).collect()
}

#[test]
fn no_reply_names_the_one_thing_that_differs() {
    let format = schema("response", "finding", &json!({ "type": "string" }));
    let recorded = with(with(chat("one"), "tools", tools(&["ask_1"], "Asks")), "response_format", format);
    let mut rehearsal = Rehearsal::new(&[call(&recorded, &says("Hi"))]);
    let setting = |name: &str| Difference::Setting(name.to_owned());

    for (key, value, difference) in [
        ("model", json!("other"), Difference::Model { recorded: Some("m".to_owned()) }),
        ("tools", tools(&["write"], "Asks"), Difference::Tools),
        ("tools", tools(&["ask_1", "ask_2"], "Asks"), Difference::ToolCount { recorded: 1, now: 2 }),
        ("response_format", schema("response", "verdict", &json!({ "type": "string" })), Difference::Schema),
        ("response_format", schema("response", "finding", &json!({ "type": "integer" })), Difference::Schema),
        ("generationConfig", json!({ "response_json_schema": { "properties": { "a": {} } } }), Difference::Schema),
        ("generationConfig", json!({ "maxOutputTokens": 5 }), Difference::CapTooLow { cap: 5, tokens: 20 }),
        ("generationConfig", json!({ "max_output_tokens": 5 }), Difference::CapTooLow { cap: 5, tokens: 20 }),
        ("generation_config", json!({ "thinking_level": "high" }), setting("thinking_level")),
        ("toolConfig", json!({ "functionCallingConfig": { "mode": "ANY" } }), setting("tool_config")),
        ("stream", json!(true), setting("stream")),
        ("stream_options", json!({ "include_usage": true }), setting("include_usage")),
        ("reasoning_effort", json!("high"), setting("reasoning_effort")),
        ("thinking", json!({ "budget_tokens": 2000 }), setting("thinking")),
        ("think", json!(false), setting("think")),
        ("n", json!(3), setting("n")),
        ("logprobs", json!(true), setting("logprobs")),
        ("service_tier", json!("flex"), setting("service_tier")),
        ("cache_control", json!({ "type": "ephemeral" }), setting("cache_control")),
        ("system", json!([{ "text": "Hi", "cache_control": { "type": "ephemeral" } }]), setting("cache_control")),
    ] {
        assert_eq!(rehearsal.differences(&with(recorded.clone(), key, value)), [difference], "{key}");
    }
    for (key, value) in [
        ("stream", json!(false)),
        ("temperature", json!(1)),
        ("max_tokens", json!(50)),
        ("tools", tools(&["ask_2"], "Consults")),
        ("response_format", schema("Renamed", "finding", &json!({ "type": "string", "description": "New" }))),
    ] {
        assert!(rehearsal.choose(&with(recorded.clone(), key, value)).is_some(), "{key}");
    }
}

#[test]
fn forced_tool_may_be_renamed_with_its_class() {
    let request = |class: &str| {
        let tool = json!({ "name": class, "input_schema": { "properties": { "name": {}, "input": {} } } });
        with(with(chat("Plan"), "tools", json!([tool])), "tool_choice", json!({ "type": "tool", "name": class }))
    };
    let reply =
        |class: &str| json!({ "content": [{ "name": class, "input": { "name": "Ann", "input": 1 } }] }).to_string();
    let mut rehearsal = Rehearsal::new(&[call(&request("Plan"), &reply("Plan"))]);

    assert_eq!(rehearsal.body(&request("StudyPlan")), reply("StudyPlan"));
}

#[test]
fn credentials_of_tools_are_not_a_part_of_the_step() {
    let request = |token: &str| {
        let hosted =
            json!({ "type": "mcp", "server_label": "docs", "authorization": token, "headers": { "x": token } });
        let server =
            json!({ "name": "wiki", "url": format!("https://wiki.test/{token}"), "authorization_token": token });
        with(with(chat("one"), "tools", json!([hosted])), "mcp_servers", json!([server]))
    };

    assert_eq!(Rehearsal::new(&[call(&request("monday"), "{}")]).choose(&request("tuesday")), Some((0, Exact)));
}

#[test]
fn cap_may_rise_unless_a_reply_has_reached_it() {
    let capped = |cap: u32| with(chat("one"), "max_tokens", json!(cap));
    let cut_off = json!({ "choices": [{ "finish_reason": "length" }] }).to_string();

    assert_eq!(Rehearsal::new(&[call(&capped(50), &says("Hi"))]).choose(&capped(500)), Some((0, Exact)));
    let mut rehearsal = Rehearsal::new(&[call(&capped(50), &says("Hi")), call(&capped(50), &cut_off)]);
    assert_eq!(rehearsal.differences(&capped(500)), [Difference::CapWasReached]);
    assert_eq!(rehearsal.differences(&capped(50)), []);
}

#[test]
fn reply_that_picks_an_absent_agent_is_skipped_or_refused() {
    for names in [["critic_0", "critic_1", "critic_10"], ["Ann", "Bob", "Data Analyst"]] {
        for form in ["NAME", "NAME.", r#"{"next": "NAME"}"#] {
            let select = |team: &[&str], turn: usize| chat(&format!("Turn {turn}. Pick one of [{}].", team.join(", ")));
            let calls = [2, 1].map(|pick| call(&select(&names, pick), &says(&form.replace("NAME", names[pick]))));
            let mut rehearsal = Rehearsal::new(&calls);

            assert_eq!([0, 1].map(|turn| rehearsal.position(&select(&names[..2], turn))), [1, 1]);
            assert_eq!(rehearsal.differences(&select(&names[..1], 0)), [Difference::AbsentName(names[2].to_owned())]);
        }
    }
}

#[test]
fn reply_that_copies_from_its_own_data_fits_other_data() {
    let calls = ["Paris", "Rome"].map(|city| call(&chat(&format!("Extract the city: {city}")), &says(city)));

    for recorded in [&calls[..], &calls[..1]] {
        assert_eq!(Rehearsal::new(recorded).position(&chat("Extract the city: Oslo")), 0);
    }
}

#[test]
fn reply_that_an_enum_forbids_is_skipped() {
    let route =
        |names: &[&str]| with(chat("Route"), "response_format", schema("Route", "next", &json!({ "enum": names })));
    let calls = ["c", "a"].map(|name| call(&route(&["a", "b", "c"]), &says(&json!({ "next": name }).to_string())));
    let mut rehearsal = Rehearsal::new(&calls);

    assert_eq!(rehearsal.position(&route(&["a", "b"])), 1);
    assert_eq!(rehearsal.differences(&route(&["b"])), [Difference::AbsentName("c".to_owned())]);
}

/// Returns every number and every hexadecimal text in a file.
fn stored_numbers(text: &str) -> BTreeSet<u64> {
    let pieces = text.split(|letter: char| !letter.is_ascii_hexdigit());
    pieces.flat_map(|piece| [piece.parse().ok(), u64::from_str_radix(piece, 16).ok()]).flatten().collect()
}

/// Format 1 gave a prompt away from its last word backwards: each right guess was confirmed by a hash. Here the attacker
/// even knows each true ending, and hashes it in every way in which either format hashes a text.
#[test]
fn no_part_of_a_prompt_can_be_confirmed_from_the_file() {
    let prompt = "Patient Mara Quill born 14 03 1981 has diabetes and her card is 4000 1234 5678 9010";
    let text = Rehearsal::new(&[call(&ask(prompt, prompt), &says("ok"))]).text;
    let stored = stored_numbers(&text);

    let words: Vec<&str> = prompt.split(' ').collect();
    for guess in (1..words.len()).flat_map(|length| words.windows(length)).map(|part| part.join(" ")) {
        let request = parsed(&ask(&guess, &guess));
        let mut hashes: BTreeSet<u64> = Hashes::new(SALT, &request).phrases.into_iter().map(u64::from).collect();
        hashes.extend([request.exact, request.prompt.whole, word_hash(&guess.to_lowercase()).into()]);
        assert!(hashes.is_disjoint(&stored), "{guess}");
    }

    // No hash belongs to a part, because a longer prompt has no more of them.
    let longer = format!("{prompt} {}", speech(0));
    let keys = |text: &str| text.matches([',', ':']).count();
    assert_eq!(keys(&text), keys(&Rehearsal::new(&[call(&ask(&longer, &longer), &says("ok"))]).text));
    assert!(words.iter().all(|word| word.len() < 5 || !text.contains(word)));
}

#[test]
fn hashes_of_format_2_never_change() {
    let mut request = with(ask("Answer in two words, 世界", "Hello 42"), "tools", tools(&["search_1"], "Finds"));
    request["response_format"] = schema("Plan", "steps", &json!({ "type": "array" }));
    let text = Rehearsal::new(&[with(call(&request, "{}"), "code", json!([["team.py", "plan", 3]]))]).text;
    let lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();

    let settings = json!({ "schema": "efc6da927f337fb5", "tools": "57b48a6ee06e6844" });
    let step = json!({
        "name": "step 1", "shape": { "endpoint": "chat/completions", "model": "m", "tool_count": 1, "settings": settings },
        "functions": 49900, "lines": 7834, "openings": [52586],
        "wordings": [{ "calls": 1, "shared": [31465, null], "constant": [7938, 28409] }],
    });
    assert_eq!(lines[0]["steps"][0], step);
    assert_eq!(lines[1]["place"]["prompt"], "328dea761bd5dcdc");
}

#[test]
fn byte_order_mark_is_ignored_and_joined_files_are_refused() {
    let text = Rehearsal::new(&[call(&chat("one"), "{}")]).text;
    let read = |text: String| ReplyFile::read(&mut text.as_bytes());

    let marked = format!("\u{feff}{text}");
    let line = read(marked.clone()).unwrap().replies()[0].line.clone();
    assert!(marked[line.start as usize..].starts_with("{\"model\""));
    for (joined, number) in [(text.repeat(2), 3), (marked.repeat(2), 3), (format!("{}{text}", text.trim_end()), 2)] {
        assert!(matches!(read(joined), Err(ReplyFileError::Joined { line }) if line == number));
    }
}
