"""A thread pool that summarises documents, after it has spent three seconds on loading them."""

import time
from concurrent.futures import ThreadPoolExecutor

from provider import ask

DOCUMENTS = 16
WORKERS = 4


def summarise(number: int) -> None:
    ask(f"Summarise doc{number}")


time.sleep(3)
with ThreadPoolExecutor(WORKERS) as pool:
    list(pool.map(summarise, range(DOCUMENTS)))
