"""Islands evolve a prompt and pass their best around a ring; SIZE is the number of islands."""

import sys
from queue import Queue
from threading import Thread

from client import ask, ask_json

SIZE = int(sys.argv[1])
GENERATIONS = 4
SEED = "You are a helpful assistant for a bicycle repair shop."
TEST = "My brakes squeal in the rain. Is it safe to ride to work?"
GRADE = {"score": {"type": "integer", "minimum": 1, "maximum": 10}}

Candidate = tuple[int, str]
inboxes: list[Queue[Candidate]] = [Queue() for _ in range(SIZE)]
champions: list[Candidate] = []


def evaluate(prompt: str) -> Candidate:
    answer = ask(TEST, system=prompt)
    grade = ask_json(f"Question: {TEST}\n\nAnswer: {answer}\n\nGrade the answer.", GRADE)
    return grade["score"], prompt


def evolve(island: int, best: Candidate) -> None:
    role = f"You are prompt engineer {island + 1}. Reply with a system prompt only."
    migrant = best
    for _ in range(GENERATIONS):
        parents = "\n\n".join(dict.fromkeys([best[1], migrant[1]]))
        child = ask(f"Write a better prompt, based on:\n\n{parents}", system=role)
        best = max(best, evaluate(child))
        inboxes[(island + 1) % SIZE].put(best)
        migrant = inboxes[island].get()
    champions.append(best)


baseline = evaluate(SEED)
threads = [Thread(target=evolve, args=(island, baseline)) for island in range(SIZE)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
score, winner = max(champions)
print(f"Score {baseline[0]} -> {score}\n{winner}")
