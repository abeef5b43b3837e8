"""Reviewers discuss a proposal in rounds, and an editor sums up. Usage: python team.py REVIEWERS [ROUNDS]

It needs no package. OPENAI_BASE_URL and OPENAI_API_KEY name the model's server, which a rehearsal never contacts.
"""

import json
import os
import sys
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from http import HTTPStatus

URL = os.environ.get("OPENAI_BASE_URL", "http://127.0.0.1:8123/v1") + "/chat/completions"
HEADERS = {"Authorization": "Bearer " + os.environ.get("OPENAI_API_KEY", ""), "Content-Type": "application/json"}

size = int(sys.argv[1])
rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 3


def ask(role: str, text: str) -> str:
    prompt = f"You are {role}. Should the town make its buses free?\n\n{text}"
    body = {"model": "gpt-6-sol", "messages": [{"role": "user", "content": prompt}]}
    request = urllib.request.Request(URL, json.dumps(body).encode(), HEADERS)
    while True:
        try:
            with urllib.request.urlopen(request) as response:
                return str(json.load(response)["choices"][0]["message"]["content"])
        except urllib.error.HTTPError as error:
            if error.code != HTTPStatus.TOO_MANY_REQUESTS or "Retry-After" not in error.headers:
                raise
            time.sleep(float(error.headers["Retry-After"]))


def review(number: int, reviews: str) -> str:
    return ask(f"reviewer {number + 1}", reviews)


def sum_up(reviews: str) -> str:
    return ask("the editor", reviews)


reviews = ""
with ThreadPoolExecutor(size) as pool:
    for _ in range(rounds):
        reviews = "\n\n".join(pool.map(review, range(size), [reviews] * size))
print(sum_up(reviews))
