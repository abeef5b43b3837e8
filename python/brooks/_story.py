"""Results of `narrate` and `explore`."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class Story:
    """A run or a counterexample. `print` shows the narration; a notebook shows the diagram."""

    text: str = field(repr=False)
    """One line per event."""
    svg: str = field(repr=False)
    """The space-time diagram."""
    failure: str | None
    """What went wrong; None if the run completed."""
    is_violation: bool = field(default=False, repr=False)
    """True if the failure is an exception in a handler or a broken invariant."""

    def __str__(self) -> str:
        return self.text

    def _repr_svg_(self) -> str:
        return self.svg


@dataclass(frozen=True)
class Exploration:
    """The result of trying every order of events. It is true if it passed."""

    verdict: str
    """The violation, or the fault bounds under which there is none."""
    states: int
    """The number of states visited."""
    passed: bool
    """True if the search visited every state and found no violation."""
    counterexample: Story | None
    """A shortest run that shows the violation."""

    def __bool__(self) -> bool:
        return self.passed

    def __str__(self) -> str:
        return f"{self.verdict}\n\n{self.counterexample}" if self.counterexample else self.verdict
