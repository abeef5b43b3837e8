"""Developers clear a fixed backlog with a shared board; SIZE is the number of them."""

import sys
from concurrent.futures import ThreadPoolExecutor

from client import ask

SIZE = int(sys.argv[1])
NAMES = "Ana Ben Chen Dara Eli Femi Gita Hugo Ines Jon Kai Lena Mo Nia Omar Pia".split()
FEATURES = ["login", "search", "cart", "checkout", "profile", "invoices", "alerts"]
STAGES = ["Design", "Implement", "Test", "Document"]


def work(developer: str, task: str, board: str) -> str:
    system = f"You are {developer}, a developer on a web shop. Report what you did."
    note = ask(f"Team board:\n{board}\n\nYour task: {task}", system)
    return f"[done] {task} ({developer}): {note[:240]}"


developers = [NAMES[i % len(NAMES)] for i in range(SIZE)]
backlog = [f"{stage} {feature}" for stage in STAGES for feature in FEATURES]
done: list[str] = []

with ThreadPoolExecutor(SIZE) as pool:
    while backlog:
        tasks, backlog = backlog[:SIZE], backlog[SIZE:]
        board = "\n".join(done + [f"[todo] {task}" for task in backlog])
        done += pool.map(work, developers, tasks, [board] * len(tasks))

print("\n".join(done))
