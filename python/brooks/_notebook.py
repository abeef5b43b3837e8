"""Shows the table of a sweep in a notebook."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Mapping, Sequence
from html import escape

# pandas shows as many.
MOST_ROWS = 60

Value = str | float | None


def table_html(columns: Mapping[str, Sequence[Value]], chart: str | None) -> str:
    """Returns the first rows of the short table, without its empty columns, and the SVG `chart`."""
    shown = {name: values for name, values in columns.items() if any(value is not None for value in values)}
    row_count = max(map(len, shown.values()), default=0)

    rows = ["".join(f"<th>{escape(name)}</th>" for name in shown)]
    for index in range(min(row_count, MOST_ROWS)):
        rows.append("".join(f"<td>{_cell(values[index])}</td>" for values in shown.values()))
    parts = ['<div style="overflow-x: auto"><table>', *(f"<tr>{row}</tr>" for row in rows), "</table></div>"]

    if row_count > MOST_ROWS:
        parts.append(f"<p>These are the first {MOST_ROWS} of {row_count:,} rows; <code>to_points()</code> has all.</p>")
    if chart is not None:
        # As an image, the chart keeps its style sheet from the rest of the notebook.
        source = "data:image/svg+xml;base64," + b64encode(chart.encode()).decode()
        parts.append(f'<img alt="The curves of the sweep" style="max-width: 100%" src="{source}">')
    return "\n".join(parts)


def _cell(value: Value) -> str:
    if value is None:
        return ""
    if isinstance(value, str):
        return escape(value)
    return f"{value:,.0f}" if abs(value) >= 1000 else f"{value:.4g}"
