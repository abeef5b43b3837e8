import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.queue = ctx.tasks
        self.victims = [agent for agent in range(ctx.agents) if agent != ctx.me]
        self.proceed(ctx)

    def proceed(self, ctx):
        if self.queue:
            ctx.work(self.queue.pop(0))
        elif self.victims:
            ctx.send(self.victims[0], "steal")

    def on_done(self, ctx, task):
        self.proceed(ctx)

    def on_message(self, ctx, sender, message):
        if message == "steal":
            ctx.send(sender, self.queue.pop() if self.queue else "empty")
            return
        if message == "empty":
            self.victims.pop(0)
        else:
            self.queue.append(message)
        self.proceed(ctx)
