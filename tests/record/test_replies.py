"""What the hooks of both languages make of unusual requests and replies."""

import json

import pytest
from recording import tokens

pytestmark = pytest.mark.parametrize("language", ["python", "node"])

PROMPT = {"messages": [{"role": "user", "content": "SECRET"}]}
USAGE = {"prompt_tokens": 100, "completion_tokens": 20}
CHAT = "/v1/chat/completions"


def post(recorder, language, *requests):
    """Sends each pair of a path and a body, and reads the replies to their ends."""
    (recorder.folder / "requests.json").write_text(json.dumps(requests))
    python = """
        for path, request in json.load(open("requests.json")):
            urllib.request.urlopen(URL + path, json.dumps(request).encode()).read()
    """
    node = """
        import { readFileSync } from "node:fs";
        for (const [path, request] of JSON.parse(readFileSync("requests.json"))) {
          await (await fetch(URL + path, { method: "POST", body: JSON.stringify(request) })).text();
        }
    """
    return recorder.run(recorder.python(python) if language == "python" else recorder.node(node))


def claude_stream(first_usage, last_usage):
    start = {"type": "message_start", "message": {"model": "claude-sonnet-5", "usage": first_usage}}
    events = [start, {"type": "message_delta", "usage": last_usage}, {"type": "message_stop"}]
    return "/v1/messages", PROMPT | {"model": "claude-sonnet-5", "canned": events}


def test_last_count_of_a_stream_wins_unless_it_is_a_placeholder(recorder, language):
    first = {"input_tokens": 1000, "output_tokens": 1}
    result = post(
        recorder,
        language,
        claude_stream(first, {"input_tokens": 100, "cache_read_input_tokens": 900, "output_tokens": 20}),
        claude_stream(first, {"input_tokens": 0, "cache_read_input_tokens": 1000, "output_tokens": 20}),
        claude_stream(first, {"input_tokens": 0, "cache_read_input_tokens": None, "output_tokens": 20}),
    )

    assert [tokens(row) for row in result.rows] == [(1000, 900, 20), (1000, 1000, 20), (1000, None, 20)]


def test_lists_and_tiers_in_the_usage_are_passed_on(recorder, language):
    compaction = {"type": "compaction", "input_tokens": 5000, "output_tokens": 300, "note": "SECRET"}
    fallback = {"type": "fallback_message", "model": "claude-haiku-4-5", "input_tokens": 100, "output_tokens": 20}
    gemini = {"promptTokenCount": 100, "candidatesTokenCount": 20, "serviceTier": "flex"}
    gemini["promptTokensDetails"] = [{"modality": "TEXT", "tokenCount": 30}, {"modality": "AUDIO", "tokenCount": 70}]
    result = post(
        recorder,
        language,
        claude_stream({"input_tokens": 100}, {"output_tokens": 20, "iterations": [compaction, fallback]}),
        ("/v1beta/models/gemini:generateContent", {"contents": [], "canned": {"usageMetadata": gemini}}),
    )

    claude, gemini = result.rows
    assert (tokens(claude), claude["response_model"]) == ((5100, None, 320), "claude-haiku-4-5")
    assert (gemini["audio_input_tokens"], gemini["service_tier"]) == (70, "flex")


def test_model_that_answered_is_kept_if_it_has_its_own_price(recorder, language):
    def answered_by(model):
        return {"canned": {"model": model, "usage": USAGE}}

    result = post(
        recorder,
        language,
        ("/openai/deployments/prod/chat/completions", PROMPT | answered_by("gpt-4o")),
        (CHAT, PROMPT | {"model": "gpt-4o-mini"} | answered_by("gpt-4o-mini-2024-07-18")),
        (CHAT, PROMPT | {"model": "gpt-4o-mini"} | answered_by("SECRET")),
    )

    models = [(row["model"], row.get("response_model")) for row in result.rows]
    assert models == [("prod", "gpt-4o"), ("gpt-4o-mini", None), ("gpt-4o-mini", None)]
    assert "cost unknown" not in result.stderr


def test_interactions_and_fragments_are_calls(recorder, language):
    result = post(
        recorder,
        language,
        ("/v1beta/interactions", {"model": "whole", "input": "SECRET"}),
        ("/v1beta/interactions", {"model": "stream", "input": "SECRET", "stream": True}),
        (CHAT + "#stream", PROMPT | {"model": "mistral", "stream": True}),
    )

    assert [(row["status"], tokens(row)) for row in result.rows] == [(200, (100, 60, 20))] * 3


def test_stream_that_the_server_ends_early_has_failed(recorder, language):
    cut = PROMPT | {"model": "cuts", "stream": True}
    paths = (CHAT, "/v1/messages", "/v1/responses", "/v1beta/interactions", "/v1/models/cuts:streamGenerateContent")
    without_marker = [{"choices": [{"delta": {"content": "Hi"}, "finish_reason": "stop"}]}]
    at_token_limit = [{"type": "response.created"}, {"type": "response.incomplete"}]
    result = post(
        recorder,
        language,
        *((path, cut) for path in paths),
        (CHAT, cut | {"canned": without_marker}),
        ("/v1/responses", cut | {"canned": at_token_limit}),
    )

    assert [row["status"] for row in result.rows] == ["error_in_stream"] * len(paths) + [200, 200]


def test_posts_to_other_services_are_not_calls(recorder, language):
    vertex = "/v1/projects/p/locations/l/publishers/anthropic/models"
    result = post(
        recorder,
        language,
        ("/deployments/SECRET/messages", {"text": "Hello", "canned": {}}),
        ("/v1/threads/SECRET/messages", {"role": "user", "content": "Hello", "canned": {}}),
        ("/survey/responses", {"model": "SECRET", "rating": 5, "canned": {}}),
        (f"{vertex}/count-tokens:rawPredict", PROMPT | {"model": "claude", "canned": {"input_tokens": 9}}),
        (f"{vertex}/claude:rawPredict", PROMPT | {"canned": {"usage": {"input_tokens": 9, "output_tokens": 1}}}),
    )

    assert [row["model"] for row in result.rows] == ["claude"]
    assert "left out" not in result.stderr and "warning" not in result.stderr


def test_batches_and_background_responses_are_named(recorder, language):
    queued = {"model": "m", "input": "SECRET", "background": True, "canned": {"status": "queued", "usage": None}}
    result = post(recorder, language, ("/v1/messages/batches", {"canned": {}}), ("/v1/responses", queued))

    assert (result.code, result.rows) == (2, [])
    assert "warning: the program submitted a batch" in result.stderr
    assert "warning: the program asked for background responses" in result.stderr
    assert "saw no request" not in result.stderr


def test_compaction_is_named(recorder, language):
    result = post(recorder, language, ("/v1/responses/compact", {"model": "m", "input": "SECRET", "canned": {}}))

    assert "warning: the program asked a model for a compaction" in result.stderr


def test_advisor_is_named(recorder, language):
    advisor = {"type": "advisor_message", "model": "claude-opus-5", "input_tokens": 5000, "output_tokens": 300}
    result = post(recorder, language, claude_stream({"input_tokens": 9}, {"output_tokens": 2, "iterations": [advisor]}))

    assert tokens(result.rows[0]) == (9, None, 2)
    assert "warning: Claude consulted an advisor model" in result.stderr
