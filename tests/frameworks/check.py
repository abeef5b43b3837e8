"""Records one application in each framework, and compares what brooks reads with the log of the mock model.

usage: check.py BROOKS ENVIRONMENTS SCRATCH [FRAMEWORK..]

Each framework has its own environment, with only the packages that the tutorial lists for it.
"""

import json
import math
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from mock_api import Call, Json, MockApi

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
# Pins the packages that have no version here or in versions.txt.
RELEASED_BEFORE = "2027-01-08T22:00:00Z"
# Each with its row in the tutorial, and the packages that its users already have.
FRAMEWORKS = {
    "langgraph": ("LangGraph", ["langgraph", "langchain-openai"]),
    "openai_agents": ("OpenAI Agents SDK", ["openai-agents"]),
    "openai_agents_chat": ("OpenAI Agents SDK", ["openai-agents"]),
    "pydantic_ai": ("Pydantic AI", ["pydantic-ai-slim[openai]"]),
    "google_adk": ("Google ADK", ["google-adk"]),
    "crewai": ("CrewAI", ["crewai"]),
    "strands": ("Strands", ["strands-agents[openai]"]),
    "litellm": ("LiteLLM", ["litellm"]),
    "openai": ("OpenAI client", ["openai==3.80.0"]),
    "ai_sdk": ("Vercel AI SDK", ["ai@7.1.30", "@ai-sdk/openai@4.0.149"]),
}
# Turns off telemetry, remote tracing, version checks and downloads.
OFFLINE = {
    "ANONYMIZED_TELEMETRY": "false",
    "CREWAI_DISABLE_TELEMETRY": "true",
    "CREWAI_DISABLE_TRACKING": "true",
    "CREWAI_DISABLE_VERSION_CHECK": "true",
    "CREWAI_TESTING": "true",
    "CREWAI_TRACING_ENABLED": "false",
    "DO_NOT_TRACK": "1",
    "HF_HUB_OFFLINE": "1",
    "AWS_EC2_METADATA_DISABLED": "true",
    "NO_GCE_CHECK": "true",
    "LANGSMITH_TRACING": "false",
    "LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS": "true",
    "LITELLM_LOCAL_AUTOROUTER_PRESETS": "true",
    "LITELLM_LOCAL_BLOG_POSTS": "true",
    "LITELLM_LOCAL_MODEL_COST_MAP": "true",
    "LITELLM_LOCAL_POLICY_TEMPLATES": "true",
    "PYDANTIC_AI_NO_VERSION_CHECK": "1",
}
# Dollars for a million tokens of fresh input, cached input and output.
GPT_PRICES = (2.0, 0.5, 8.0)
GEMINI_PRICES = (0.3, 0.03, 2.5)
ROLES = {"planner": 1, "flights": 2, "hotels": 2, "writer": 1}
# The attributes that the SDKs keep by default, and those of a long chat.
DEFAULT_ATTRIBUTES = 128
LONG_CHAT_ATTRIBUTES = 300


def listed_packages(title: str) -> list[str]:
    """Returns what the table of the tutorial says to install."""
    lines = (ROOT / "docs/annex/workflow.md").read_text().splitlines()
    (row,) = (line for line in lines if line.startswith(f"| {title}"))
    return re.findall(r"`([^`]+)`", row.split("|")[2])


def install(name: str, environment: Path) -> None:
    title, own = FRAMEWORKS[name]
    packages = own + listed_packages(title)
    stamp, wanted = (
        environment / "installed.txt",
        f"{packages} {RELEASED_BEFORE}\n{(HERE / 'versions.txt').read_text()}",
    )
    if stamp.exists() and stamp.read_text() == wanted:
        return
    shutil.rmtree(environment, ignore_errors=True)
    if name == "ai_sdk":
        options = ["--loglevel=error", "--no-audit", "--no-fund", "--no-update-notifier", "--ignore-scripts"]
        options += [f"--prefix={environment}", f"--before={RELEASED_BEFORE}"]
        subprocess.run(["npm", "install", *options, *packages], check=True)
    else:
        subprocess.run(["uv", "venv", "--quiet", "--python", sys.executable, environment], check=True)
        options = [f"--python={environment}", f"--exclude-newer={RELEASED_BEFORE}", "--constraint=versions.txt"]
        subprocess.run(["uv", "pip", "install", "-q", *options, *packages, "opentelemetry-sdk"], cwd=HERE, check=True)
    stamp.write_text(wanted)


def record(name: str, environment: Path, folder: Path) -> list[Call]:
    """Runs the application in a folder, without the user's keys and settings, and returns the mock's log."""
    for file in [
        *ROOT.glob("examples/recorder.*"),
        *HERE.glob("trips.*"),
        *HERE.glob("long_chat.*"),
        HERE / "mock_api.py",
    ]:
        shutil.copy(file, folder)
    if name == "ai_sdk":
        (folder / "node_modules").symlink_to(environment / "node_modules")
        command = ["node", "trips.mjs"]
    else:
        command = [str(environment / "bin/python"), "trips.py", name]
    mock = MockApi()
    variables = OFFLINE | {"PATH": os.environ["PATH"], "HOME": str(folder)}
    variables |= {"OPENAI_API_KEY": "none", "OPENAI_BASE_URL": f"{mock.url}/v1"}
    variables |= {"GOOGLE_API_KEY": "none", "GOOGLE_GEMINI_BASE_URL": mock.url}
    ran = subprocess.run(command, cwd=folder, env=variables, input="", capture_output=True, text=True, timeout=600)
    mock.shutdown()
    if ran.returncode:
        sys.exit(f"{ran.stderr}error: the application failed in {name}")
    return mock.calls


def check_long_chat(name: str, environment: Path, folder: Path, provider: str) -> list[str]:
    """Returns what the recorder loses of a span with many attributes. `provider` is as in long_chat.py."""
    is_node = name == "ai_sdk"
    command = ["node", "long_chat.mjs"] if is_node else [str(environment / "bin/python"), "long_chat.py"]
    command += [provider, str(LONG_CHAT_ATTRIBUTES)]
    variables = OFFLINE | {"PATH": os.environ["PATH"], "HOME": str(folder)}
    file = folder / "long.jsonl"
    file.unlink(missing_ok=True)

    ran = subprocess.run(command, cwd=folder, env=variables, input="", capture_output=True, text=True, timeout=600)
    if ran.returncode or not file.exists():
        return [f"nothing is recorded with the {provider}'s provider: {ran.stderr}"]

    # In JavaScript, the limit of a registered provider cannot be raised, so the recorder must warn.
    is_limited = is_node and provider == "application"
    expected = ([DEFAULT_ATTRIBUTES if is_limited else LONG_CHAT_ATTRIBUTES], is_limited)
    kept = [len(json.loads(line)["attributes"]) for line in file.read_text().splitlines()]
    found = (kept, "lost attributes" in ran.stderr)
    if found != expected:
        return [f"attributes and warning with the {provider}'s provider: found {found}, expected {expected}"]
    return []


def compare_request(run: Json, calls: list[Call], seconds: float, prices: tuple[float, float, float]) -> list[str]:
    """Returns the differences between a replayed request and its calls. `seconds` is the application's own timing."""
    roles = run["workflow"]["roles"]
    fresh, cached, output = prices
    cost = sum((it.input - it.cached) * fresh + it.cached * cached + it.output * output for it in calls) / 1e6
    counts = {
        "calls": (sum(role["calls"] for role in roles), len(calls)),
        "input tokens": (sum(role["input_tokens"] for role in roles), sum(call.input for call in calls)),
        "output tokens": (sum(role["output_tokens"] for role in roles), sum(call.output for call in calls)),
        "roles": ({role["role"]: role["calls"] for role in roles if role["calls"]}, ROLES),
        "concurrency": (run["workflow"]["graph"]["concurrency"], 2),
    }
    faults = [f"{name}: read {read}, expected {true}" for name, (read, true) in counts.items() if read != true]
    if not math.isclose(run["cost"] or 0, cost, rel_tol=1e-3):
        faults.append(f"cost: read {run['cost']}, expected {cost}")
    # The mock does not see the framework's own work, so its times are lower bounds.
    served, read = calls[-1].end - calls[0].start, run["workflow"]["graph"]["recorded_s"]
    if read < served or not math.isclose(read, seconds, rel_tol=0.1):
        faults.append(f"time: read {read} s, expected {seconds:.3f} s and at least {served:.3f} s")
    if sum(role["call_s"] for role in roles) < sum(call.end - call.start for call in calls):
        faults.append("the calls took less time than the mock needed")
    return faults


def compare(brooks: str, name: str, folder: Path, calls: list[Call]) -> list[str]:
    replay, sweep = (
        subprocess.run([brooks, *command, "spans.jsonl"], cwd=folder, capture_output=True, text=True)
        for command in (["replay", "--format=json"], ["sweep"])
    )
    if replay.returncode or sweep.returncode:
        return [replay.stderr, sweep.stderr]
    faults: list[str] = re.findall(r".*(?:warning:|the log states|lower bound).*", sweep.stderr)
    if (folder / "refused.txt").exists():
        faults.append(f"it tried to reach {(folder / 'refused.txt').read_text()}")
    runs, requests = json.loads(replay.stdout)["runs"], len({call.request for call in calls})
    if len(runs) != requests:
        return [*faults, f"requests: read {len(runs)}, expected {requests}"]
    prices = GEMINI_PRICES if name == "google_adk" else GPT_PRICES
    for number, seconds in enumerate(json.loads((folder / "seconds.json").read_text())):
        faults += compare_request(runs[number], [call for call in calls if call.request == number], seconds, prices)
    return faults


def main(brooks: str, environments: str, scratch: str, *names: str) -> None:
    wrong = []
    for name in names or FRAMEWORKS:
        environment, folder = Path(environments, name), Path(scratch, name)
        folder.mkdir()
        install(name, environment)
        calls = record(name, environment, folder)
        faults = compare(brooks, name, folder, calls)
        # One environment for each recorder suffices.
        if name in ("openai", "ai_sdk"):
            for provider in ("recorder", "application"):
                faults += check_long_chat(name, environment, folder, provider)
        print(
            f"{name}:", "\n  ".join(faults) or f"requests, {len(calls)} calls, tokens, cost and time match", flush=True
        )
        if faults:
            wrong.append(name)
    if wrong:
        sys.exit(f"error: misread: {', '.join(wrong)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
