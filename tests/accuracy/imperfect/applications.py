"""Random applications whose graph is known, and a list scheduler that gives their true times."""

import heapq
import math
import random
from dataclasses import dataclass, replace

SHAPES = ("chain", "pool", "stages", "pipeline", "loop")
# Dollars for a million input and output tokens.
PRICES = {"gpt-4.1": (2.0, 8.0), "gpt-4.1-mini": (0.4, 1.6)}


@dataclass(frozen=True)
class Call:
    role: str
    model: str
    seconds: float
    input_tokens: int
    output_tokens: int
    gap: float  # The program's own time before the call, in which the branch holds its slot.
    error: str = ""

    def cost(self) -> float:
        per_input, per_output = PRICES[self.model]
        return (self.input_tokens * per_input + self.output_tokens * per_output) / 1e6


@dataclass(frozen=True)
class Stage:
    """Independent branches. They start after the stage before, and after a pause that no row records."""

    pause: float
    branches: list[list[Call]]


Request = list[Stage]


@dataclass(frozen=True)
class Application:
    shape: str
    slots: int  # The size of the pool during the recording.
    call_seconds: float
    requests: list[Request]

    def calls(self) -> list[Call]:
        return [call for request in self.requests for stage in request for branch in stage.branches for call in branch]

    def mean_time(self, slots: int) -> float:
        ends = [max(start + call.seconds for start, call in schedule(request, slots)) for request in self.requests]
        return sum(ends) / len(ends)

    def reordered(self, rng: random.Random, blur: float) -> "Application":
        """Returns the application with another order of the branches that started within `blur` seconds."""

        def reorder(stage: Stage) -> Stage:
            if len(stage.branches) == 1:
                return stage
            starts = {id(call): start for start, call in schedule([stage], self.slots)}
            return Stage(
                stage.pause, sorted(stage.branches, key=lambda branch: starts[id(branch[0])] + rng.uniform(0, blur))
            )

        return replace(self, requests=[[reorder(stage) for stage in request] for request in self.requests])

    def concurrency(self) -> int:
        return min(self.slots, max(len(stage.branches) for request in self.requests for stage in request))


def schedule(request: Request, slots: int) -> list[tuple[float, Call]]:
    """Returns the start of each call. The next branch takes the first free slot, and keeps it to its end."""
    starts, now = [], 0.0
    for stage in request:
        free = [now + stage.pause] * slots
        for branch in stage.branches:
            time = heapq.heappop(free)
            for call in branch:
                starts.append((time + call.gap, call))
                time += call.gap + call.seconds
            heapq.heappush(free, time)
        now = max(free)
    return starts


class Generator:
    """Draws the habits of one application, and then its requests."""

    def __init__(self, rng: random.Random, has_timeouts: bool) -> None:
        self.rng = rng
        self.shape = rng.choice(SHAPES)
        self.call_seconds = rng.choice([1.2, 3.0, 5.0, 5.0, 8.0, 20.0])
        self.spread = rng.choice([0.2, 0.35, 0.5])
        self.width = rng.randint(3, 8 if self.shape == "loop" else 12)
        self.width_varies = rng.random() < 0.4
        self.length = rng.randint(3, 6)
        self.is_chat = rng.random() < 0.5
        self.has_one_prompt = rng.random() < 0.2  # As in a vote: equal inputs do not make rows copies.
        self.pause = rng.choice([0, 0, 0, 0.6, 2.5])  # Real pauses must survive a repair of the stamps.
        self.timeouts = 0.15 if has_timeouts else 0.0
        self.bad_replies = 0.15 if self.shape == "loop" else 0.0
        self.habits: dict[str, tuple[str, float, int]] = {}

    def attempts(self, role: str, input_tokens: int | None = None) -> list[Call]:
        """Returns one call, after a failed attempt with the same prompt if there is one."""
        rng = self.rng
        if role not in self.habits:
            self.habits[role] = (
                rng.choice(list(PRICES)),
                self.call_seconds * rng.uniform(0.6, 1.4),
                rng.randint(600, 5000),
            )
        model, usual_seconds, usual_input = self.habits[role]
        prompt = input_tokens or round(usual_input * rng.uniform(0.85, 1.15))

        def draw() -> Call:
            seconds = round(usual_seconds * math.exp(rng.gauss(0, self.spread)), 3)
            reply = 5 + round(seconds * rng.uniform(35, 65))
            return Call(role, model, seconds, prompt, reply, rng.randint(1, 6) / 1000)

        if rng.random() < self.timeouts:
            return [replace(draw(), output_tokens=0, error="timeout"), replace(draw(), gap=0.5)]
        if rng.random() < self.bad_replies:
            return [replace(draw(), error="invalid_json"), draw()]
        return [draw()]

    def step(self, role: str, pause: float = 0.0, input_tokens: int | None = None) -> Stage:
        return Stage(pause * self.rng.uniform(0.8, 1.2), [self.attempts(role, input_tokens)])

    def fan_out(self, *roles: str) -> Stage:
        width = max(2, self.width + (self.rng.randint(-2, 2) if self.width_varies else 0))
        prompt = self.rng.randint(900, 3000) if self.has_one_prompt else None
        return Stage(0.0, [[call for role in roles for call in self.attempts(role, prompt)] for _ in range(width)])

    def chain(self) -> Request:
        if not self.is_chat:
            roles = ["router", "extractor", "analyst", "drafter", "editor", "checker"][: self.length]
            return [self.step(role, self.pause if role == "analyst" else 0.0) for role in roles]
        stages, history = [], self.rng.randint(600, 2000)
        for turn in range(self.length):
            stages.append(self.step("assistant", self.pause if turn else 0.0, history))
            history += stages[-1].branches[0][-1].output_tokens + self.rng.randint(50, 400)
        return stages

    def request(self) -> Request:
        if self.shape == "chain":
            return self.chain()
        if self.shape == "pool":
            middle = [self.fan_out("worker")]
        elif self.shape == "stages":
            middle = [self.fan_out("searcher"), self.fan_out("grader")]
        elif self.shape == "pipeline":
            middle = [self.fan_out("searcher", "grader")]
        else:
            middle = [
                stage for _ in range(self.rng.randint(1, 3)) for stage in (self.fan_out("coder"), self.step("judge"))
            ]
        return [self.step("planner"), *middle, self.step("writer", self.pause)]


def generate(rng: random.Random, least_requests: int, has_timeouts: bool) -> Application:
    generator = Generator(rng, has_timeouts)
    count = max(least_requests, rng.choice([1, 2, 3, 5, 8, 12, 20, 30]))
    slots = rng.choice([1, 2, 2, 2, 3, 3, 4, 4, 4, 8, 16])
    while True:
        application = Application(
            generator.shape, slots, generator.call_seconds, [generator.request() for _ in range(count)]
        )
        if not has_timeouts or any(call.error == "timeout" for call in application.calls()):
            return application
