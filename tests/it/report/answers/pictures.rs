//! Pictures show the metric in question, in stable colours.

use tempfile::TempDir;

use crate::support::binary::brooks;

fn page(line: &str, stdin: &str) -> String {
    let folder = TempDir::new().expect("a folder");
    brooks(&format!("{line} --html page.html")).stdin(stdin.as_bytes()).within(folder.path()).run().done();
    std::fs::read_to_string(folder.path().join("page.html")).expect("a page")
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn main_chart_shows_the_relevant_metric() {
    for (line, title) in [
        ("hello -n 1,2 -r 3", "2 agents are 1.51x as fast as one with self_claim, and 0.84x with lead_dynamic"),
        ("hello -n 1,2 -r 3 --set metric=cost", "Cost by agents"),
        ("hello -n 2 -r 3 --axis team.profile.latency=5s,2m", "Mean time by latency"),
        ("published/chen-votes -r 2", "Quality by votes per task"),
        ("lost-update", "quality"),
        ("load-balancing -r 2", "response time"),
    ] {
        let page = page(&format!("sweep {line}"), "");
        let first = page.split("role=\"img\"><title>").nth(1).and_then(|rest| rest.split(['<', ':']).next());
        assert_eq!(first, Some(title), "{line}");
        assert!(!page.contains('…'), "{line}: a label is cut");
    }
}

#[test]
fn details_have_a_chart_for_each_metric_and_bars_for_each_team() {
    // The page of a sweep has the explorer instead.
    let page = page("compare hello -n 1,2 -r 2 -a self_claim,preassigned --set diagnosis.runs=0", "");

    let (_, details) = page.split_once("<h2>Details</h2>").expect("a section");
    for metric in ["Mean time", "Speedup", "Token use", "Cost", "Call count"] {
        // There is one panel for wide screens, and one for phones.
        assert_eq!(details.matches(&format!(">{metric} by agents</text>")).count(), 2, "{metric}");
    }
    assert!(details.contains("Amdahl's law 1.60x"));
    // Both architectures have a bar for each of the two sizes.
    assert_eq!(details.matches("<g><title>2 agents: work ").count(), 2);
    assert_eq!(details.matches("<g><title>1 agent: work ").count(), 2);
}

#[test]
fn architecture_colour_is_consistent_across_pages() {
    for line in
        ["sweep hello -n 2,3 -a debate", "compare hello -a solo,debate", "optimal hello -n 2 -a hybrid,solo,debate"]
    {
        assert!(page(line, "").contains(" c6\""), "{line}");
    }
    let others = page("compare hello -r 3", "");
    assert!(!others.contains(" c6\"") && others.contains("extra time over the fastest"));
}

#[test]
fn timeline_names_tasks_and_outlines_the_critical_path() {
    let scenario = "workload: {tasks: [{id: docs, size: 100}, {id: schema, size: 300}, {id: api, size: 100, depends_on: [docs, schema]}]}\n\
                    team: {agents: 2, profile: {latency: {ttft: 0s, tokens_per_second: 10}}}";
    let page = page("run -", scenario);
    assert!(["docs", "schema", "api"].iter().all(|name| page.contains(&format!(">{name}</text>"))));
    let (wide, _) = page.split_once("<div class=\"narrow\">").expect("two widths");
    let path = wide.rsplit("class=\"critical\" d=\"").next().and_then(|rest| rest.split('"').next()).expect("a path");
    // schema and api take three quarters and one quarter of the 820 pixels.
    let widths: Vec<&str> = path.split("h-").skip(1).filter_map(|rest| rest.split('z').next()).collect();
    assert_eq!(widths, ["615.0", "205.0"]);
}
