import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from model_server import ModelServer
from recording import Recorder
from rehearsing import Rehearser, WatchedServer, make_certificate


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


@pytest.fixture
def short_folder() -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as name:
        yield Path(name)


@pytest.fixture(scope="session")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return make_certificate(tmp_path_factory.mktemp("tls"))


@pytest.fixture
def rehearser(request: pytest.FixtureRequest, tmp_path: Path, certificate: Path) -> Iterator[Rehearser]:
    has_tls = getattr(request, "param", "http") == "https"
    with WatchedServer(certificate if has_tls else None) as server, WatchedServer() as proxy:
        yield Rehearser(tmp_path, server, proxy, certificate)
        server.shutdown()
        proxy.shutdown()
