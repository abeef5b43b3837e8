"""A rehearsal reaches no provider, even through a client without a hook.

Every host here is a mock on the loopback network or a reserved name, so a broken guard contacts nobody.
"""

import base64
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from recording import Result
from rehearsing import REPLIES, Rehearser

BOTH_MODES = pytest.mark.parametrize("options", [[], ["--allow-network"]], ids=["offline", "allowed"])
CURL = """
    import subprocess
    def curl(*words):
        return subprocess.run(["curl", "-q", "--silent", *words], capture_output=True, text=True).stdout
"""


class Elsewhere(ThreadingHTTPServer):
    """Plays another machine, or the user's proxy. It answers every request itself."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.2", 0), Echo)
        self.address = f"127.0.0.2:{self.server_port}"
        # The method, the target and the login of each request.
        self.requests: list[tuple[str, str, str | None]] = []


class Echo(BaseHTTPRequestHandler):
    server: Elsewhere

    def answer(self) -> None:
        self.server.requests.append((self.command, self.path, self.headers["proxy-authorization"]))
        body = self.rfile.read(int(self.headers["content-length"] or 0))
        self.send_response(200)
        self.end_headers()
        if self.command == "CONNECT":
            self.handle_one_request()
        else:
            self.wfile.write(b"got " + body)

    do_GET = do_POST = do_CONNECT = answer


@pytest.fixture
def elsewhere() -> Iterator[Elsewhere]:
    with Elsewhere() as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server
        server.shutdown()


def rehearse_with_network(rehearser: Rehearser, command: list[str], **variables: str) -> Result:
    """Rehearses with --allow-network, and with only these proxy variables."""
    others = {name: value for name, value in rehearser.environment.items() if not name.lower().endswith("_proxy")}
    rehearser.environment = others | variables
    return rehearser.result(rehearser.brooks("rehearse", REPLIES, "-n", "1", "--allow-network", "--", *command))


def assert_refused_as_model(result: Result, host: str) -> None:
    message = " ".join(result.stderr.split())
    assert (result.code, result.rows) == (1, []), message
    assert f"refused a request to a model provider, {host}." in message
    refusal = message[message.index("refused a request") :]
    assert "--allow-network" not in refusal


def test_preparation_gets_dummy_keys_and_a_stand_in_of_its_own(rehearser: Rehearser) -> None:
    rehearser.environment["AWS_SESSION_TOKEN"] = "real"
    command = rehearser.record_one_call("""
        for name in ("OPENAI_API_KEY", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"):
            assert os.environ[name] == "brooks-rehearsal"
        assert os.environ["no_proxy"] == os.environ["NO_PROXY"] == "localhost,127.0.0.1,::1"
    """)
    result = rehearser.rehearse(command, "--prepare", " ".join(command))

    assert [row["rehearsed"] for row in result.rows] == ["exact"], result.stderr


def test_preparation_is_guarded(rehearser: Rehearser, elsewhere: Elsewhere) -> None:
    line = f"echo url=http://{elsewhere.address}/v1/chat/completions | curl -q -d {{}} --config -"
    result = rehearser.rehearse(rehearser.record_one_call(), "--prepare", line)

    assert_refused_as_model(result, "127.0.0.2")
    assert elsewhere.requests == []


def test_tool_without_a_hook_is_refused_and_the_size_gets_no_row(rehearser: Rehearser, elsewhere: Elsewhere) -> None:
    source = f"""{CURL}
    assert "refused" in curl("http://{elsewhere.address}/search")
    curl("https://tool.test/search")
    """
    result = rehearser.rehearse(rehearser.record_one_call(source))

    assert (result.code, result.rows, elsewhere.requests) == (1, [], [])
    message = " ".join(result.stderr.split())
    assert "refused 2 connections to 127.0.0.2, tool.test" in message and "add --allow-network" in message


@BOTH_MODES
@pytest.mark.parametrize("path", ["/v1/messages", "/v1/images/generations", "/v1beta/models/m:generateContent?a=b"])
def test_path_of_a_model_is_refused(rehearser: Rehearser, elsewhere: Elsewhere, options: list[str], path: str) -> None:
    # The hooks would notice an address among curl's arguments. In a file, only the proxy sees it.
    source = f"""{CURL}
    with open("address", "w") as file:
        file.write("url=http://{elsewhere.address}{path}")
    curl("-d", json.dumps(body("m")), "--config", "address")
    """

    assert_refused_as_model(rehearser.rehearse(rehearser.record_one_call(source), *options), "127.0.0.2")
    assert elsewhere.requests == []


@BOTH_MODES
@pytest.mark.parametrize("client", ["curl", "python", "node"])
def test_host_of_a_provider_is_refused(rehearser: Rehearser, options: list[str], client: str) -> None:
    sources = {
        "curl": "curl('https://Models.test./v1/models')",
        "python": "import socket; socket.create_connection(('Models.test.', 443))",
        "node": """subprocess.run(["node", "-e", "require('net').connect(443, 'Models.test.')"])""",
    }
    command = rehearser.record_one_call(f"{CURL}\n    {sources[client]}")
    rehearser.environment["GROQ_BASE_URL"] = "https://models.test/v1"

    assert_refused_as_model(rehearser.rehearse(command, *options), "models.test")


@pytest.mark.parametrize(
    "call",
    [
        "urllib.request.urlopen(url, data).read()",
        "import httpx; httpx.post(url, content=data)",
        "import requests; requests.post(url, data)",
        "subprocess.run(['node', '-e', 'fetch(process.argv[1], {method: `POST`, body: process.argv[2]})', url, data])",
    ],
    ids=["urllib", "httpx", "requests", "node"],
)
def test_host_of_the_programs_own_calls_is_a_provider(rehearser: Rehearser, call: str) -> None:
    source = f"""{CURL}
    url, data = "https://gateway.test/v1/chat/completions", json.dumps(body("gpt-4o-mini")).encode()
    {call}
    curl("https://gateway.test/v1/files")
    """

    assert_refused_as_model(rehearser.rehearse(rehearser.record_one_call(source), "--allow-network"), "gateway.test")


@BOTH_MODES
def test_known_providers_are_recognised(rehearser: Rehearser, options: list[str]) -> None:
    # This only asks the guard for its decision. It neither looks up a name nor opens a connection.
    hosts = ["api.anthropic.com", "bedrock-runtime.eu-west-1.amazonaws.com", "team.openai.azure.com"]
    command = rehearser.record_one_call(f"""
        import contextlib
        for host in {hosts}:
            with contextlib.suppress(ConnectionRefusedError):
                sys.audit("socket.connect", None, (host, 443))
    """)

    assert_refused_as_model(rehearser.rehearse(command, *options), ", ".join(hosts))


def test_allowed_tools_reach_their_host(rehearser: Rehearser, elsewhere: Elsewhere) -> None:
    # An MCP server has the path of a model.
    source = f"""{CURL}
    url = "http://{elsewhere.address}"
    assert curl("-d", "{{}}", "-H", "transfer-encoding: chunked", url + "/messages") == "got {{}}"
    assert curl("--proxytunnel", "-d", "tunnelled", url + "/tool") == "got tunnelled"
    assert urllib.request.urlopen(url + "/search?q=1").read() == b"got "
    """
    result = rehearse_with_network(rehearser, rehearser.record_one_call(source))

    assert result.code == 0 and "refused" not in result.stderr, result.stderr
    assert [target for _, target, _ in elsewhere.requests] == ["/messages", "/tool", "/search?q=1"]


@pytest.mark.parametrize("exempt", ["127.0.0.2", "other.test, 127.0.0.0/8"])
def test_allowed_tools_use_the_users_proxy(rehearser: Rehearser, elsewhere: Elsewhere, exempt: str) -> None:
    source = f"""{CURL}
    assert curl("-d", "plain", "http://tool.test/a") == "got plain"
    assert curl("--proxytunnel", "-d", "tunnelled", "http://tool.test/b") == "got tunnelled"
    assert curl("http://{elsewhere.address}/c") == "got "
    without_login = os.environ["http_proxy"].rpartition("@")[2]
    assert "serves only the program" in curl("--proxy", without_login, "http://tool.test/d")
    """
    proxy = f"http://ann:p%40ss@{elsewhere.address}"
    command = rehearser.record_one_call(source)
    result = rehearse_with_network(rehearser, command, http_proxy=proxy, HTTPS_PROXY=proxy, NO_PROXY=exempt)

    login = "Basic " + base64.b64encode(b"ann:p@ss").decode()
    assert result.code == 0, result.stderr
    assert elsewhere.requests == [
        ("POST", "http://tool.test/a", login),
        ("CONNECT", "tool.test:80", login),
        ("POST", "/b", None),
        ("GET", "/c", None),
    ]


def test_proxy_of_another_kind_is_not_bypassed(rehearser: Rehearser) -> None:
    result = rehearse_with_network(rehearser, rehearser.record_one_call(), ALL_PROXY="socks5://ann:secret@proxy.test")

    assert result.code == 2 and "ALL_PROXY" in result.stderr and "secret" not in result.stderr


@pytest.mark.parametrize("ending", ["", "raise SystemExit(3)", "urllib.request.urlopen('https://gateway.test')"])
def test_program_without_the_hook_stops_the_rehearsal(rehearser: Rehearser, ending: str) -> None:
    _, script = rehearser.record_one_call(ending)
    result = rehearser.result(rehearser.start_rehearsal([sys.executable, "-I", script, "{n}"], sizes="1,2,3"))

    message = " ".join(result.stderr.split())
    assert (result.code, result.rows, rehearser.provider.connections) == (1, [], 0)
    assert "may have reached the provider" in message and "No Python or Node process loaded the recorder" in message
    assert "size 2" not in message and "--allow-network" not in message


def test_proxy_variables_do_not_make_each_client_load_more_certificates(rehearser: Rehearser) -> None:
    command = rehearser.record_one_call("""
        import httpx, ssl
        httpx.Client()
        create, loads = ssl.create_default_context, []
        ssl.create_default_context = lambda **options: loads.append(options) or create(**options)
        httpx.Client()
        assert len(loads) == 1
    """)
    result = rehearser.rehearse(command)

    assert result.code == 0, result.stderr
