import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
from model_server import ModelServer
from recording import Recorder


@pytest.fixture(autouse=True, scope="session")
def default_signals() -> None:
    """A background job ignores SIGINT, and `nohup` ignores SIGHUP. The recorded programs would inherit that."""
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGHUP, signal.SIG_DFL)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)


@pytest.fixture
def recorder(tmp_path: Path) -> Iterator[Recorder]:
    with ModelServer() as server:
        yield Recorder(tmp_path, server)
        server.shutdown()
