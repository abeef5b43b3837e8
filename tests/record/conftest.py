from collections.abc import Iterator
from pathlib import Path

import pytest
from model_server import ModelServer
from recording import Recorder


@pytest.fixture
def recorder(tmp_path: Path) -> Iterator[Recorder]:
    with ModelServer() as server:
        yield Recorder(tmp_path, server)
        server.shutdown()
