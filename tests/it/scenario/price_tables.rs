//! The built-in price table, imported catalogues, and the bills of recorded calls.

use brooks::internal::scenario::PriceFile;
use brooks::internal::team::Prices;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;

fn parse(text: &str) -> PriceFile {
    PriceFile::parse("prices", text.as_bytes()).unwrap_or_else(|problems| panic!("{problems}"))
}

/// Replays a folder with a one-call Claude Code log for each model.
fn replay(models: &[&str], usage: &Value, flags: &str) -> Ran {
    let folder = TempDir::new().expect("a folder");
    std::fs::create_dir(folder.path().join("logs")).expect("a folder");
    for (index, model) in models.iter().enumerate() {
        let id = format!("s{index}");
        let prompt = json!({ "type": "user", "sessionId": id, "uuid": format!("u{index}"), "parentUuid": null,
            "timestamp": "2026-01-01T00:00:00Z", "message": { "role": "user", "content": "x" } });
        let reply = json!({ "type": "assistant", "sessionId": id, "uuid": format!("a{index}"), "timestamp": "2026-01-01T00:00:05Z",
            "message": { "id": id, "role": "assistant", "model": model, "stop_reason": "end_turn", "content": [], "usage": usage } });
        std::fs::write(folder.path().join(format!("logs/{id}.jsonl")), format!("{prompt}\n{reply}\n"))
            .expect("written");
    }
    let prices = "models: { swift: { input: $2, cache_write: 2.5, output: 10, tiers: [{ above: 200k, input: 4, output: 15 }] } }";
    std::fs::write(folder.path().join("p.yaml"), prices).expect("written");
    brooks(format!("replay logs --format json {flags}").as_str()).within(folder.path()).run()
}

#[track_caller]
fn assert_cost(cost: &Value, expected: f64) {
    assert!(cost.as_f64().is_some_and(|cost| (cost - expected).abs() < 1e-9), "{cost}, expected {expected}");
}

#[test]
fn price_lookup_ignores_provider_and_date_but_no_other_part_of_a_model_name() {
    let entry = |price: f64, by: &str| json!({ "input_cost_per_token": price, "output_cost_per_token": 1e-5, "litellm_provider": by });
    let catalogue = json!({
        "x/claude-opus-4-1": entry(9e-6, "x"), "claude-opus-4-1-20250805": entry(15e-6, "anthropic"),
        "gpt-4o-2024-05-13": entry(5e-6, "openai"), "gpt-4o": entry(2.5e-6, "openai"),
    });
    let table = parse(&catalogue.to_string());
    for (model, input) in [
        ("claude-opus-4-1", Some(15.0)),
        ("openrouter/anthropic/claude-opus-4.1", Some(15.0)),
        ("us.anthropic.claude-opus-4-1-20250805-v1:0", Some(15.0)),
        ("claude-opus-4-1@20250805", Some(15.0)),
        ("x/claude-opus-4-1", Some(9.0)),
        ("openai:gpt-4o-2024-05-13", Some(5.0)),
        ("gpt-4o-2024-11-20", Some(2.5)),
        ("gpt-4o-mini", None),
        ("ft:gpt-4o", None),
        ("claude-opus-4", None),
    ] {
        assert_eq!(table.of(model).map(|prices| prices.input), input, "{model}");
    }
}

#[test]
fn price_table_reads_long_context_tiers_of_both_catalogues() {
    let litellm = json!({ "m": { "input_cost_per_token": 2e-6, "output_cost_per_token": 1e-5, "cache_read_input_token_cost": 2e-7,
        "input_cost_per_token_above_200k_tokens": 4e-6, "output_cost_per_token_above_200k_tokens": 1.5e-5 } });
    let tier = json!({ "input": 4, "output": 15, "tier": { "type": "context", "size": 200_000 } });
    let models_dev = |key: &str, tiers: Value| {
        json!({
            "free": { "models": { "m": { "cost": { "input": 0, "output": 0 } } } },
            "google": { "models": { "m": { "cost": { "input": 2, "output": 10, "cache_read": 0.2, key: tiers } } } },
        })
    };
    for catalogue in [litellm, models_dev("tiers", json!([tier])), models_dev("context_over_200k", tier)] {
        let table = parse(&catalogue.to_string());
        let prices = table.find("m").expect("listed").prices;
        assert_eq!(prices.at(200_000, 0.0), Prices { input: 2.0, cache_write: 2.0, cached_input: 0.2, output: 10.0 });
        assert_eq!(prices.at(200_001, 1.0), Prices { input: 4.0, cache_write: 8.0, cached_input: 0.4, output: 15.0 });
    }
}

#[test]
fn pricing_applies_cache_lifetimes_and_tiers_per_call() {
    let usage = |fresh: u32| {
        json!({ "input_tokens": fresh, "output_tokens": 1000, "cache_creation_input_tokens": 100_000,
        "cache_creation": { "ephemeral_5m_input_tokens": 40_000, "ephemeral_1h_input_tokens": 60_000 } })
    };
    let cost = |fresh| replay(&["swift"], &usage(fresh), "--prices p.yaml").json()["runs"][0]["cost"].take();
    assert_cost(&cost(0), 0.04 * 2.5 + 0.06 * 4.0 + 0.01);
    assert_cost(&cost(150_000), 0.15 * 4.0 + 0.04 * 5.0 + 0.06 * 8.0 + 0.015);
}

#[test]
fn folder_cost_totals_use_built_in_prices() {
    let model = PriceFile::DEFAULT_MODEL;
    let table = PriceFile::built_in();
    let ran = replay(&[model, model], &json!({ "input_tokens": 1000, "output_tokens": 1000 }), "");
    assert!(ran.stderr.contains(table.date().expect("dated")), "{}", ran.stderr);
    let prices = table.of(model).expect("listed");
    assert_cost(&ran.json()["summary"]["cost"], 2.0 * (prices.input + prices.output) / 1000.0);
    assert_eq!(table.of(&format!("{model}-99")), None);
}

#[test]
fn replay_warns_when_a_model_has_no_price_or_matches_only_by_prefix() {
    let ran =
        replay(&["swift-pro", "other"], &json!({ "input_tokens": 1000, "output_tokens": 1000 }), "--prices p.yaml");
    for note in ["swift-pro is billed as swift, a prefix", "no price for other"] {
        assert!(ran.stderr.contains(note), "{}", ran.stderr);
    }
    let json = ran.json();
    assert!(json["runs"][1]["cost"].is_null() && json["summary"]["cost"].is_null(), "{json}");
    assert_cost(&json["summary"]["priced_cost"], 0.012);
}

#[test]
fn cost_limit_without_prices_assumes_the_default_model() {
    let run = |key: &str| {
        brooks("run - --format json").stdin(format!("workload: {{ chain: {{ tasks: 2 }} }}\n{key}").as_bytes()).run()
    };
    let assumed = run("limits: { cost: $5 }");
    assert!(assumed.stderr.contains(PriceFile::DEFAULT_MODEL), "{}", assumed.stderr);
    let named = run(&format!("prices: {{ model: {} }}", PriceFile::DEFAULT_MODEL)).json();
    assert_cost(
        &assumed.json()["metrics"]["cost"],
        named["metrics"]["cost"].as_f64().filter(|cost| *cost > 0.0).expect("a cost"),
    );
}

/// Returns the cost of a log at $1 per token of the model `a`, twice that in fast mode, and $10 per token of `b`.
fn cost_of(lines: &[Value]) -> Value {
    let log = lines.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n");
    let prices = "models: {a: {input: 1000000, output: 1000000, fast: 2}, b: {input: 10000000, output: 10000000}}";
    let folder = project(&[("log.jsonl", &log), ("m.yaml", prices)]);
    brooks("replay log.jsonl --prices m.yaml --format json").within(&folder).run().json()["runs"][0]["cost"].clone()
}

#[test]
fn refused_attempt_is_billed_only_if_it_has_output_or_a_billable_category() {
    for (output, category, cost) in [(3, "cyber", 12.0 + 130.0), (0, "cyber", 12.0), (0, "bio", 12.0 + 100.0)] {
        let iterations = json!([
            { "type": "message", "model": "b", "input_tokens": 10, "output_tokens": output },
            { "type": "fallback_message", "model": "a", "input_tokens": 10, "output_tokens": 2 },
        ]);
        let message = json!({
            "id": "r", "role": "assistant", "model": "a", "stop_reason": "end_turn",
            "content": [{ "type": "fallback", "from": { "model": "b" }, "trigger": { "category": category } }],
            "usage": { "input_tokens": 10, "output_tokens": 2, "iterations": iterations },
        });
        let line = json!({
            "type": "assistant", "sessionId": "s", "uuid": "u", "parentUuid": null, "timestamp": "2026-11-01T10:00:09Z",
            "message": message,
        });
        assert_eq!(cost_of(&[line]), cost, "{output} {category}");
    }
}

#[test]
fn codex_calls_in_the_priority_tier_cost_the_fast_price() {
    let mut payloads = vec![("session_meta", json!({ "id": "s" })), ("turn_context", json!({ "model": "a" }))];
    for (tokens, settings) in [(1, json!({})), (10, json!({ "service_tier": "priority" })), (100, json!({}))] {
        let info = json!({ "last_token_usage": { "output_tokens": tokens } });
        payloads.push(("event_msg", json!({ "type": "thread_settings_applied", "thread_settings": settings })));
        payloads.push(("event_msg", json!({ "type": "token_count", "info": info })));
    }
    let line = |(second, (kind, payload))| json!({ "timestamp": format!("2026-11-01T10:00:{second:02}Z"), "type": kind, "payload": payload });
    assert_eq!(cost_of(&payloads.into_iter().enumerate().map(line).collect::<Vec<_>>()), 121.0);
}

#[test]
fn built_in_prices_equal_those_parsed_from_the_shipped_price_file() {
    let built_in = PriceFile::built_in();
    let general = parse(include_str!("../../../scenarios/prices/built-in.yaml"));
    let rows =
        include_str!("../../../scenarios/prices/built-in.yaml").lines().filter_map(|line| line.strip_prefix("  "));
    let names: Vec<&str> = rows.filter_map(|row| Some(row.split_once(": {")?.0)).collect();
    assert!(names.len() > 300 && built_in.date() == general.date());
    for name in names {
        let [own, other] = [built_in, &general].map(|table| format!("{:?}", table.find(name).expect("listed").prices));
        assert_eq!(own, other.replace("api_only: false", "api_only: true"), "{name}");
    }
}

#[test]
fn every_cached_model_of_anthropic_and_google_has_a_minimum_length() {
    let table = include_str!("../../../scenarios/prices/built-in.yaml");
    let is_of_maker = |row: &&str| row.starts_with("  claude-") || row.starts_with("  gemini-");
    let cached: Vec<&str> = table.lines().filter(is_of_maker).filter(|row| row.contains("cached_input")).collect();
    assert!(cached.len() > 60);
    for row in cached {
        assert!(row.contains("cache_min_tokens"), "{row}");
    }
}

#[test]
fn retired_models_and_models_of_other_vendors_have_list_prices() {
    for (model, input) in [
        ("claude-sonnet-4-20250514", Some(3.0)),
        ("anthropic/claude-4.5-sonnet-20250929", Some(3.0)),
        ("claude-haiku-3.5", Some(0.8)),
        ("gemini-3-pro-preview", Some(2.0)),
        ("moonshotai/Kimi-K2.5", Some(0.6)),
        ("deepseek-r1", Some(0.55)),
        ("ollama/deepseek-r1", None),
        ("deepseek-r1:8b", None),
        ("claude-9-sonnet", None),
    ] {
        assert_eq!(PriceFile::built_in().of(model).map(|prices| prices.input), input, "{model}");
    }
}

/// Returns the cost of a request with one call by `replay` and by `sweep`, and the notes of both. The call has 10,000 input
/// and 1,000 output tokens, and these further attributes.
fn request_cost(model: &str, more: &[(&str, Value)], flags: &str) -> (Value, String) {
    let own = [
        ("gen_ai.operation.name", json!("chat")),
        ("gen_ai.request.model", json!(model)),
        ("gen_ai.usage.input_tokens", json!(10_000)),
        ("gen_ai.usage.output_tokens", json!(1_000)),
    ];
    let attribute = |(key, value): &(&str, Value)| {
        let kind = if value.is_string() { "stringValue" } else { "intValue" };
        json!({ "key": key, "value": { kind: value } })
    };
    let span = json!({ "traceId": "a".repeat(32), "spanId": "b".repeat(16), "name": "chat",
        "startTimeUnixNano": "1797000100000000000", "endTimeUnixNano": "1797000104000000000",
        "attributes": own.iter().chain(more).map(attribute).collect::<Vec<_>>() });
    let offer = |by: &str, price: f64| json!({ "litellm_provider": by, "input_cost_per_token": price, "output_cost_per_token": price });
    let folder = project(&[
        ("spans.json", &json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": [span] }] }] }).to_string()),
        ("own.yaml", "models: { open-8b: { input: 1, output: 1 } }"),
        ("offers.json", &json!({ "a/open-8b": offer("a", 1e-6), "bb/open-8b": offer("bb", 9e-6) }).to_string()),
    ]);
    let run =
        |command: &str| brooks(format!("{command} spans.json --format json {flags}").as_str()).within(&folder).run();
    let replay = run("replay");
    let sweep = run("sweep");
    let notes = replay.stderr.clone();
    assert!(notes.lines().all(|note| sweep.stderr.contains(note)), "{notes}\n{}", sweep.stderr);
    let cost = replay.json()["runs"][0]["cost"].take();
    let simulated = sweep.json()["rows"][0]["request_cost.mean"].take();
    assert!((cost.as_f64().unwrap_or(0.0) - simulated.as_f64().unwrap_or(0.0)).abs() < 1e-6, "{cost}, {simulated}");
    (cost, notes)
}

#[test]
fn calls_are_billed_at_the_service_tier_named_in_the_response() {
    let in_tier = |model: &str, tier: &str| request_cost(model, &[("openai.response.service_tier", json!(tier))], "");
    for (tier, factor) in [("default", 1.0), ("flex", 0.5), ("priority", 2.0)] {
        assert_cost(&in_tier("gpt-5", tier).0, 0.0225 * factor);
    }
    assert_cost(&in_tier("claude-opus-5", "priority").0, 0.075);
    let (cost, notes) = in_tier("gpt-4", "flex");
    assert_cost(&cost, 0.36);
    assert!(notes.contains("gpt-4 has no price for the flex tier"), "{notes}");
}

#[test]
fn pricing_uses_audio_price_or_warns_of_text_price() {
    let audio = [("gen_ai.usage.audio.input_tokens", json!(9_000))];
    assert_cost(&request_cost("gemini-2.5-flash", &audio, "").0, 0.009 + 0.0003 + 0.0025);
    assert!(request_cost("gpt-4", &audio, "").1.contains("the price of text applies to 9000 audio tokens"));
}

#[test]
fn price_from_a_hosting_provider_is_not_applied_to_a_local_model() {
    let (cost, notes) = request_cost("open-8b", &[], "--prices offers.json");
    assert_cost(&cost, 0.011);
    assert!(notes.contains("billed as a/open-8b, one of 2 offers from $1 to $9"), "{notes}");
    for (model, more) in [("ollama/open-8b", vec![]), ("open-8b", vec![("gen_ai.provider.name", json!("ollama"))])] {
        let (cost, notes) = request_cost(model, &more, "--prices offers.json");
        assert!(cost.is_null() && notes.contains("open-8b (run locally)"), "{cost} {notes}");
        assert_cost(&request_cost(model, &more, "--prices own.yaml").0, 0.011);
    }
}

#[test]
fn built_in_prices_cover_dated_model_names_and_long_prompts() {
    // 300,000 input tokens, of which 100,000 are cached, and 10,000 output tokens.
    for (model, cost) in [("claude-sonnet-4-5-20250929", 1.485), ("grok-code-fast-1", 0.057), ("glm-4.5", 0.153)] {
        let calls = format!(
            "timestamp,model,input_tokens,cached_tokens,output_tokens,duration_s\n\
             2026-03-02T10:00:00Z,{model},300000,100000,10000,60\n"
        );
        let folder = TempDir::new().unwrap();
        std::fs::write(folder.path().join("calls.csv"), calls).unwrap();

        let replay = brooks("replay calls.csv --format json").within(&folder).run().json();

        let billed = replay["runs"][0]["cost"].as_f64().unwrap();
        assert!((billed - cost).abs() < 1e-9, "{model}: {billed}");
    }
}

#[test]
fn reasoning_has_its_own_price_in_each_tier() {
    // qwen-plus has $0.40 for input, $1.20 for output and $4 for reasoning, and three times that above 256k tokens.
    for (input, factor) in [(100_000, 1.0), (300_000, 3.0)] {
        let folder = TempDir::new().expect("a folder");
        let recorded = json!({
            "recorder": 1, "start": 1_800_000_000, "duration_s": 1, "task": "item-1", "status": 200,
            "model": "qwen-plus", "input_tokens": input, "output_tokens": 30_000, "reasoning_tokens": 20_000,
        });
        let logged = format!(
            "start,duration_s,model,input_tokens,output_tokens,reasoning_tokens\n\
             2027-01-01T00:00:00Z,1,qwen-plus,{input},30000,20000\n"
        );

        for (name, text) in [("run.jsonl", format!("{recorded}\n")), ("calls.csv", logged)] {
            std::fs::write(folder.path().join(name), text).expect("written");
            let ran = brooks(format!("replay {name} --format json").as_str()).within(folder.path()).run();
            let expected = factor * (f64::from(input) * 0.4 + 10_000.0 * 1.2 + 20_000.0 * 4.0) / 1e6;
            assert_cost(&ran.json()["summary"]["cost"], expected);
        }
    }
}

const MIXED_LOG: &str = "start,duration_s,model,input_tokens,output_tokens\n0,1,mine,1000000,0\n2,1,gpt-4o,1000000,0\n";

#[test]
fn price_file_adds_to_the_built_in_prices() {
    use crate::support::binary::brooks;
    let prices = "models: { mine: { input: 1, output: 1 } }";
    let folder = crate::support::files::project(&[("log.csv", MIXED_LOG), ("p.yaml", prices)]);
    let run = |line: &str| brooks(&format!("{line} --prices p.yaml")).within(&folder).run();

    // A million input tokens of gpt-4o cost $2.50.
    for command in ["replay log.csv", "sweep log.csv -n 1"] {
        let ran = run(command).fails(0, "for gpt-4o, which your table lacks");
        assert!(ran.stdout.contains("$3.50"), "{command}: {}", ran.stdout);
    }
    assert!(run("sweep log.csv -n 1 --model gpt-4o").done().contains("$5.00"));

    run("baseline record log.csv").done();
    let baseline: serde_json::Value =
        serde_json::from_slice(&std::fs::read(folder.path().join("baselines/log.json")).unwrap()).unwrap();
    assert_eq!(baseline["built_in"]["prices"].as_object().unwrap().keys().collect::<Vec<_>>(), ["gpt-4o"]);
}

#[test]
fn axis_of_models_takes_a_budget_in_dollars() {
    // The four tasks cost $10 with gpt-4o, and $0.60 with gpt-4o-mini.
    let job =
        "sweep --tasks 4 --latency 1s --input-tokens 1M --output-tokens 0 -n 1,4 -r 2 --budget 1usd --format json";

    let answer = crate::support::binary::brooks(&format!("{job} --axis prices.model=gpt-4o,gpt-4o-mini")).run();

    let chosen = &serde_json::from_str::<serde_json::Value>(&answer.stdout).expect(&answer.stderr)["chosen"];
    assert_eq!(chosen.as_array().unwrap().len(), 1, "{chosen}");
    assert!(chosen[0]["axes"].to_string().contains("gpt-4o-mini"), "{chosen}");
}

#[test]
fn resold_model_in_a_log_gets_a_note() {
    let folder = crate::support::files::project(&[("log.csv", &MIXED_LOG.replace("mine", "azure/gpt-4o"))]);

    let ran = crate::support::binary::brooks("replay log.csv").within(&folder).run();

    ran.fails(0, "azure/gpt-4o is billed at OpenAI's list price for gpt-4o, which a reseller may not charge");
}
