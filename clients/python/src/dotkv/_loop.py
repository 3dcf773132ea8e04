"""Runs coroutines for threads that block: on one event loop for the whole process, in a daemon thread."""

import _thread
import asyncio
import contextlib
import functools
import os
import queue
import selectors
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, cast

from dotkv._pages import Pages

_CLEAN_UP_SECONDS = 1.0


class _Resolver(ThreadPoolExecutor):
    """Looks names up. Unlike the default executor, it goes on for other threads when the main thread has ended."""

    def submit[**P, T](self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        future: Future[T] = Future()
        future.set_running_or_notify_cancel()

        def resolve() -> None:
            try:
                future.set_result(fn(*args, **kwargs))
            except Exception as error:
                future.set_exception(error)

        # Thread.start would wait for it, and so let other greenlets run in the middle of a turn of the loop.
        _thread.start_new_thread(resolve, ())
        return future


def _selector() -> selectors.BaseSelector:
    """Under gevent, the thread of the loop is a greenlet, and the others run while it waits in this selector.

    They must not see a running loop, in which Django refuses its queries. And a greenlet is copied by a fork, but must
    leave the connections and leases to the parent.
    """
    process = os.getpid()

    # gevent replaces the base, perhaps after this module was imported.
    class Selector(selectors.DefaultSelector):
        def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
            loop = asyncio.get_running_loop()
            asyncio._set_running_loop(None)
            try:
                return super().select(timeout)
            finally:
                if os.getpid() != process:
                    threading.Event().wait()
                asyncio._set_running_loop(loop)

    return Selector()


class _LoopThread:
    """Starts with its first use."""

    def __init__(self) -> None:
        self._starting = threading.Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self.thread: threading.Thread | None = None

    def loop(self) -> asyncio.AbstractEventLoop:
        with self._starting:
            if self._loop is None:
                loop = asyncio.SelectorEventLoop(_selector())
                loop.set_default_executor(_Resolver())
                self.thread = threading.Thread(target=loop.run_forever, name="dotkv", daemon=True)
                self.thread.start()
                self._loop = loop
            return self._loop


# By process: a forked child starts its own, and keeps those of its ancestors from being finalized. The hooks of
# os.register_at_fork would miss a fork by C code, as in uWSGI.
_threads: dict[int, _LoopThread] = {}


def run[T](coroutine: Coroutine[Any, Any, T], functions: Functions | None = None) -> T:
    """Waits for the result. An exception in this thread, such as KeyboardInterrupt, cancels the coroutine."""
    own = _threads.get(os.getpid()) or _threads.setdefault(os.getpid(), _LoopThread())
    if threading.current_thread() is own.thread:
        coroutine.close()
        raise RuntimeError("a codec cannot call the blocking client")
    loop = own.loop()
    inbox = functions.inbox if functions else queue.SimpleQueue()
    tasks: list[asyncio.Task[T]] = []

    def start() -> None:
        tasks.append(loop.create_task(coroutine))
        tasks[0].add_done_callback(lambda _: inbox.put(None))

    def cancel() -> None:
        for task in tasks:
            task.cancel()

    try:
        loop.call_soon_threadsafe(start)
        while (work := inbox.get()) is not None:
            work()
    except BaseException:
        loop.call_soon_threadsafe(cancel)
        # The process may be about to end, and a waiting lock should give its lease back first.
        with contextlib.suppress(queue.Empty):
            while not (tasks and tasks[0].done()):
                inbox.get(timeout=_CLEAN_UP_SECONDS)
        raise
    return tasks[0].result()


class Functions:
    """Lets the coroutine of one `run` call a function of the user in the thread that waits for it."""

    def __init__(self) -> None:
        self.inbox: queue.SimpleQueue[Callable[[], object] | None] = queue.SimpleQueue()

    def awaitable[T](self, function: Callable[[Any], T]) -> Callable[[Any], Awaitable[T]]:
        def call(argument: Any) -> Awaitable[T]:
            result: Future[T] = Future()
            result.set_running_or_notify_cancel()
            self.inbox.put(lambda: result.set_result(function(argument)))
            return asyncio.wrap_future(result)

        return call


def blocking[**P, T](method: Callable[P, Coroutine[Any, Any, T]]) -> Callable[P, T]:
    @functools.wraps(method, assigned=("__name__", "__doc__"), updated=())
    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        return run(method(*args, **kwargs))

    return call


def iterating[**P, T](method: Callable[P, AsyncIterator[T]]) -> Callable[P, Iterator[T]]:
    @functools.wraps(method, assigned=("__name__", "__doc__"), updated=())
    def call(*args: P.args, **kwargs: P.kwargs) -> Iterator[T]:
        return _Items(cast(Pages[T], method(*args, **kwargs)))

    return call


class _Items[T](Iterator[T]):
    """Changes the thread once for each page."""

    def __init__(self, pages: Pages[T]) -> None:
        self._pages = pages

    def __next__(self) -> T:
        if not self._pages.items and not run(self._pages.fill()):
            raise StopIteration
        return self._pages.items.popleft()
