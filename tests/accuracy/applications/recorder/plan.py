"""What is recorded and asked."""

from typing import Any

from bare import BIG, MINI

Options = dict[str, Any]

CHANGES: list[Options] = [
    {"time:crm_lookup": 0.25},
    {"time:web_search": 3},
    {"time:writer": 0.5},
    {"model:writer": MINI},
    {"model:researcher": BIG},
    {"max:critic": 1},
    {"max:account_agent": 2},
]
TOOLS = ["crm_lookup", "web_search", "kb_search"]
LOADS: list[Options] = [
    dict(rate=24, limits={BIG: (500, 60000), MINI: (300, 400000)}),
    dict(rate=26, limits={BIG: (500, 200000), MINI: (100, 400000)}),
    dict(rate=20, attempts=8, limits={BIG: (500, 50000), MINI: (120, 400000)}),
]
CAPACITIES: list[Options] = [
    dict(deadline=130, limits={BIG: (100, 60000), MINI: (300, 400000)}),
    dict(deadline=130, limits={BIG: (100, 200000), MINI: (100, 400000)}),
    dict(deadline=100, attempts=40, limits={BIG: (30, 200000), MINI: (300, 400000)}),
]
HARMLESS: dict[str, Options] = {"slow-provider": {"provider": 1.2}, "other-inputs": {"first_input": 60}}
# name: change, the steps of which one should be named
REGRESSIONS: dict[str, tuple[Options, str]] = {
    "crm-always-fails": ({"fail:crm_lookup": 1}, "crm_lookup"),
    "search-often-fails": ({"fail:web_search": 0.12}, "web_search"),
    "added-call": ({"fact_check": 1}, "fact_check"),
    "added-call-on-one-path": ({"rerank": 1}, "rerank"),
    "sequential": ({"sequential": 1}, "researcher"),
    "two-at-once-fast-provider": ({"concurrency": 2, "provider": 0.9}, "researcher"),
    "longer-prompt": ({"prompt:writer": 1500}, "writer"),
    "longer-replies": ({"reply:writer": 1.5}, "writer"),
    "dearer-model": ({"model:tagger": BIG}, "tagger"),
    "slow-crm": ({"time:crm_lookup": 3}, "crm_lookup"),
    "slow-search": ({"time:web_search": 3}, "web_search"),
    "one-more-round": ({"more_rounds": 1}, "writer|critic"),
}
