//! Timelines and space-time diagrams cannot be read as something that did not happen.

use crate::support::binary::brooks;

/// Runs a command that ends in an option for a picture, and returns the picture.
fn picture(line: &str, stdin: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    let ran = brooks(&format!("{line} picture.svg")).stdin(stdin.as_bytes()).within(&folder).run();
    std::fs::read_to_string(folder.path().join("picture.svg")).unwrap_or_else(|_| panic!("{ran:?}"))
}

/// Returns the numbers after each `opening`, up to the end of the tag.
fn numbers_after(svg: &str, opening: &str) -> Vec<Vec<f64>> {
    let tags = svg.split(opening).skip(1).filter_map(|rest| rest.split('>').next());
    let words = tags.map(|tag| tag.split(|c: char| !c.is_ascii_digit() && c != '.'));
    words.map(|words| words.filter_map(|word| word.parse().ok()).collect()).collect()
}

#[test]
fn arrows_keep_clear_of_the_dots_of_other_events() {
    for line in [
        "explore lessons/board --set architecture.cached_board.reads=copy --diagram",
        "explore lessons/commit --time-outs 1 --set architecture.atomic_commit.on_silence=discard --diagram",
        "run lessons/paxos --diagram",
        "run lessons/paxos -n 5 --diagram",
    ] {
        let svg = picture(line, "");
        let dots = numbers_after(&svg, "<circle ");
        let mut passed = 0;

        for arrow in numbers_after(&svg, "<path class=\"arrow\" ") {
            // The bars of a history have the same class.
            let [start_x, start_y, _, control_y, end_x, end_y] = arrow[..] else { continue };
            for dot in dots.iter().filter(|dot| start_x.min(end_x) < dot[0] && dot[0] < start_x.max(end_x)) {
                let done = (dot[0] - start_x) / (end_x - start_x);
                let left = 1.0 - done;
                let y = left * left * start_y + 2.0 * left * done * control_y + done * done * end_y;
                assert!((y - dot[1]).abs() > 6.0, "{line}: {arrow:?} runs through {dot:?}");
                passed += 1;
            }
        }
        assert!(passed > 0, "{line}");
    }
}

#[test]
fn no_label_is_drawn_over_an_arrowhead() {
    let svg = picture("run lessons/chat --clocks --diagram", "");

    let first_head = svg.find("<path class=\"sent\"").expect("an arrowhead");
    assert!(svg.rfind("<path class=\"paper back\"").expect("a label") < first_head);
}

#[test]
fn useful_part_of_a_batch_is_named_after_a_task_that_it_completed() {
    let scenario = "
workload: {tasks: [{id: parse}, {id: render}, {id: lint}]}
architecture: {self_claim: {claims: at_commit}}
pacing: rounds
team:
  members:
    - {profile: {latency: 10s}}
    - {profile: {latency: 10s, batching: {tasks: 3, unowned: 3}}}";

    let svg = picture("run - --timeline", scenario);

    let useful_labels =
        svg.split("<text class=\"task light\"").skip(1).filter_map(|rest| rest.split(['>', '<']).nth(1));
    assert_eq!(useful_labels.collect::<Vec<_>>(), ["parse", "render +1"]);
    assert!(svg.contains("<title>render and 1 more: 0 s to 20.0 s</title>"), "{svg}");
    assert!(svg.contains("<title>parse: 20.0 s to 30.0 s (wasted: duplicated)</title>"), "{svg}");
}

#[test]
fn slowdown_on_a_model_server_is_not_drawn_as_a_queue() {
    let svg = picture("run lessons/server --timeline", "");

    assert!(svg.contains("<title>waiting for the model server: 0 s to 16.0 s</title>"), "{svg}");
    assert!(svg.contains("<title>free-5: 26.0 s to 32.0 s (slowed by other calls)</title>"), "{svg}");
    assert!(svg.contains("<title>waiting for the model server: 32.0 s to 48.0 s</title>"), "{svg}");

    let only_slots = picture("run lessons/server --set servers[0].contention=0 --timeline", "");
    assert!(only_slots.contains("waiting: queue") && !only_slots.contains("slowed"), "{only_slots}");
}

#[test]
fn failed_call_is_drawn_before_its_back_off() {
    let scenario = "
workload: {tasks: [{id: warm, time: 25s}, {id: parse, time: 20s}]}
team: {agents: 1, profile: {latency: 20s}}
api_errors: {outage: {every: 30s, lasts: 1s}}
retry: {backoff: 'exponential(2s, 2s)', jitter: none}";

    let svg = picture("run - --timeline", scenario);

    assert!(svg.contains("<title>parse: 25.0 s to 30.0 s (wasted: interrupted)</title>"), "{svg}");
    assert!(svg.contains("<title>parse: 32.0 s to 52.0 s</title>"), "{svg}");
}

#[test]
fn timeline_marks_a_crash_where_the_call_breaks_off() {
    let svg = picture("run lessons/crash --seed 1 --timeline", "");

    // The first mark is the sample in the legend.
    let crosses = numbers_after(&svg, "<path class=\"crash\" ");
    let offline = svg.lines().find(|line| line.contains("<title>waiting: offline")).expect("a bar");
    assert_eq!(crosses.len(), 2, "{svg}");
    assert!(offline.contains(&format!("M{:.1} ", crosses[1][0])), "{svg}");
    assert!(svg.contains(">crash</text>") && !svg.contains(">incident</text>"), "{svg}");
}

#[test]
fn timeline_marks_each_outage_of_the_provider_once() {
    let scenario = "
workload: {tasks: [{id: warm, time: 25s}, {id: parse, time: 20s}]}
team: {agents: 1, profile: {latency: 20s}}
api_errors: {outage: {every: 30s, lasts: 5s}}
retry: {attempts: 9, backoff: 'exponential(2s, 2s)', jitter: none}";

    let svg = picture("run - --timeline", scenario);

    assert_eq!(svg.matches("class=\"provider-down\"").count(), 2, "the legend and one outage: {svg}");
    assert!(!picture("run lessons/server --timeline", "").contains("provider-down"));
}

#[test]
fn title_replaces_the_heading_and_needs_a_picture() {
    for (command, option) in [("run", "--timeline"), ("run", "--diagram"), ("explore", "--diagram")] {
        let line = format!("{command} lost-update --title A<B");

        let svg = picture(&format!("{line} {option}"), "");

        assert!(svg.contains(">A&lt;B</text>") && !svg.contains("preassigned"), "{svg}");
        brooks(&line).run().fails(2, "--title needs a picture");
    }
}
