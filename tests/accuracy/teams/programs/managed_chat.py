"""A manager picks each speaker of a group chat; SIZE is the number of members."""

import sys

from client import ask, ask_json

SIZE = int(sys.argv[1])
MAX_TURNS = 10
AREAS = ["database", "network", "security", "frontend", "billing", "storage"]

members = {
    f"{AREAS[i % len(AREAS)]}_{i + 1}": f"Knows the {AREAS[i % len(AREAS)]} systems."
    for i in range(SIZE)
}
roster = "\n".join(f"{name}: {skill}" for name, skill in members.items())
transcript = "user: Checkout has been timing out since noon. Find out why."
speaker = ""

for _ in range(MAX_TURNS):
    candidates = [name for name in members if name != speaker] or list(members)
    speaker = ask_json(
        f"{transcript}\n\nChoose the next speaker from {', '.join(candidates)}.",
        {"speaker": {"enum": candidates}},
        system=f"You chair an incident call with these people:\n{roster}",
    )["speaker"]
    reply = ask(transcript, system=f"You are {speaker}. {members[speaker]}")
    transcript += f"\n\n{speaker}: {reply}"

print(transcript)
