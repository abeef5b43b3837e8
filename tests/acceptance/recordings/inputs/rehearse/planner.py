"""planner.py AGENTS: the model's reply says how many parts there are, and each part gets an agent."""

import re
import sys
from concurrent.futures import ThreadPoolExecutor

from provider import ask

plan = ask(f"Divide the report into this many parts: {sys.argv[1]}")
parts = int(re.findall(r"\d+", plan)[0])
with ThreadPoolExecutor(parts) as pool:
    drafts = list(pool.map(ask, [f"Write part number{part}" for part in range(parts)]))
ask(*drafts, "Join these.")
