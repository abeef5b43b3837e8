"""Assignment: a replicated log.

The team's task board is a log of claims, and every agent keeps a copy. Every agent runs your class and knows its index
ctx.me and the team size ctx.agents. Nobody leads at the start. The grader keeps the time, so you set no timers:

  on_election_timeout(ctx)   The lead has been silent. Stand for election in a new term, even if you think you lead.
  on_heartbeat(ctx)          If you lead, send the others what they lack, and tell them what is committed.
  on_claim(ctx, claim)       If you lead, append this number to the log. Otherwise ignore it. Each is offered only once.

  Talk            ctx.send(agent, message), or ctx.broadcast(message) to all others. The messages are yours to design.
  Take the lead   ctx.lead(term), with a term of 1 or more.
  Apply a claim   ctx.work(claim) puts the next claim of the log on this agent's board. On the lead, that acknowledges
                  the claim. It cannot be undone.

A message may be lost, arrive twice or overtake others. Any agents may be cut off for a while or for good, which to the
others looks like a crash. They keep their state. A claim that nobody has applied may be lost.

Rules
  1. No term has two leads.
  2. All agents apply the same claims in the same order, though some may lag behind. So an agent may apply a claim only
     once it knows that every majority includes an agent that has got it.
  3. An agent applies a claim at most once, and only if it was offered.
  4. If a majority is connected and its agents time out in turn, one of them wins. They all apply each claim that it
     then gets within 20 heartbeats, without another election. That includes a rival that lost, and an agent that
     missed some messages.

Figure 2 of the Raft paper (Ongaro and Ousterhout 2014) is a solution. Sending the whole log in each message is fine,
and simpler. Do not send when there is nothing new, except in on_heartbeat.

Keep all state in attributes of self, and use no clock.

Grade it: python -m brooks.assignments grade log log.py
"""

from typing import Any

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx: brooks.Context) -> None:
        """Begin as a follower with an empty log."""

    def on_election_timeout(self, ctx: brooks.Context) -> None:
        """Ask for votes."""

    def on_heartbeat(self, ctx: brooks.Context) -> None:
        """Bring the followers up to date."""

    def on_claim(self, ctx: brooks.Context, claim: int) -> None:
        """Append the claim and send it to the followers."""

    def on_message(self, ctx: brooks.Context, sender: int, message: Any) -> None:
        """Vote, store entries, count copies, and apply what is committed."""
