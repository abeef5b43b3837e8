"""Summarizes 60 reviews with a pool of threads. Usage: python job.py [WORKERS]"""

import sys
from concurrent.futures import ThreadPoolExecutor

import openai

client = openai.OpenAI(max_retries=10)
workers = int(sys.argv[1]) if len(sys.argv) > 1 else 4
reviews = [f"Review {number}: " + "The kettle boils fast, but its lid sticks. " * (25 + number) for number in range(60)]


def summarize(review: str) -> str:
    reply = client.chat.completions.create(model="gpt-6-sol", messages=[{"role": "user", "content": review}])
    return str(reply.choices[0].message.content)


with ThreadPoolExecutor(workers) as pool:
    summaries = list(pool.map(summarize, reviews))
