"""Writes and draws a failing run: its events, what each changed, and the state of every agent at its end."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator, Sequence
from typing import NamedTuple
from xml.sax.saxutils import escape

from brooks import Story
from brooks._host import Host, canonical
from brooks._protocol import Effect
from brooks.assignments._referee import BrokenRule, EndlessHandler, Referee
from brooks.assignments._replay import Played, Replay

# A run that could not be shortened to this many events is shown without its middle.
_SHOWN_EVENTS = 60
_EVENTS_AT_EACH_END = 15

_KEY = "Agents are numbered from 0, like ctx.me. 'now' lists only what has changed."
_KEY_OF_MARKS = "The marked events (>) break the rule. The mistake that led to them may come earlier."

# The most characters in a line of the text, or in a label of the diagram.
_COLUMNS = 100
_INDENT = "    "

# The diagram's measures, in pixels.
_LANE = 64
_MARGIN = 6
_NUMBERS = 50
_LINE = 15
_CHARACTER = 7.3


class _Label(NamedTuple):
    x: int
    y: int
    text: str
    colour: str


class _Row(NamedTuple):
    number: int
    agent: int
    text: str
    changes: str
    sent_in: int | None
    """The number of the row that sent the message which arrives here."""
    is_marked: bool


def tell(replay: Replay, failure: str) -> Story:
    """Returns the story of a run that ended in `failure`."""
    rows, states = _rows(replay)
    shown = rows if len(rows) <= _SHOWN_EVENTS else rows[:_EVENTS_AT_EACH_END] + rows[-_EVENTS_AT_EACH_END:]

    marked = [str(row.number) for row in rows if row.is_marked]
    where = f"{'Events' if len(marked) > 1 else 'Event'} {' and '.join(marked)}" if marked else "In the end"
    ending = [f"{where}: {failure}", *(f"  agent {agent}  {_join(state)}" for agent, state in enumerate(states))]

    key = [_KEY, _KEY_OF_MARKS] if marked and isinstance(replay.error, BrokenRule) else [_KEY]
    lines = list(key)
    for row, gap in _with_gaps(shown):
        if gap:
            lines.append(f"       {gap}")
        margin = f"{'>' if row.is_marked else ' '}{row.number:4}  agent {row.agent}  "
        lines += _beside(margin, row.text)
        if row.changes:
            lines += _beside(" " * len(margin) + "now ", row.changes)

    lines += ["", *_wrap(ending[0], _COLUMNS, _INDENT)]
    for agent, state in enumerate(states):
        lines += _beside(f"  agent {agent}  ", _join(state))
    text = "\n".join(lines)
    return Story(printable(text), _draw(shown, len(states), key, ending), failure, replay.error is not None)


def printable(text: str) -> str:
    """Blanks the control characters that XML forbids and terminals obey."""
    return "".join(c if c.isprintable() or c == "\n" else " " for c in text)


def _rows(original: Replay) -> tuple[list[_Row], list[dict[str, str]]]:
    """Plays the run once more, to look at the state after each event. Also returns the last states."""
    replay = Replay(original.setting)
    states: list[dict[str, str]] = [{} for _ in replay.agents]
    faulty = _faulty_events(original)
    rows: list[_Row] = []
    row_numbers: dict[int, int] = {}
    seen = set()

    for played in original.played:
        event = played.event
        me = event.call.agent
        if not (isinstance(original.error, EndlessHandler) and event.number in faulty):
            replay.play(event)
        state = _state(replay.agents[me], me)
        changes = {name: value for name, value in state.items() if states[me].get(name) != value}
        states[me] = state

        is_silent_start = event.call.handler == "on_start" and not played.effects and event.number not in faulty
        if is_silent_start or me in replay.agents[me].dead:
            continue

        sent_in = row_numbers.get(event.cause.event) if event.cause and event.call.handler == "on_message" else None
        parts = [_trigger(replay.agents[me], played, sent_in, is_repeat=event.cause in seen)]
        parts += [_effect(replay.agents[me], effect) for effect in played.effects]
        seen.add(event.cause)
        row_numbers[event.number] = len(rows) + 1
        rows.append(_Row(len(rows) + 1, me, "; ".join(parts), _join(changes), sent_in, event.number in faulty))
    return rows, states


def _faulty_events(replay: Replay) -> set[int]:
    """Returns the event that failed, and the earlier one that it contradicts."""
    if replay.error is None or not replay.played or not getattr(replay.error, "is_last_event", True):
        return set()

    faulty = {replay.played[-1].event.number}
    if isinstance(replay.error, BrokenRule):
        for agent, effect in replay.error.conflict:
            own = (played for played in replay.played if played.event.call.agent == agent)
            faulty.update([played.event.number for played in own if effect in played.effects][:1])
    return faulty


def _state(referee: Referee, me: int) -> dict[str, str]:
    try:
        state = dict(Host.describe(referee))
    except Exception as error:  # noqa: BLE001 - the solution's state may be what is wrong with it
        state = {"state": f"cannot be shown ({error})"}
    return {**state, **referee.remarks(me)}


def _join(state: dict[str, str]) -> str:
    return "; ".join(f"{name}: {value}" for name, value in state.items())


def _trigger(referee: Referee, played: Played, sent_in: int | None, is_repeat: bool) -> str:
    match played.event.call.handler, played.arguments:
        case "on_message", (sender, message):
            again = " again" if is_repeat else ""
            return f"gets {_message(referee, message)} from agent {sender}{again} (sent in {sent_in})"
        case "on_timer", (payload,):
            return "its timer fires" if payload is None else f"its timer {_show(payload)} fires"
        case "on_done", (task,):
            return f"finishes task {task}"
        case "on_claim", (claim,):
            return f"is offered claim {claim}"
        case "on_election_timeout", _:
            return "times out"
        case "on_heartbeat", _:
            return "has a heartbeat"
        case _:
            return "starts"


def _effect(referee: Referee, effect: Effect) -> str:
    match effect.kind:
        case "send":
            return f"sends {_message(referee, effect.payload)} to agent {int(effect.number)}"
        case "broadcast":
            return f"sends {_message(referee, effect.payload)} to all"
        case "timer":
            return "sets a timer"
        case "lead":
            return f"leads term {effect.number}"
        case _:
            return f"{referee.work_phrase} {effect.number}"


def _message(referee: Referee, message: object) -> str:
    content, note = referee.visible(message)
    return f"{_show(content)} [{note}]" if note else _show(content)


def _show(value: object) -> str:
    try:
        return canonical(value)
    except (TypeError, RecursionError):
        return f"a {type(value).__name__}"


def _with_gaps(rows: Sequence[_Row]) -> Iterator[tuple[_Row, str]]:
    """Yields each row with a note on the events that are missing before it."""
    previous = 0
    for row in rows:
        missing = row.number - previous - 1
        yield row, f"... {missing:,} more events ..." if missing else ""
        previous = row.number


def _draw(rows: Sequence[_Row], agents: int, key: Sequence[str], ending: Sequence[str]) -> str:
    """Draws one vertical lane per agent, with an arrow for each message that arrives and the text on the right."""
    left = _LANE * agents + _LINE
    points: dict[int, tuple[int, int]] = {}
    labels: list[_Label] = []
    shapes = []

    y = _LINE
    for line in key:
        y = _write(labels, _MARGIN, y, line, "dimgray")
    top = y + _LINE
    labels += [_Label(_LANE * agent + _MARGIN, top, f"agent {agent}", "black") for agent in range(agents)]

    y = top + 2 * _LINE
    for row, gap in _with_gaps(rows):
        if gap:
            y = _write(labels, left, y, gap, "dimgray") + _MARGIN
        x, centre = _LANE * row.agent + _LANE // 2, y - 4
        points[row.number] = x, centre
        colour = "firebrick" if row.is_marked else "black"
        shapes.append(f'<circle cx="{x}" cy="{centre}" r="4" fill="{colour}"/>')
        if row.sent_in is not None and row.sent_in in points:
            start_x, start_y = points[row.sent_in]
            shapes.append(f'<path d="M{start_x} {start_y}L{x} {centre}" stroke="steelblue" marker-end="url(#head)"/>')

        labels.append(_Label(left, y, f"{'>' if row.is_marked else ' '}{row.number:4}", colour))
        y = _write(labels, left + _NUMBERS, y, f"agent {row.agent} {row.text}", colour)
        if row.changes:
            y = _write(labels, left + _NUMBERS, y, f"now {row.changes}", "dimgray")
        y += _MARGIN

    lanes = [f'<path d="M{_LANE * agent + _LANE // 2} {top + 8}V{y}" stroke="silver"/>' for agent in range(agents)]
    y += 2 * _LINE
    for index, line in enumerate(ending):
        y = _write(labels, _MARGIN, y, line, "black" if index else "firebrick")

    width = round(max(x + _CHARACTER * len(text) for x, _, text, _ in labels)) + _LINE
    height = y
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
            f'viewBox="0 0 {width} {height}" font-family="monospace" font-size="12" role="img">',
            f"<title>{escape(printable(ending[0]))}</title>",
            '<marker id="head" markerWidth="8" markerHeight="8" refX="12" refY="4" orient="auto">'
            '<path d="M0 0L8 4L0 8z" fill="steelblue"/></marker>',
            '<rect width="100%" height="100%" fill="white"/>',
            *lanes,
            *shapes,
            *(
                f'<text x="{x}" y="{y}" fill="{colour}" xml:space="preserve">{escape(printable(text))}</text>'
                for x, y, text, colour in labels
            ),
            "</svg>\n",
        ]
    )


def _write(labels: list[_Label], x: int, y: int, text: str, colour: str) -> int:
    """Adds a text in lines of a readable length. Returns the position of the next line."""
    for line in _wrap(text, _COLUMNS, _INDENT):
        labels.append(_Label(x, y, line, colour))
        y += _LINE
    return y


def _beside(margin: str, text: str) -> list[str]:
    """Returns the lines of a text in a column to the right of `margin`."""
    first, *rest = _wrap(text, _COLUMNS - len(margin), "") or [""]
    return [margin + first, *(" " * len(margin) + line for line in rest)]


def _wrap(text: str, width: int, indent: str) -> list[str]:
    """Breaks a text after semicolons, and inside a message or value only if that is longer than a line."""
    lines: list[str] = []
    for part in re.split("(?<=;) ", text):
        if lines and len(lines[-1]) + len(part) < width:
            lines[-1] += f" {part}"
        else:
            lines += textwrap.wrap(part, width, initial_indent=indent if lines else "", subsequent_indent=_INDENT)
    return lines
