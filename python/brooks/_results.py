"""Types of the results. At run time they are plain dicts."""

from __future__ import annotations

from typing import Any, Literal, TypedDict


class Note(TypedDict):
    """A remark on the input or the result. A warning means that the figures may be wrong."""

    level: Literal["note", "warning"]
    code: str
    key: str | None
    text: str


# Keys with a dot need this form of a TypedDict.
ComparedDesign = TypedDict(
    "ComparedDesign",
    {
        "design": str,
        "basis": Literal["simulated", "recorded"],
        "time_of": str,
        "agents": int,
        "runs": int,
        "p95_s": float | None,
        "success": float | None,
        "llm_calls": float | None,
        "tokens": float | None,
        "time_s.mean": float | None,
        "time_s.half_width": float | None,
        "cost.mean": float | None,
        "cost.half_width": float | None,
        "time_difference_s.mean": float | None,
        "time_difference_s.half_width": float | None,
        "cost_difference.mean": float | None,
        "cost_difference.half_width": float | None,
        "overloaded_capacity_per_minute": float | None,
        "request_mean_s.mean": float | None,
        "request_mean_s.ci95_low": float | None,
        "request_mean_s.ci95_high": float | None,
        "request_p50_s.mean": float | None,
        "request_p50_s.ci95_low": float | None,
        "request_p50_s.ci95_high": float | None,
        "request_p95_s.mean": float | None,
        "request_p95_s.ci95_low": float | None,
        "request_p95_s.ci95_high": float | None,
        "request_p99_s.mean": float | None,
        "request_p99_s.ci95_low": float | None,
        "request_p99_s.ci95_high": float | None,
        "request_cost.mean": float | None,
        "request_cost.ci95_low": float | None,
        "request_cost.ci95_high": float | None,
        "request_calls.mean": float | None,
        "request_calls.ci95_low": float | None,
        "request_calls.ci95_high": float | None,
        "request_tokens.mean": float | None,
        "request_tokens.ci95_low": float | None,
        "request_tokens.ci95_high": float | None,
        "request_success.mean": float | None,
        "request_success.ci95_low": float | None,
        "request_success.ci95_high": float | None,
        "overloaded": int,
    },
)
"""One row of a comparison. The differences are to the first design, and an unknown figure is None."""


class Comparison(TypedDict):
    """The result of `compare`. `fastest` and `cheapest` name a design only if its lead is clear."""

    schema_version: int
    brooks: str
    model_version: int
    seed: int
    command: str
    scenario: str
    verdict: list[str]
    fastest: str | None
    cheapest: str | None
    rows: list[ComparedDesign]
    assumed: list[dict[str, Any]] | None
    notes: list[Note]
    text: str
