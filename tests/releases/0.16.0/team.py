"""Reviewers discuss a proposal in two rounds, and an editor sums up. Usage: python team.py REVIEWERS"""

import json
import os
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor

URL = os.environ.get("OPENAI_BASE_URL", "http://127.0.0.1:9/v1") + "/chat/completions"


def ask(role: str, text: str) -> str:
    prompt = f"You are {role}. Should the town make its buses free?\n\n{text}"
    body = json.dumps({"model": "gpt-6-sol", "messages": [{"role": "user", "content": prompt}]})
    headers = {"Content-Type": "application/json", "Authorization": "Bearer fixture"}
    with urllib.request.urlopen(urllib.request.Request(URL, body.encode(), headers)) as reply:
        return str(json.load(reply)["choices"][0]["message"]["content"])


size = int(sys.argv[1])
reviewers = [f"reviewer {number + 1}" for number in range(size)]
reviews = ""
with ThreadPoolExecutor(size) as pool:
    for _ in range(2):
        reviews = "\n\n".join(pool.map(ask, reviewers, [reviews] * size))
print(ask("the editor", reviews))
