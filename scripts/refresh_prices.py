#!/usr/bin/env python3
"""Rewrite scenarios/prices/built-in.yaml from the catalogue in the litellm package.

A model that the catalogue no longer lists keeps its row, and so its last list price.
Without an argument, pip downloads the current wheel. Nothing is installed or imported.

The script corrects 20 entries of the catalogue, and gives the evidence for each. Most other differences from
genai-prices are conventions. DeepSeek's current models have their peak price. gemini-2.5-pro and Google's previews keep
their own last price, and not that of the model that answers to their name today. Embeddings have no output price, and
claude-sonnet-4 keeps its former tier.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
import zipfile
from datetime import datetime, timezone
from pathlib import Path

Entry = dict[str, object]

TABLE = Path(__file__).resolve().parent.parent / "scenarios/prices/built-in.yaml"
CATALOGUE = "litellm/model_prices_and_context_window_backup.json"
# The large makers, with the names of their own models. Some also resell those of others.
MAKERS = {
    "anthropic": "claude-",
    "openai": r"gpt-|chatgpt-|o\d|codex-|text-embedding-",
    "gemini": "gemini-",
    "xai": "grok-",
    "mistral": "(open-)?(mistral|mixtral|codestral|devstral|magistral|ministral|pixtral)-",
    "deepseek": "deepseek-",
    "moonshot": "kimi-",
    "zai": "glm-",
    "minimax": "MiniMax-",
    "dashscope": "qwen|qwq",
    "cohere_chat": "command-",
    "cohere": "embed-(v|english-v|multilingual-v)",
    "voyage": "voyage-",
}
MODES = ("chat", "responses", "realtime", "embedding")
NOT_FOR_AGENTS = re.compile(r"tts|search|robotics|omni|gemma|-exp|-beta|-gv2|translate|transcribe|whisper|-live")
DATE = re.compile(r"-20\d\d-?\d\d-?\d\d$")
TIER = re.compile(r"input_cost_per_token(_above_(\d+)k_tokens)")
ROW = re.compile(r"^  (\S+): \{ (.*) \}$", re.MULTILINE)
KEYS = {
    "input": "input_cost_per_token",
    "cache_write": "cache_creation_input_token_cost",
    "cache_write_1h": "cache_creation_input_token_cost_above_1hr",
    "cached_input": "cache_read_input_token_cost",
    "output": "output_cost_per_token",
    "reasoning": "output_cost_per_reasoning_token",
    "audio_input": "input_cost_per_audio_token",
    "audio_output": "output_cost_per_audio_token",
}

# The shortest cached prompt of the models for which the catalogue has none. The first pattern that matches counts.
CACHE_MIN_TOKENS = {
    # Source: learn.microsoft.com/azure/foundry/openai/how-to/prompt-caching
    MAKERS["openai"]: 1024,
    # Source: Anthropic's values, as docs.orq.ai/docs/proxy/prompt-caching and TrueFoundry's documentation list them.
    r"claude-3-(5-)?haiku": 2048,
    r"claude-3-|claude-(opus|sonnet)-4-(0|1|20\d+)$": 1024,
    # Source: ai.google.dev/gemini-api/docs/caching, and for Gemini 1.5 the overview of context caching in Vertex AI.
    r"gemini-1\.5-": 32769,
    r"gemini-2\.5-(flash$|pro)": 2048,
    r"gemini-3-pro": 4096,
    # Any other model gets the lowest value that its maker has stated for any model.
    "claude-": 512,
    "gemini-": 1024,
}

GROK_4_TIER = "tiers: [{ above: 128k, input: 6, output: 30 }]"
GROK_CODE = "input: 0.2, cached_input: 0.02, output: 1.5"
GEMINI_FLASH = "input: 1.5, cached_input: 0.15, output: 7.5, fast: 1.8, flex: 0.5, batch: 0.5"
GEMINI_PRO_PREVIEW = (
    "input: 1.25, cached_input: 0.31, output: 10, audio_input: 0.7, tiers: [{ above: 200k, input: 2.5, output: 15 }]"
)
# Rows that replace those of the catalogue, with the evidence for each.
CORRECTIONS = {
    # The tier applies to logs from before May 2026: genai-prices, and LiteLLM's Bedrock and Vertex entries.
    "claude-sonnet-4-5": (
        "input: 3, cache_write: 3.75, cache_write_1h: 6, cached_input: 0.3, output: 15, batch: 0.5, "
        "tiers: [{ above: 200k, input: 6, cache_write: 7.5, cache_write_1h: 12, cached_input: 0.6, output: 22.5 }]"
    ),
    # Cached input: genai-prices.
    "gemini-1.5-flash-latest": (
        "input: 0.075, cached_input: 0.01875, output: 0.3, tiers: [{ above: 128k, input: 0.15, output: 0.6 }]"
    ),
    # Cached input: models.dev.
    "gemini-2.5-pro-preview-05-06": GEMINI_PRO_PREVIEW,
    "gemini-2.5-pro-preview-06-05": GEMINI_PRO_PREVIEW,
    # The catalogue has the introductory price, which ended on 2026-12-31: github.com/BerriAI/litellm/discussions/39357,
    # github.com/pydantic/genai-prices/pull/564. The alias must be checked when Google releases another Flash model.
    "gemini-3.6-flash": GEMINI_FLASH,
    "gemini-3.7-flash": GEMINI_FLASH,
    "gemini-3.8-flash": GEMINI_FLASH,
    "gemini-flash-latest": GEMINI_FLASH,
    # Cached input: genai-prices; also models.dev for glm-4.5, glm-4.5-air and grok-4.
    "glm-4.5": "input: 0.6, cached_input: 0.11, output: 2.2",
    "glm-4.5-air": "input: 0.2, cached_input: 0.03, output: 1.1",
    "glm-4.5-airx": "input: 1.1, cached_input: 0.22, output: 4.5",
    "glm-4.5-x": "input: 2.2, cached_input: 0.45, output: 8.9",
    "glm-4.5v": "input: 0.6, cached_input: 0.11, output: 1.8",
    "grok-4": f"input: 3, cached_input: 0.75, output: 15, {GROK_4_TIER}",
    "grok-4-0709": f"input: 3, cached_input: 0.75, output: 15, {GROK_4_TIER}",
    "grok-4-latest": f"input: 3, cached_input: 0.75, output: 15, {GROK_4_TIER}",
    # From May to November 2026 these names led to the more expensive grok-build-0.1: genai-prices, models.dev.
    "grok-code-fast": GROK_CODE,
    "grok-code-fast-1": GROK_CODE,
    "grok-code-fast-1-0825": GROK_CODE,
    # Half the catalogue's price: Mistral's documentation.
    "open-mistral-nemo": "input: 0.15, cached_input: 0.015, output: 0.15",
}


def with_cache_terms(name: str, text: str, minimums: dict[str, int]) -> str:
    """Add the price of long-lived cache writes and the shortest cached prompt to a row that lacks them."""
    base, separator, tiers = text.partition(", tiers: ")
    listed = dict(pair.split(": ") for pair in base.split(", "))
    if "cache_write" in listed and "cache_write_1h" not in listed:
        # Anthropic bills an hour at twice the input. The others have no one-hour cache, and one price of writes.
        hour = f"{2 * float(listed['input']):g}" if name.startswith("claude") else listed["cache_write"]
        base = re.sub(r"cache_write: [^,]+", rf"\g<0>, cache_write_1h: {hour}", base)
    minimum = minimums.get(name)
    if minimum is None and "cached_input" in listed:
        minimum = next((tokens for pattern, tokens in CACHE_MIN_TOKENS.items() if re.match(pattern, name)), None)
    if minimum and "cache_min_tokens" not in listed:
        base += f", cache_min_tokens: {minimum}"
    return base + separator + tiers


def cache_minimums(catalogue: dict[str, Entry]) -> dict[str, int]:
    """Return the shortest cached prompt of each of the makers' models that states one."""
    found: dict[str, int] = {}
    for key, entry in catalogue.items():
        provider, minimum = str(entry.get("litellm_provider")), entry.get("prompt_cache_min_tokens")
        if provider in MAKERS and isinstance(minimum, int | float):
            found[key.removeprefix(f"{provider}/")] = int(minimum)
    return found


def prices(entry: Entry, suffix: str = "") -> str:
    """Format the prices of one tier, per million tokens."""
    found = {ours: entry.get(theirs + suffix) for ours, theirs in KEYS.items()}
    if found["reasoning"] == found["output"]:
        del found["reasoning"]
    listed = {key: price for key, price in found.items() if isinstance(price, float) and price > 0}
    return ", ".join(f"{key}: {price * 1e6:g}" for key, price in listed.items())


def factors(entry: Entry) -> str:
    """Format the factors on all prices in fast mode and in other service tiers."""
    standard, own = entry.get(KEYS["output"]), entry.get("provider_specific_entry")
    found: dict[str, float] = {}
    for ours, theirs in (("fast", "_priority"), ("flex", "_flex"), ("batch", "_batches")):
        price = entry.get(KEYS["output"] + theirs)
        if isinstance(price, float) and isinstance(standard, float) and standard > 0:
            found[ours] = price / standard
    if isinstance(own, dict) and "fast" in own:
        found["fast"] = float(own["fast"])
    return "".join(f", {key}: {factor:.3g}" for key, factor in found.items())


def row(entry: Entry) -> str | None:
    """Format the prices of a model with its factors and its long-context tiers; None if it has no price."""
    tiers = [(int(tier[2]), prices(entry, tier[1])) for tier in map(TIER.fullmatch, entry) if tier]
    ranges = entry.get("tiered_pricing")
    if isinstance(ranges, list):
        entry = entry | ranges[0]
        tiers = [(int(tier["range"][0]) // 1000, prices(tier)) for tier in ranges[1:]]
    if not entry.get(KEYS["input"]):
        return None
    if entry.get("mode") == "embedding":
        return prices({KEYS["input"]: entry[KEYS["input"]]}) + ", output: 0"
    if not entry.get(KEYS["output"]):
        return None
    listed = ", ".join(f"{{ above: {above}k, {text} }}" for above, text in tiers)
    return prices(entry) + factors(entry) + (f", tiers: [{listed}]" if listed else "")


def rows(catalogue: dict[str, Entry]) -> dict[str, str]:
    """Select the makers' own models."""
    found: dict[str, str] = {}
    for key, entry in catalogue.items():
        provider = str(entry.get("litellm_provider"))
        name = key.removeprefix(f"{provider}/")
        is_own = provider in MAKERS and re.match(MAKERS[provider], name) and "/" not in name
        if is_own and entry.get("mode") in MODES and not NOT_FOR_AGENTS.search(name) and (text := row(entry)):
            found[name] = text
    return found


def merged(current: dict[str, str], minimums: dict[str, int]) -> dict[str, str]:
    """Add the table's retired models and the corrections, and keep dated ones only if their prices differ."""
    found = dict(ROW.findall(TABLE.read_text(encoding="utf-8"))) | current
    found = {name: CORRECTIONS.get(DATE.sub("", name), text) for name, text in found.items()}
    found = {name: with_cache_terms(name, text, minimums) for name, text in found.items()}
    return {
        name: text
        for name, text in sorted(found.items(), key=lambda item: item[0].lower())
        if not DATE.search(name) or found.get(DATE.sub("", name)) != text
    }


def download(folder: str) -> Path:
    """Download the current wheel into a folder."""
    pip = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps"]
    subprocess.run([*pip, "--only-binary=:all:", "-d", folder, "litellm"], check=True)
    return next(Path(folder).glob("litellm-*.whl"))


def main() -> None:
    """Write the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("wheel", nargs="?", type=Path, help="a litellm wheel")
    given: Path | None = parser.parse_args().wheel
    with tempfile.TemporaryDirectory() as folder:
        wheel = given or download(folder)
        with zipfile.ZipFile(wheel) as archive:
            catalogue = json.loads(archive.read(CATALOGUE))
    models = rows(catalogue)
    for family in ("claude", "gpt", "gemini"):
        if not any(name.startswith(family) for name in models):
            sys.exit(f"no {family} model found; has the catalogue's format changed?")
    models = merged(models, cache_minimums(catalogue))
    version = wheel.name.split("-")[1]
    lines = [
        "# US dollars per million tokens. Generated by scripts/refresh_prices.py.",
        f"about: API list prices from LiteLLM {version} (github.com/BerriAI/litellm, MIT) "
        "and earlier versions, with corrections",
        f"date: {datetime.now(timezone.utc).date()}",
        "models:",
        *(f"  {name}: {{ {text} }}" for name, text in models.items()),
    ]
    TABLE.write_text("\n".join(lines) + "\n", encoding="utf-8")
    print(f"wrote {len(models)} models to {TABLE}")


if __name__ == "__main__":
    main()
