"""Reviewers discuss a proposal in three rounds, and an editor sums up. Usage: python team.py REVIEWERS"""

import sys
from concurrent.futures import ThreadPoolExecutor

import openai

client = openai.OpenAI()
size = int(sys.argv[1])


def ask(role: str, text: str) -> str:
    prompt = f"You are {role}. Should the town make its buses free?\n\n{text}"
    reply = client.chat.completions.create(model="gpt-6-sol", messages=[{"role": "user", "content": prompt}])
    return str(reply.choices[0].message.content)


reviewers = [f"reviewer {number + 1}" for number in range(size)]
reviews = ""
with ThreadPoolExecutor(size) as pool:
    for _ in range(3):
        reviews = "\n\n".join(pool.map(ask, reviewers, [reviews] * size))
print(ask("the editor", reviews))
