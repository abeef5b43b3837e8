use super::*;
use crate::experiment::Sweep;
use crate::experiment::sweep::table_reader;
use crate::report::render::chart::tests::assert_in_frame;
use crate::report::sweeps::rows::to_csv;
use crate::report::tests::{assert_well_formed, sweep};
use crate::scenario::ScenarioFile;
use crate::scenario::library;
use crate::scenario::library::SCENARIOS;

const DATA: &str = "<script type=\"application/json\" id=\"sweep\">";

fn report(sweep: &SweepResult) -> SweepReport<'_> {
    let command = Some("brooks sweep 'a <b>' --seed 7".to_owned());
    let origin = Provenance {
        plan: "p".to_owned(),
        brooks: VERSION.to_owned(),
        points: sweep.rows.len(),
        in_folder: true,
        command,
        ..Provenance::default()
    };
    SweepReport { sweep, origin }
}

/// Renders the page, and checks the properties that every page must have. Returns it without its style sheet and its
/// script, but with the data of the explorer.
#[track_caller]
fn page(report: &SweepReport<'_>) -> String {
    let render = || report.page_of(&SweepAnswer::without_diagnosis(report.sweep), &[]).to_html();
    let whole = render();
    assert!(whole == render(), "the same bytes every time");
    let page =
        without_element(&without_element(&whole, "<style>", "</style>"), "<script type=\"module\">", "</script>");
    let page = without_element(&page, "<script type=\"module\" id=\"save-charts\">", "</script>");
    assert_well_formed(&page);

    // The page loads nothing, and has no other script.
    let markup = without_element(&page, DATA, "</script>");
    for outside in ["http:", "https:", "<script", "<link", "<img", "@import", "url(h", "src="] {
        assert!(!markup.split("<body>").nth(1).unwrap_or_default().contains(outside), "{outside}");
    }
    for svg in page.split("<svg").skip(1).filter(|svg| svg.contains("role=\"img\"")) {
        let svg = format!("<svg{}</svg>", svg.split("</svg>").next().unwrap_or_default());
        assert!(svg.contains("<title>") && svg.contains("<desc>"), "a picture has a description");
        assert_in_frame(&svg);
    }

    // All referenced patterns and classes are defined.
    for part in page.split("url(#").skip(1).filter_map(|rest| rest.split(')').next()) {
        assert!(page.contains(&format!("<pattern id=\"{part}\"")), "{part}");
    }
    let ids: Vec<&str> = page.split(" id=\"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
    assert_eq!(ids.iter().collect::<std::collections::BTreeSet<_>>().len(), ids.len(), "ids are unique");
    assert!(!page.contains("NaN") && !page.contains(">inf"), "a number that is none");
    page
}

fn without_element(page: &str, start: &str, end: &str) -> String {
    let Some((before, rest)) = page.split_once(start) else { return page.to_owned() };
    [before, rest.split_once(end).expect("the element ends").1].concat()
}

fn explorer(page: &str) -> Option<Value> {
    let (json, _) = page.split_once(DATA)?.1.split_once("</script>")?;
    Some(serde_json::from_str(json).expect("JSON"))
}

fn items(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

/// Counts the points of the explorer, or else the rows of the table of points.
fn rows(page: &str) -> usize {
    if let Some(data) = explorer(page) {
        let curves = items(&data["conditions"]).iter().flat_map(|condition| items(&condition["curves"]));
        return curves.flat_map(|curve| items(&curve["rows"])).filter(|cells| !items(cells).is_empty()).count();
    }
    let table = page.split("<h2>Points</h2>").nth(1).and_then(|rest| rest.split("</tbody>").next());
    table.map_or(0, |table| table.matches("<tr>").count() - 1)
}

#[test]
fn page_starts_with_the_verdict_and_lists_every_point() {
    let sweep = sweep();
    let page = page(&report(&sweep));
    let text = page.split("<body>").nth(1).expect("a body");
    let place = |what: &str| text.find(what).unwrap_or_else(|| panic!("{what} is missing"));
    let order = [
        "<h1>try &lt;it&gt;</h1>",
        "Use 2 agents with tasks assigned up front (preassigned): 1m 07s and $1.00.",
        "<section id=\"explorer\"",
        "<figure>",
        "* advised",
        "6 points, 300 runs: 250 completed, 50 stalled, 0 reached a limit",
        "fewest completed: 4 agents, self_claim (0 of 50)",
        "<h2>What was assumed</h2>",
        ">brooks sweep 'a &lt;b&gt;' --seed 7 -o DIR\n",
    ];

    let places: Vec<usize> = order.iter().map(|what| place(what)).collect();
    assert!(places.is_sorted(), "{places:?}");
    assert_eq!(rows(&page), 6);
    assert!(!page.contains("Incomplete"));
}

#[test]
fn every_built_in_scenario_has_a_page() {
    // `teams` and `paper` have more points than a page details; tests/it/report/answers/summary.rs covers large sweeps.
    let small = SCENARIOS.iter().filter(|scenario| !["teams", "paper"].contains(&scenario.name));
    for scenario in small.chain(library::find_scenario("paper-0.6")) {
        let file = ScenarioFile::open(scenario.name, &library::no_files()).expect("built in");
        let sweep = Sweep::new(&file, 3).run(&|_| ()).expect("valid");
        let whole = page(&report(&sweep));
        assert_eq!(rows(&whole), sweep.rows.len(), "{}", scenario.name);
        let debates = sweep.rows.iter().any(|row| sweep.architecture(row) == "debate");
        assert_eq!(whole.contains("debate: only its cost is modelled"), debates, "{}", scenario.name);
        assert!(whole.contains(&report(&sweep).digest().to_string()), "{}", scenario.name);

        // A sweep that is read back from its CSV table has the same page.
        let head = SweepResult { rows: Vec::new(), ..sweep.clone() };
        let again = table_reader::read(&head, "sweep.csv", to_csv(&sweep).as_bytes(), sweep.rows.len()).expect("sound");
        let again = page(&report(&SweepResult { rows: again, ..head }));
        assert!(whole == again, "{}", scenario.name);

        // The first point alone, and half of the points.
        for kept in [1, sweep.rows.len().div_ceil(2)] {
            let some = SweepResult { rows: sweep.rows[..kept].to_vec(), ..sweep.clone() };
            assert_eq!(rows(&page(&report(&some))), kept, "{}", scenario.name);
        }
    }
}

#[test]
fn page_without_completed_runs_has_a_note_and_no_pictures() {
    let mut sweep = sweep();
    for row in &mut sweep.rows {
        row.completed = 0;
        row.stalled = 20;
        row.timed_out = 30;
        row.metrics.fill(None);
        row.speedup = None;
    }

    let page = page(&report(&sweep));
    assert!(page.contains("No run completed: 120 stalled and 180 reached a limit"), "{page}");
    assert!(page.contains("nothing to draw") && !page.contains("role=\"img\""));
    assert_eq!(rows(&page), 6);
}

#[test]
fn a_team_that_rarely_completes_is_not_the_best() {
    let mut sweep = sweep();
    sweep.rows[4].completed = 10;
    sweep.rows[4].stalled = 40;
    if let Some(makespan) = &mut sweep.rows[4].metrics[0] {
        makespan.mean = 10.0;
    }

    let page = page(&report(&sweep));
    assert!(page.contains("Use 2 agents with tasks assigned up front"));
    assert!(page.contains("2 agents, self_claim (10 of 50)"));

    // Without a reliable team, the best of all is named with its completion.
    for row in &mut sweep.rows {
        row.completed = row.completed.min(10);
        row.stalled = 40;
    }
    let report = SweepAnswer::without_diagnosis(&sweep).headline();
    assert!(
        report[0].starts_with("No team completes 99 % of its runs, so none is advised")
            && report[1].contains("only 20 % of the runs complete"),
        "{report:?}"
    );
}

#[test]
fn missing_points_are_reported_before_the_verdict() {
    let sweep = sweep();
    let mut report = report(&sweep);
    report.origin.points = 24;
    report.origin.missing_shards = Some(("3,7-9".to_owned(), 12));
    report.origin.command = None;
    report.origin.brooks = "0.0.1".to_owned();

    let page = page(&report);
    let note = page.find("Incomplete: these results cover only 6 of 24 points").expect("a note");
    assert!(note < page.find("Use 2 agents").expect("a verdict"));
    assert!(page.contains("Shards 3,7-9 of 12 are missing or unfinished."));
    assert!(
        page.contains("not kept in this folder")
            && page.contains(&format!("brooks 0.0.1; this page by brooks {VERSION}"))
    );
    let json = report.json_of(&SweepAnswer::without_diagnosis(&sweep), &data::Frame::default(), &[]);
    assert_eq!((json["points"].as_u64(), json["of_points"].as_u64()), (Some(6), Some(24)));
}

#[test]
fn page_gives_no_advice_by_condition_when_every_point_has_its_own() {
    let mut sweep = many(3);
    for (place, row) in sweep.rows.iter_mut().enumerate() {
        row.axes[2] = format!("0.{place:02}");
    }
    let page = page(&report(&sweep));
    assert!(page.contains("no choice is settled") && explorer(&page).is_none());
    assert_eq!(rows(&page), 18);
}

/// Returns copies of the points, each with a distinct value on the last axis.
fn many(copies: usize) -> SweepResult {
    let sweep = sweep();
    let mut rows = Vec::new();
    for number in 0..copies {
        for mut row in sweep.rows.iter().cloned() {
            row.axes[2] = number.to_string();
            rows.push(row);
        }
    }
    SweepResult { rows, ..sweep.clone() }
}

#[test]
fn page_has_every_condition_under_one_headline() {
    for copies in [2, 4, 5, 166] {
        let sweep = many(copies);
        let page = page(&report(&sweep));
        assert_eq!(rows(&page), 6 * copies);
        assert_eq!(items(&explorer(&page).expect("an explorer")["conditions"]).len(), copies);
        let markup = without_element(&page, DATA, "</script>");
        let prose: String = markup.split("<svg").filter_map(|part| part.rsplit("</svg>").next()).collect();
        assert_eq!(prose.matches("up front (preassigned)").count(), 1, "one headline covers all");
        assert_eq!(report(&sweep).table_of(&SweepAnswer::without_diagnosis(&sweep)).rows().len(), copies);
    }
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn page_of_fifty_thousand_points_stays_small() {
    let sweep = many(8_400);
    let page = page(&report(&sweep));
    assert!(page.len() < 5_000_000, "{} bytes", page.len());
    assert_eq!(rows(&page), 9_996);
    for said in ["The explorer holds 9,996 of 50,400 points", "in all 8,400 conditions"] {
        assert!(page.contains(said), "{said}");
    }
}

#[test]
fn large_unfinished_sweep_lists_its_fastest_points() {
    let sweep = many(170);
    let mut report = report(&sweep);
    report.origin.points += 1;

    let page = page(&report);
    assert_eq!(rows(&page), points::FASTEST);
    assert!(page.contains("The 250 fastest of 1,020 points"));
}

#[test]
fn markup_in_names_is_escaped_on_the_page() {
    let mut sweep = many(2);
    let bad = "\"><script>alert(1)</script>\u{0}\u{ffff}&amp;]]>-->";
    for row in &mut sweep.rows {
        row.axes[2] = format!("{bad}{}", row.axes[2]);
        row.axes[0] = format!("{bad}{}", row.architecture);
        row.architecture = row.axes[0].clone();
    }
    sweep.axes[2] = format!("workload.{bad}");
    sweep.scenario = bad.to_owned();
    sweep.question = Some(bad.to_owned());
    sweep.baseline = bad.to_owned();

    let mut report = report(&sweep);
    report.origin.command = Some(bad.to_owned());
    report.origin.plan = bad.to_owned();
    report.origin.brooks = bad.to_owned();

    let page = page(&report);
    assert!(explorer(&page).is_some() && !page.contains("<script>") && !page.contains('\u{0}'));
}

#[test]
fn explorer_has_all_of_twenty_architectures() {
    let mut sweep = sweep();
    let row = sweep.rows[0].clone();
    sweep.rows.clear();
    for number in 0..40 {
        let mut row = row.clone();
        row.axes[0] = format!("a{}", number / 2);
        row.agents = 1 + number % 2;
        row.axes[1] = row.agents.to_string();
        sweep.rows.push(row);
    }
    let page = page(&report(&sweep));
    assert_eq!(items(&explorer(&page).expect("an explorer")["teams"]).len(), 20);
    assert_eq!(rows(&page), 40);
}
