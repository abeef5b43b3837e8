"""Campaign pitches meet in a knockout tournament; SIZE is the number of entrants."""

import sys
from concurrent.futures import ThreadPoolExecutor

from client import TEXT, ask, ask_json

SIZE = int(sys.argv[1])
PRODUCT = "a refillable laundry detergent sold in corner shops"
VERDICT = {"winner": {"type": "string", "enum": ["A", "B"]}, "advice": TEXT}


def enter(number: int, brief: str) -> str:
    role = f"You are agency {number}. Find an angle that the other agencies will miss."
    idea = ask(f"{brief}\n\nBrainstorm one campaign idea.", system=role)
    return str(ask(f"{brief}\n\nTurn this idea into a pitch:\n{idea}", system=role))


def play(first: str, second: str, brief: str) -> str:
    """Return the better pitch, revised with the judge's advice."""
    prompt = f"Brief: {brief}\n\nPitch A: {first}\n\nPitch B: {second}"
    verdict = ask_json(prompt, VERDICT, system="Pick a winner and say how to improve it.")
    winner = first if verdict["winner"] == "A" else second
    return str(ask(f"Revise this pitch:\n{winner}\n\nAdvice: {verdict['advice']}"))


def main() -> None:
    brief = ask(f"Write a creative brief for {PRODUCT}.")
    with ThreadPoolExecutor(SIZE) as pool:
        pitches = list(pool.map(lambda n: enter(n + 1, brief), range(SIZE)))
        while len(pitches) > 1:
            bye = [pitches.pop()] if len(pitches) % 2 else []
            winners = pool.map(lambda a, b: play(a, b, brief), pitches[::2], pitches[1::2])
            pitches = [*bye, *winners]
    print(ask(f"Write a launch plan for the winning pitch:\n{pitches[0]}"))


if __name__ == "__main__":
    main()
