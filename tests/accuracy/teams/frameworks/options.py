"""The arguments of the Python programs here: SIZE, and optionally a regression that the gate must catch."""

import asyncio
import contextlib
import sys
from typing import Any

MODEL = "gpt-6-sol"
SIZE = int(sys.argv[1])
CHANGE = sys.argv[2] if len(sys.argv) > 2 else ""
EXTRA_ROUNDS = int(CHANGE == "round")
GUIDELINE = "Be specific, name your sources, weigh costs against benefits, and say what you do not know. "
# Guidelines make up most of each prompt, so doubling them nearly doubles it.
GUIDELINES = GUIDELINE * (160 if CHANGE == "prompt" else 80)
LOCK: contextlib.AbstractAsyncContextManager[Any] = asyncio.Lock() if CHANGE == "lock" else contextlib.nullcontext()
