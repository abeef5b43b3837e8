"""Branch reports are merged up a management tree; SIZE is the number of branches."""

import asyncio
import sys

from client import ask

SIZE = int(sys.argv[1])
SPAN = 3


async def call(prompt: str, role: str) -> str:
    return str(await asyncio.to_thread(ask, prompt, f"You are {role}."))


async def branch_report(branch: int, guidance: str) -> str:
    role = f"the manager of branch {branch}"
    figures = f"Sales {900 + branch * 137 % 400}k, costs {700 + branch * 89 % 300}k."
    results, risks = await asyncio.gather(
        call(f"{figures}\nExplain this quarter's results.", role),
        call(f"{figures}\nList the risks for next quarter.", role),
    )
    return await call(f"{guidance}\n\nWrite your report from:\n{results}\n\n{risks}", role)


async def report(branches: range, guidance: str) -> str:
    if len(branches) == 1:
        return await branch_report(branches[0], guidance)
    role = f"the director of branches {branches[0]} to {branches[-1]}"
    parts = min(SPAN, len(branches))
    cuts = [len(branches) * part // parts for part in range(parts + 1)]
    groups = [branches[cuts[part] : cuts[part + 1]] for part in range(parts)]
    async with asyncio.TaskGroup() as tasks:
        children = [tasks.create_task(report(group, guidance)) for group in groups]
    reports = "\n\n".join(child.result() for child in children)
    return await call(f"{guidance}\n\nMerge these reports into one:\n\n{reports}", role)


async def main() -> None:
    guidance = await call("Say what a quarterly report must cover.", "the finance chief")
    summary = await report(range(1, SIZE + 1), guidance)
    questions = await call(f"What will the board ask?\n\n{summary}", "an auditor")
    prompt = f"Write to the board.\n\n{summary}\n\nAnticipate these questions:\n{questions}"
    print(await call(prompt, "the chief executive"))


if __name__ == "__main__":
    asyncio.run(main())
