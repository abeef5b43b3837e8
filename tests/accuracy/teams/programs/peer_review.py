"""Authors draft, review every other draft and revise; SIZE is the number of authors."""

import sys
from concurrent.futures import ThreadPoolExecutor

from client import ask

SIZE = int(sys.argv[1])
TASK = "Propose an experiment on whether street trees cool a city block."
FIELDS = ["ecologist", "statistician", "urban planner", "physicist", "geographer"]


def as_author(author: int, request: str) -> str:
    return str(ask(f"You are author {author + 1} ({FIELDS[author % len(FIELDS)]}). {request}"))


def review_others(reviewer: int) -> dict[int, str]:
    return {
        author: as_author(reviewer, f"Review this proposal.\n\n{draft}")
        for author, draft in enumerate(drafts)
        if author != reviewer
    }


def revise(author: int) -> str:
    received = "\n\n".join(given[author] for given in reviews if author in given)
    return as_author(author, f"Revise:\n{drafts[author]}\n\nReviews:\n{received}")


with ThreadPoolExecutor(SIZE) as pool:
    drafts = list(pool.map(as_author, range(SIZE), [TASK] * SIZE))
    reviews = list(pool.map(review_others, range(SIZE)))
    print("\n\n".join(pool.map(revise, range(SIZE))))
