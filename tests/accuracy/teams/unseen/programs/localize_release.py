"""Translates release notes with a critique loop; SIZE is the number of target languages."""

import sys
from threading import BoundedSemaphore, Thread

from client import TEXT, ask, ask_json

SIZE = int(sys.argv[1])
LANGUAGES = """French German Spanish Japanese Korean Polish Turkish Dutch Italian Hindi
Arabic Swedish Czech Greek Thai Finnish""".split()
CHANGES = "Added offline maps. Halved the start-up time. Fixed lost bookmarks."
REVIEW = {"approved": {"type": "boolean"}, "problems": {"type": "array", "items": TEXT}}
MAX_REVISIONS = 2

# The reviewer has a lower rate limit than the translators.
review_slots = BoundedSemaphore(3)
translations: dict[str, str] = {}


def localize(locale: str, notes: str, glossary: str) -> None:
    translator = f"You translate into {locale}. Follow this glossary:\n{glossary}"
    text = ask(notes, system=translator)
    for _ in range(MAX_REVISIONS):
        back = ask(f"Translate this literally from {locale} into English:\n{text}")
        with review_slots:
            prompt = f"Original: {notes}\n\nBack-translation: {back}\n\nDo they agree?"
            review = ask_json(prompt, REVIEW, system="You review translations.")
        if review["approved"]:
            break
        problems = "\n".join(review["problems"])
        text = ask(f"{text}\n\nFix these problems:\n{problems}", system=translator)
    translations[locale] = ask(f"Shorten this for an app store:\n{text}", system=translator)


notes = ask(f"Write friendly release notes for these changes: {CHANGES}")
glossary = ask(f"List and define the product terms in:\n{notes}")
locales = [f"{LANGUAGES[n % len(LANGUAGES)]} (market {n // len(LANGUAGES) + 1})" for n in range(SIZE)]
threads = [Thread(target=localize, args=(locale, notes, glossary)) for locale in locales]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
for locale in locales:
    print(f"## {locale}\n{translations[locale]}\n")
