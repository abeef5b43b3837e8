//! `brooks fit` on the saved results of load tests.

use serde_json::{Value, json};

use crate::support::binary::brooks;

/// Returns the result of `vllm bench serve` with `clients` requests of 100 tokens, 2 s each if alone, on a server.
fn vllm(clients: u32, slots: u32, contention: f64) -> Value {
    let in_service = f64::from(clients.min(slots));
    let served = 2.0 * (1.0 + contention * (in_service - 1.0));
    let seconds = served * f64::from(clients) / in_service;
    let completed = 10 * clients;
    json!({
        "model_id": "m", "num_prompts": completed, "request_rate": "inf", "max_concurrency": clients,
        "completed": completed, "failed": 0, "total_input_tokens": 500 * completed, "total_output_tokens": 100 * completed,
        "output_throughput": 100.0 * in_service / served, "mean_tpot_ms": 10.0 * served,
        "mean_ttft_ms": 1e3 * (seconds - 0.99 * served),
    })
}

fn lines(results: &[Value]) -> String {
    results.iter().map(Value::to_string).collect::<Vec<_>>().join("\n")
}

fn servers(text: &str) -> Vec<Value> {
    let json = brooks("fit - --format json").stdin(text.as_bytes()).run().json();
    json["servers"].as_array().expect("servers").clone()
}

#[test]
fn fit_treats_each_folder_as_a_server_unless_folder_names_suggest_repetitions() {
    for (names, count) in [(["eager", "graphs"], 2), (["run1", "run2"], 1)] {
        let folder = tempfile::TempDir::new().expect("a folder");
        for (name, contention) in names.into_iter().zip([0.05, 0.06]) {
            let own = folder.path().join("results").join(name);
            std::fs::create_dir_all(&own).expect("a folder");
            let results = [1, 2, 4, 8].map(|clients| vllm(clients, 64, contention));
            std::fs::write(own.join("all.json"), lines(&results)).expect("written");
        }
        let json = brooks("fit results --format json").within(&folder).run().json();
        assert_eq!(json["servers"].as_array().expect("servers").len(), count, "{names:?}");
    }
}

#[test]
fn fit_reads_load_tests_from_folder_json_or_jsonl() {
    let results = [1, 2, 4, 16].map(|clients| vllm(clients, 256, 0.03));
    for text in [lines(&results), json!(results).to_string()] {
        assert_eq!(servers(&text)[0]["setting"], "servers: [{contention: 0.03}]");
    }
    let folder = tempfile::tempdir().expect("a folder");
    for (index, result) in results.iter().enumerate() {
        std::fs::write(folder.path().join(format!("{index}.json")), format!("{result:#}")).expect("written");
    }
    std::fs::write(folder.path().join("0.pytorch.json"), "[]").expect("written");
    let text = brooks("fit .").within(folder.path()).run().done();
    assert!(text.contains("servers: [{contention: 0.03}]") && !text.contains("poor"), "{text}");
}

#[test]
fn fit_infers_server_slots_from_throughput_plateau() {
    let results = [1, 2, 4, 8, 16, 32].map(|clients| vllm(clients, 6, 0.1));
    assert_eq!(servers(&lines(&results))[0]["setting"], "servers: [{slots: 6, contention: 0.1}]");
}

#[test]
fn fit_reads_sglang_results_by_concurrency_or_request_rate() {
    let result = |limit: &str, rate: &str, seconds: f64, requests_per_s: f64| {
        format!(
            r#"{{"backend": "sglang", "request_rate": {rate}, "max_concurrency": {limit}, "server_info": {{"model_path": "q"}},
            "completed": 200, "total_input_tokens": 9000, "total_output_tokens": 20000, "output_throughput": {},
            "mean_e2e_latency_ms": {}}}"#,
            100.0 * requests_per_s,
            1e3 * seconds
        )
    };
    let closed = [1.0, 5.0, 11.0].map(|k: f64| result(&k.to_string(), "Infinity", 0.9 + 0.1 * k, k / (0.9 + 0.1 * k)));
    let found = &servers(&closed.join("\n"))[0];
    assert_eq!((&found["model"], &found["contention"]), (&json!("q"), &json!(0.1)));
    // Processor sharing answers in 1 / (1 - rate) seconds.
    let open = [0.1, 0.5, 0.8].map(|rate: f64| result("null", &rate.to_string(), 1.0 / (1.0 - rate), rate));
    assert_eq!(servers(&open.join("\n"))[0]["contention"], 1.0);
}

#[test]
fn fit_gives_one_server_per_model_from_successful_runs() {
    let mut results = [(1, 0.1), (8, 0.1), (1, 0.5), (8, 0.5), (64, 0.9)].map(|(clients, it)| vllm(clients, 256, it));
    (results[2]["model_id"], results[3]["model_id"], results[4]["failed"]) = (json!("n"), json!("n"), json!(300));
    let found = servers(&lines(&results));
    assert_eq!(found.iter().map(|it| it["contention"].clone()).collect::<Vec<_>>(), [0.1, 0.5]);
}

#[test]
fn fit_warns_when_predicting_beyond_twice_the_measured_concurrency() {
    let text = lines(&[1, 8].map(|clients| vllm(clients, 256, 0.1)));
    let says = |arguments: &str| brooks(arguments).stdin(text.as_bytes()).run().done().contains("not reliable");
    assert!(!says("fit - --predict 16") && says("fit - --predict 16,17"));
}

#[test]
fn fit_rejects_load_test_with_single_concurrency() {
    brooks("fit -").stdin(vllm(4, 256, 0.1).to_string().as_bytes()).run().fails(2, "--max-concurrency");
}

#[test]
fn fit_treats_file_name_suffixes_as_servers_unless_they_suggest_repetitions() {
    for (prefix, count) in [("tp", 30), ("tp-", 30), ("run_", 1), ("202501", 1)] {
        let folder = tempfile::tempdir().expect("a folder");
        for (setup, clients) in (1..=30).flat_map(|setup| [1, 4, 8].map(|clients| (setup, clients))) {
            let result = vllm(clients, 64, 0.05 + f64::from(setup) / 1e3);
            std::fs::write(folder.path().join(format!("c{clients}-{prefix}{setup}.json")), result.to_string())
                .expect("written");
        }
        let json = brooks("fit . --format json").within(&folder).run().json();
        assert_eq!(json["servers"].as_array().expect("servers").len(), count, "{prefix}");
        brooks("fit .").within(&folder).run().done();
    }
}
