"""Label reviews in batches of 10 with a pause; SIZE is the number of worker threads."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor

from client import TEXT, ask_json

SIZE = int(sys.argv[1])
BATCH = 10
PAUSE = 0.4
FIELDS = {"reason": TEXT, "label": {"enum": ["positive", "mixed", "negative"]}}
REVIEWS = [f"Order {n} took {n % 9 + 1} days, but the kettle works." for n in range(30)]


def label(review: str) -> str:
    return str(ask_json(review, FIELDS, system="Label the review and say why.")["label"])


with ThreadPoolExecutor(SIZE) as pool:
    for start in range(0, len(REVIEWS), BATCH):
        if start:
            time.sleep(PAUSE)
        print(list(pool.map(label, REVIEWS[start : start + BATCH])))
