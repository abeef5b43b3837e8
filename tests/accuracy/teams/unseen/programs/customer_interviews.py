"""Interviews simulated customers and clusters their needs; SIZE is the number of customers."""

import math
import sys
from concurrent.futures import ThreadPoolExecutor

from client import TEXT, ask, ask_json, chat, embed, message

SIZE = int(sys.argv[1])
PRODUCT = "a weekly meal-kit subscription"
PERSONAS = {"people": {"type": "array", "items": TEXT, "minItems": SIZE, "maxItems": SIZE}}
NEEDS = {"needs": {"type": "array", "items": TEXT, "minItems": 2, "maxItems": 4}}
SIMILAR = 0.2


def interview(persona: str) -> list[tuple[str, list[float]]]:
    history = [message("system", f"Stay in character as this customer: {persona}")]
    history.append(message("user", f"What would stop you from buying {PRODUCT}?"))
    history.append(chat(history))
    for _ in range(2):
        question = ask(f"Ask one follow-up question about:\n{history[-1]['content']}")
        history.append(message("user", question))
        history.append(chat(history))
    transcript = "\n".join(f"{turn['role']}: {turn['content']}" for turn in history[1:])
    needs = ask_json(f"List this customer's unmet needs.\n\n{transcript}", NEEDS)["needs"]
    return [(need, embed(need)) for need in needs]


def cosine(a: list[float], b: list[float]) -> float:
    dot = sum(x * y for x, y in zip(a, b, strict=True))
    return dot / (math.hypot(*a) * math.hypot(*b))


def main() -> None:
    people = ask_json(f"Describe {SIZE} varied buyers of {PRODUCT}.", PERSONAS)["people"]
    clusters: list[tuple[list[float], list[str]]] = []
    with ThreadPoolExecutor(max_workers=8) as pool:
        for needs in pool.map(interview, people):
            for need, vector in needs:
                for centre, members in clusters:
                    if cosine(centre, vector) > SIMILAR:
                        members.append(need)
                        break
                else:
                    clusters.append((vector, [need]))
        prompts = ["Describe the common theme:\n" + "\n".join(m) for _, m in clusters]
        themes = list(pool.map(ask, prompts))
    print(ask("Recommend product changes for these themes:\n\n" + "\n\n".join(themes)))


if __name__ == "__main__":
    main()
