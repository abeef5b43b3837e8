"""Engineers estimate stories until they roughly agree; SIZE is the number of engineers."""

import statistics
import sys
from concurrent.futures import ThreadPoolExecutor, as_completed

from client import ask, ask_json

SIZE = int(sys.argv[1])
STORIES = ["Export invoices as CSV", "Sign in with a passkey", "Undo a bulk delete"]
CARD = {"points": {"type": "integer", "enum": [1, 2, 3, 5, 8]}}
MAX_VOTES = 3


def role(engineer: int) -> str:
    return f"You are engineer {engineer + 1} in a planning meeting."


def vote(pool: ThreadPoolExecutor, notes: str) -> dict[int, int]:
    prompt = f"{notes}\n\nChoose your card."
    futures = {pool.submit(ask_json, prompt, CARD, role(n)): n for n in range(SIZE)}
    cards = {futures[done]: done.result()["points"] for done in as_completed(futures)}
    return dict(sorted(cards.items()))


def estimate(pool: ThreadPoolExecutor, story: str) -> int:
    notes = f"Story: {story}\n" + ask(f"Write acceptance criteria for: {story}")
    cards = vote(pool, notes)
    for _ in range(MAX_VOTES - 1):
        median = statistics.median_low(cards.values())
        close = sum(abs(points - median) <= 1 for points in cards.values())
        if close >= 0.75 * SIZE:
            break
        ranked = sorted(cards, key=cards.__getitem__)
        defences = [
            pool.submit(ask, f"{notes}\n\nWhy did you say {cards[n]} points?", role(n)) for n in (ranked[0], ranked[-1])
        ]
        notes += f"\n\nLowest: {defences[0].result()}\n\nHighest: {defences[1].result()}"
        cards = vote(pool, notes)
    return statistics.median_low(cards.values())


def main() -> None:
    with ThreadPoolExecutor(SIZE) as pool:
        lines = [f"{story}: {estimate(pool, story)} points" for story in STORIES]
    print(ask("Propose a sprint plan for these stories:\n" + "\n".join(lines)))


if __name__ == "__main__":
    main()
