"""Numbers the separate pieces of work in a process: asyncio tasks, the functions of a pool and the items of a queue.

Calls with one number may be a chain, in which each needs the reply before it.
"""

from __future__ import annotations

import _thread
import functools
import itertools
import weakref

from .call_paths import current_task

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable, Iterator

numbers = itertools.count(1)
task_jobs: weakref.WeakKeyDictionary[Any, int] = weakref.WeakKeyDictionary()
thread_job = _thread._local()


def current() -> int | None:
    task = current_task()
    if task is None:
        return getattr(thread_job, "number", None)
    return task_jobs.setdefault(task, next(numbers))


def start() -> None:
    task = current_task()
    if task is None:
        thread_job.number = next(numbers)
    else:
        task_jobs[task] = next(numbers)


def start_with_each_item(queue_class: Any, name: str) -> None:
    get = getattr(queue_class, name)

    @functools.wraps(get)
    def wrapper(queue: Any, *args: Any, **options: Any) -> Any:
        item = get(queue, *args, **options)
        # HTTP libraries keep their connections in such a stack.
        if "Lifo" not in type(queue).__name__:
            start()
        return item

    setattr(queue_class, name, wrapper)


def patch_queue(module: Any) -> None:
    start_with_each_item(module.Queue, "get")


def patch_asyncio_queue(module: Any) -> None:
    # `get` ends in this method too.
    start_with_each_item(module.Queue, "get_nowait")


def patch_process_queues(module: Any) -> None:
    start_with_each_item(module.Queue, "get")
    start_with_each_item(module.SimpleQueue, "get")


def as_jobs(items: Iterable[Any]) -> Iterator[Any]:
    for item in items:
        start()
        yield item


def patch_process_pool(module: Any) -> None:
    """A worker takes a whole chunk of items from its queue, and passes it to one of these functions."""

    def with_jobs(run_chunk: Any) -> Any:
        @functools.wraps(run_chunk)
        def wrapper(arguments: tuple[Any, Iterable[Any]]) -> Any:
            function, items = arguments
            return run_chunk((function, as_jobs(items)))

        return wrapper

    module.mapstar = with_jobs(module.mapstar)
    module.starmapstar = with_jobs(module.starmapstar)


def patch_thread_pool(module: Any) -> None:
    run = module._WorkItem.run

    @functools.wraps(run)
    def wrapper(*args: Any) -> Any:
        start()
        return run(*args)

    module._WorkItem.run = wrapper
