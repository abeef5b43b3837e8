//! Protocols from another crate, and the messages in narration, diagrams and traces.

use brooks::internal::architecture::{AgentContext, AgentEvent, Hosted, Protocol, ProtocolResult, Registry};
use brooks::internal::engine::Time;
use brooks::internal::experiment::{LoggedRun, Sweep};
use brooks::internal::record::Flight;
use brooks::internal::report::SpaceTime;
use brooks::internal::report::narrative::narrate::narrate;
use brooks::internal::scenario::{ScenarioFile, library::no_files};
use brooks::internal::simulation::explorer::{ExplorationBounds, explore};
use brooks::internal::team::AgentId;

use crate::support::binary::brooks;

/// Passes a counter around; whoever receives 0 does the work.
struct Relay {
    hops: u32,
    panics: bool,
}

impl Protocol for Relay {
    type State = u32;
    type Message = (&'static str, u32);

    fn start(&self, cx: &mut AgentContext<'_, Self::Message>) -> ProtocolResult<u32> {
        if cx.me().get() == 0 {
            cx.send(AgentId::new(1), ("<hop>", self.hops - 1));
        }
        Ok(0)
    }

    fn on(
        &self,
        visits: &mut u32,
        event: AgentEvent<Self::Message>,
        cx: &mut AgentContext<'_, Self::Message>,
    ) -> ProtocolResult {
        let AgentEvent::Message(_, (name, left)) = event else { return Ok(()) };
        assert!(!self.panics, "boom");
        *visits += 1;
        match left {
            0 => cx.tasks().iter().for_each(|&task| cx.work(task)),
            _ => cx.send(AgentId::new((cx.me().get() + 1) % cx.agents()), (name, left - 1)),
        }
        Ok(())
    }

    fn invariant(&self, visits: &[&u32]) -> ProtocolResult {
        if visits.contains(&&2) { Err("visited twice".into()) } else { Ok(()) }
    }
}

fn relay(settings: &[(&str, &str)]) -> ProtocolResult<ScenarioFile> {
    let mut registry = Registry::default();
    registry.register("relay", |given| {
        Ok(Hosted::new(Relay { hops: given.take("hops", 2)?, panics: given.take("panics", false)? }))
    })?;
    let all = [("architecture", "{ relay: {} }"), ("network.delay", "2s")].iter().chain(settings);
    let all: Vec<_> = all.map(|&(path, value)| (path.to_owned(), value.to_owned())).collect();
    Ok(ScenarioFile::open_with("lessons/network", &no_files(), registry)?.with(&all)?)
}

fn run(settings: &[(&str, &str)]) -> ProtocolResult<(LoggedRun, String)> {
    let scenario = relay(settings)?.scenario()?;
    let run = LoggedRun::simulate(&scenario, 0);
    let svg = SpaceTime::new(&scenario, &run.facts, &run.log).with_clocks(true).to_svg();
    Ok((run, svg))
}

#[test]
fn a_run_of_a_custom_protocol_shows_its_messages_delays_and_vector_clocks() -> ProtocolResult {
    let (LoggedRun { facts, log, .. }, svg) = run(&[])?;
    let story = narrate(&facts, &log);
    assert!(story.contains("4.0 s  agent 3  gets \"(\"<hop>\", 0)\" from agent 2 after 2.0 s"), "{story}");
    assert!(story.ends_with("all tasks are done\n"), "{story}");
    for clock in ["[1, 0, 0]", "[1, 1, 0]", "[1, 2, 0]", "[1, 2, 1]"] {
        assert!(svg.contains(clock), "{clock}");
    }
    assert!(svg.contains("&lt;hop&gt;") && !svg.contains("<hop>"));
    Ok(())
}

#[test]
fn diagram_shows_partition_and_lost_message() -> ProtocolResult {
    let (LoggedRun { facts, log, .. }, svg) = run(&[("network.partitions", "[{ from: 0s, to: 9s, groups: [[2]] }]")])?;
    let fates: Vec<_> = Flight::all(&facts, &log).iter().map(|it| (it.arrived, it.lost.is_some())).collect();
    assert_eq!(fates, [(Some(Time::from_secs(2.0)), false), (None, true)]);
    assert_eq!(["arrow", "lost", "partition"].map(|class| svg.matches(&format!("class=\"{class}\"")).count()), [1; 3]);
    assert_eq!(narrate(&facts, &log).matches("it is lost").count(), 1);
    Ok(())
}

#[test]
fn sweep_varies_parameter_of_custom_protocol() -> ProtocolResult {
    let file = relay(&[])?.with_axis("architecture.relay.hops", "3,4")?;
    let rows = Sweep::new(&file, 5).run(&|_| ())?.rows;
    assert_eq!(rows.iter().map(|row| row.completed).collect::<Vec<_>>(), [5, 0], "hop 4 breaks the invariant");
    Ok(())
}

#[test]
fn explorer_checks_invariant_of_custom_protocol() -> ProtocolResult {
    for (hops, expected) in [("3", None), ("4", Some("invariant broken: visited twice"))] {
        let scenario = relay(&[("architecture.relay.hops", hops)])?.scenario()?;
        let found = explore(&scenario, &ExplorationBounds::of(&scenario), &mut |_| ())?.violation;
        let run = found.map(|violation| LoggedRun::counterexample(&scenario, &violation));
        assert_eq!(run.as_ref().map(|run| run.log.protocol_violation().unwrap_or("another fault")), expected);
    }
    Ok(())
}

#[test]
fn protocol_handler_error_names_the_triggering_event() -> ProtocolResult {
    for (setting, expected) in [
        (("architecture.relay.panics", "true"), "agent 2 failed on message (\"<hop>\", 1) from agent 1: panic: boom"),
        (("team.agents", "1"), "agent 1 failed at the start: cannot send to index 1: the team size is 1"),
    ] {
        assert_eq!(run(&[setting])?.0.log.protocol_violation(), Some(expected));
    }
    Ok(())
}

#[test]
fn registry_rejects_bad_protocol_parameters_and_names() {
    let error = |value| relay(&[("architecture.relay", value)]).err().expect("an error").to_string();
    assert!(error("{ hpos: 1 }").contains("no parameter \"hpos\"; the protocol has hops, panics"));
    assert!(error("{ hops: -1 }").contains("hops: invalid value"));
    assert!(error("3").contains("not a map"));
    for name in ["self_claim", "a.b", ""] {
        assert!(Registry::default().register(name, |_| Ok(brooks::internal::architecture::Solo)).is_err(), "{name}");
    }
}

#[test]
fn step_mode_and_perfetto_export_show_paxos_messages_in_flight() -> ProtocolResult {
    let run = "run lessons/paxos --set network.delay=100ms";
    let step = brooks(&format!("{run} --step")).stdin(b"n").run().done();
    assert!(step.contains("in flight: \"prepare, ballot 3\", agent 1 to agent 3, arrives at 100 ms"), "{step}");
    let folder = tempfile::tempdir()?;
    brooks(&format!("{run} --trace-out run.trace.json")).within(&folder).run().done();
    let trace: serde_json::Value = serde_json::from_slice(&std::fs::read(folder.path().join("run.trace.json"))?)?;
    let events = trace["traceEvents"].as_array().ok_or("no events")?;
    let arrivals = events.iter().filter(|event| event["name"] == "prepare, ballot 3" && event["ph"] == "f");
    assert_eq!(arrivals.map(|event| event["ts"].as_u64()).collect::<Vec<_>>(), [Some(100_000); 2]);
    Ok(())
}

#[test]
fn custom_protocol_may_shadow_newer_built_in_name() {
    let mut registry = Registry::default();
    let mut register = |name| registry.register(name, |_| Ok(Hosted::new(Relay { hops: 2, panics: false })));

    assert!(register("replicated_log").is_ok());
    assert!(register("replicated_log").is_err());
    assert!(register("causal_chat").is_err());
}
