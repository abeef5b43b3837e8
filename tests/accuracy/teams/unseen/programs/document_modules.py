"""Documents a fixed set of modules in dependency order; SIZE is the number of workers."""

import sys
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from graphlib import TopologicalSorter

from client import ask

SIZE = int(sys.argv[1])
IMPORTS: dict[str, list[str]] = {
    **{name: [] for name in "config errors clock money text crypto files ids".split()},
    "database": ["config", "errors"],
    "cache": ["config", "clock"],
    "mail": ["config", "text"],
    "tax": ["money"],
    "images": ["files", "ids"],
    "tokens": ["crypto", "clock"],
    "users": ["database", "tokens", "mail"],
    "catalogue": ["database", "cache", "images"],
    "payments": ["database", "money", "crypto"],
    "shipping": ["database", "tax"],
    "search": ["catalogue", "text"],
    "orders": ["users", "catalogue", "payments", "shipping"],
    "reports": ["payments", "tax"],
    "api": ["orders", "search", "users"],
}


def document(module: str, context: str) -> str:
    prompt = f"Document the module shop.{module}.\n\nIt imports:\n{context or 'nothing'}"
    return str(ask(prompt, system="You write reference pages for a Python web shop."))


def main() -> None:
    pages: dict[str, str] = {}
    running: dict[Future[str], str] = {}
    order = TopologicalSorter(IMPORTS)
    order.prepare()
    with ThreadPoolExecutor(SIZE) as pool:
        while order.is_active():
            for module in order.get_ready():
                context = "\n\n".join(f"{name}: {pages[name]}" for name in IMPORTS[module])
                running[pool.submit(document, module, context)] = module
            finished, _ = wait(running, return_when=FIRST_COMPLETED)
            for future in finished:
                module = running.pop(future)
                pages[module] = future.result()
                order.done(module)
    excerpts = "\n".join(f"{module}: {pages[module][:200]}" for module in IMPORTS)
    print(ask(f"Write an architecture overview from these excerpts:\n{excerpts}"))


if __name__ == "__main__":
    main()
