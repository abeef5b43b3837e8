"""Agents answer a fixed inbox and escalate to one supervisor; SIZE is the number of agents."""

import sys
from queue import Queue
from threading import Thread

from client import ask, ask_json

SIZE = int(sys.argv[1])
PROBLEMS = ["was charged twice", "never arrived", "came damaged", "has the wrong size"]
TICKETS = [f"Order {4100 + n} {PROBLEMS[n % len(PROBLEMS)]}." for n in range(16)]
TRIAGE = {"action": {"type": "string", "enum": ["explain", "replace", "close", "refund"]}}

inbox: Queue[str | None] = Queue()
escalations: Queue[tuple[str, str] | None] = Queue()
outcomes: dict[str, str] = {}


def agent(policy: str) -> None:
    while (ticket := inbox.get()) is not None:
        action = ask_json(f"Triage this ticket: {ticket}", TRIAGE, system=policy)["action"]
        if action == "close":
            outcomes[ticket] = "Closed without a reply."
            continue
        draft = ask(f"{ticket}\nAction: {action}. Write to the customer.", system=policy)
        if action == "refund":
            escalations.put((ticket, draft))
        else:
            outcomes[ticket] = draft


def supervise() -> None:
    while (item := escalations.get()) is not None:
        ticket, draft = item
        prompt = f"{ticket}\n\nCheck and correct this refund offer:\n{draft}"
        outcomes[ticket] = ask(prompt, system="You are the support supervisor.")


policy = ask("Write today's instructions for the support agents of a clothes shop.")
agents = [Thread(target=agent, args=(policy,)) for _ in range(SIZE)]
supervisor = Thread(target=supervise)
for entry in [*TICKETS, *[None] * SIZE]:
    inbox.put(entry)
for thread in [supervisor, *agents]:
    thread.start()
for thread in agents:
    thread.join()
escalations.put(None)
supervisor.join()
log = "\n\n".join(f"{ticket}\n{outcomes[ticket]}" for ticket in TICKETS)
print(ask(f"Write a handover note for the next shift:\n\n{log}"))
