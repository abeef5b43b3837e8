import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.tokens = dict.fromkeys(ctx.tasks, 0)
        for task in ctx.tasks:
            self.lease(ctx, task)

    def lease(self, ctx, task):
        self.tokens[task] += 1
        worker = 1 + (task + self.tokens[task]) % (ctx.agents - 1)
        ctx.send(worker, ("lease", task, self.tokens[task]))
        ctx.set_timer(10, task)

    def on_message(self, ctx, sender, message):
        _, task, token = message
        if self.tokens.get(task) == token:
            del self.tokens[task]
            ctx.work(task)

    def on_timer(self, ctx, task):
        if task in self.tokens:
            self.lease(ctx, task)
