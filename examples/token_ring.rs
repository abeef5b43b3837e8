//! A protocol of your own: a token travels around a ring, and only its holder may take tasks.

use brooks::{
    AgentContext, AgentEvent, AgentId, ExplorationBounds, Hosted, LoggedRun, Protocol, ProtocolResult, Registry,
    ScenarioFile, TaskId, explore, narrate, no_files,
};

struct TokenRing {
    batch: std::num::NonZeroUsize,
}

/// The number of tasks taken so far.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Token(usize);

impl Protocol for TokenRing {
    type State = Vec<TaskId>;
    type Message = Token;

    fn start(&self, cx: &mut AgentContext<'_, Token>) -> ProtocolResult<Vec<TaskId>> {
        if cx.me().get() == 0 {
            cx.send(cx.me(), Token(0));
        }
        Ok(Vec::new())
    }

    fn on(&self, mine: &mut Vec<TaskId>, event: AgentEvent<Token>, cx: &mut AgentContext<'_, Token>) -> ProtocolResult {
        let AgentEvent::Message(_, Token(taken)) = event else { return Ok(()) };
        let Some(batch) = cx.tasks()[taken..].chunks(self.batch.get()).next() else { return Ok(()) };
        mine.extend(batch);
        for &task in batch {
            cx.work(task);
        }
        cx.send(AgentId::new((cx.me().get() + 1) % cx.agents()), Token(taken + batch.len()));
        Ok(())
    }

    fn invariant(&self, agents: &[&Vec<TaskId>]) -> ProtocolResult {
        let mut seen = std::collections::BTreeSet::new();
        let is_unique = agents.iter().copied().flatten().all(|task| seen.insert(task));
        if is_unique { Ok(()) } else { Err("a task was taken twice".into()) }
    }
}

fn main() -> ProtocolResult {
    let mut registry = Registry::default();
    registry
        .register("token_ring", |given| Ok(Hosted::new(TokenRing { batch: given.take("batch", 1.try_into()?)? })))?;
    let file = ScenarioFile::open_with("lessons/network", &no_files(), registry)?;
    let scenario = file.with(&[("architecture".into(), "{ token_ring: { batch: 2 } }".into())])?.scenario()?;

    let run = LoggedRun::simulate(&scenario, 0);
    print!("{}", narrate(&run.facts, &run.log));
    assert_eq!(explore(&scenario, &ExplorationBounds::of(&scenario), &mut |_| ())?.violation, None);
    Ok(())
}

#[test]
fn example_runs() -> ProtocolResult {
    main()
}
