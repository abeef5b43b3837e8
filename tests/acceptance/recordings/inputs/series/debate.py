"""debate.py AGENTS: in each round, every agent reads the answers of all others. A judge reads the last ones."""

import sys
from concurrent.futures import ThreadPoolExecutor

from provider import ask

ROUNDS = 3
agents = int(sys.argv[1])
answers: list[str] = []


def speak(agent: int) -> str:
    others = [answer for other, answer in enumerate(answers) if other != agent]
    return ask(f"You are debater {agent}.", *others, "Do tariffs work?")


with ThreadPoolExecutor(agents) as pool:
    for _ in range(ROUNDS):
        answers = list(pool.map(speak, range(agents)))
ask(*answers, "Who is right?")
