"""Summarise pages and embed them in a separate pool; SIZE is concurrent chat calls."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor, as_completed

from client import ask, embed

SIZE = int(sys.argv[1])
EMBEDDING_WORKERS = 2


def load_pages() -> list[str]:
    time.sleep(2)  # Stands in for downloading the manual.
    step = "Close the valve, drain the line and check the seal for wear. "
    return [f"Manual page {n}. " + step * (5 + n % 11) for n in range(36)]


pages = load_pages()
with ThreadPoolExecutor(SIZE) as chats, ThreadPoolExecutor(EMBEDDING_WORKERS) as embeds:
    summaries = [chats.submit(ask, page, "Summarise the page.") for page in pages]
    vectors = [embeds.submit(embed, done.result()) for done in as_completed(summaries)]
    index = [vector.result() for vector in vectors]

print(f"Indexed {len(index)} pages")
