//! Markdown plans whose authors lay out parallel work.

use brooks::internal::plan::Reading;

use crate::plan::markdown::{read, read_as, warnings};
use crate::plan::readers::shape;
use crate::support::binary::brooks;

/// One task, then two tasks under `heading`, and then a last one.
fn around(heading: &str) -> String {
    format!("# P\n## Phase 1\n- [ ] a\n## {heading}\n- [ ] b\n- [ ] c\n## Phase 3\n- [ ] d\n")
}

#[test]
fn tasks_overlap_under_a_heading_that_says_so() {
    for heading in ["Phase 2: 2 agents in parallel", "Phase 2: UI (can run concurrently)", "Wave 2", "Phase 2（并行）"]
    {
        let plan = read(&around(heading));
        assert_eq!((shape(&plan).as_str(), plan.warnings()), ("1 2<1 3<1 4<2,3", &[][..]), "{heading}");
    }
}

#[test]
fn heading_about_the_product_or_about_other_phases_keeps_file_order() {
    for heading in ["Phase 2: Parallel downloads", "Wave 2 (sequential)", "Phase 2 (parallel with Phase 1)"] {
        assert_eq!(shape(&read(&around(heading))), "1 2<1 3<2 4<3", "{heading}");
    }
    assert_eq!(warnings(&around("Phase 2: Parallel downloads")), "");
    assert_eq!(warnings("- [ ] a\n  - Manage concurrent research tasks\n- [ ] b\n"), "");
}

#[test]
fn subsections_and_subtasks_of_a_wave_keep_their_inner_order() {
    let tracks = "## Wave 1\n### Track A\n- [ ] a\n- [ ] b\n### Track B\n- [ ] c\n## Wave 2\n- [ ] d\n";
    assert_eq!(shape(&read(tracks)), "1 2<1 3 4<2,3");
    let subtasks = "## Wave 1\n- [ ] a\n  - [ ] x\n  - [ ] y\n- [ ] b\n## Wave 2\n- [ ] d\n";
    assert_eq!(shape(&read(subtasks)), "2 3<2 4 5<3,4");
    let waves = "# P\n## Parallel tasks\n### Wave 1\n- [ ] a\n- [ ] b\n### Wave 2\n- [ ] c\n";
    assert_eq!(shape(&read(waves)), "1 2 3<1,2");
}

#[test]
fn closing_wave_overlaps_in_a_plan_with_stated_dependencies() {
    let text = "## Tasks\n- [ ] 1. a\n  Depends on: none\n- [ ] 2. b\n  Depends on: none\n\
        ## Final verification wave\n- [ ] F1. c\n- [ ] F2. d\n";
    assert_eq!(shape(&read(text)), "1 2 F1<1,2 F2<1,2");
}

#[test]
fn tables_under_waves_are_the_tasks() {
    let text = "## Wave 1\n| Agent | Task |\n|-|-|\n| A1 | UI-1 |\n| A2 | API-1 |\n\
        ## Wave 2\n| Agent | Task | Depends on |\n|-|-|-|\n| A1 | UI-2 | UI-1 |\n| A2 | API-2 | API-1 |\n";
    assert_eq!(shape(&read(text)), "UI-1 API-1 UI-2<UI-1 API-2<API-1");
}

#[test]
fn column_of_waves_orders_a_table() {
    let text = "| ID | Task | Wave |\n|-|-|-|\n| a | Add x | 1 |\n| b | Add y | 2 |\n| c | Add z | 1 |\n";
    assert_eq!(shape(&read(text)), "a b<a,c c");
}

#[test]
fn schedule_of_waves_orders_tasks_that_are_listed_elsewhere() {
    let tasks = "## Tasks\n### Task 1: a\n### Task 2: b\n### Task 3: c\n### Task 4: d\n## Execution order\n";
    for schedule in [
        "- **Wave 1** (parallel): Tasks 1, 3\n- **Wave 2**: Task 2 and Task 4",
        "| Wave | Tasks |\n|-|-|\n| 1 | 1, 3 |\n| 2 | 2, 4 |",
        "```\nWave 1:\n├── Task 1: a\n└── Task 3: c\nWave 2 (after Wave 1):\n├── Task 2: b\n└── Task 4: d\n```",
    ] {
        let text = format!("{tasks}{schedule}\n");
        assert_eq!((shape(&read(&text)).as_str(), warnings(&text).as_str()), ("1 2<1,3 3 4<1,3", ""), "{schedule}");
    }

    let with_dependencies = format!("{tasks}- Wave 1: Tasks 1, 3\n- Wave 2: Task 2 and Task 4 (after Task 1)\n");
    assert_eq!(shape(&read(&with_dependencies)), "1 2<1 3 4<1");
}

#[test]
fn tracks_are_offered_with_the_words_that_suggest_them() {
    let text = "# P\nThe two agents work in parallel.\n## Agent 1\n- [ ] a\n- [ ] b\n## Agent 2\n- [ ] c\n";
    assert_eq!(shape(&read(text)), "1 2<1 3<2");
    assert!(warnings(text).starts_with("p.md:2: \"The two agents work in parallel\""), "{}", warnings(text));

    let tracks = read_as(text, Reading::Tracks);
    assert_eq!((shape(&tracks).as_str(), tracks.warnings()), ("1 2<1 3", &[][..]));
}

#[test]
fn tracks_with_different_owners_overlap() {
    for (first, second) in [
        ("Lane A (owner: Alice)", "Lane B (owner: Bob)"),
        ("Backend lane\n**Owner:** Alice", "Frontend lane\nAssignee: Bob"),
    ] {
        let plan = read(&format!("# P\n## {first}\n- [ ] a\n- [ ] b\n## {second}\n- [ ] c\n## Release\n- [ ] d\n"));
        assert_eq!((shape(&plan).as_str(), plan.warnings()), ("1 2<1 3 4<2,3", &[][..]), "{first}");
    }
}

#[test]
fn work_of_different_owners_is_offered_as_tracks() {
    for (text, tracks) in [
        ("# P\n## Backend (owner: Alice)\n- [ ] a\n- [ ] b\n## Frontend (owner: Bob)\n- [ ] c\n", "1 2<1 3"),
        ("# P\n## Backend lane\n- [ ] a\n- [ ] b\n## Frontend lane\n- [ ] c\n", "1 2<1 3"),
        ("# P\n- [ ] a (@alice)\n- [ ] b (@bob)\n- [ ] c (@alice)\n", "1 2 3<1"),
        ("# P\n\n| id | task | owner |\n|-|-|-|\n| 1 | a | Alice |\n| 2 | b | Bob |\n| 3 | c | Bob |\n", "1 2 3<2"),
    ] {
        assert_eq!(shape(&read(text)), "1 2<1 3<2", "{text}");
        assert!(warnings(text).contains("try --reading tracks"), "{text}{}", warnings(text));
        assert_eq!(shape(&read_as(text, Reading::Tracks)), tracks, "{text}");
    }
}

#[test]
fn owners_of_phases_and_a_single_owner_suggest_no_tracks() {
    for (first, second) in [
        ("Phase 1 (owner: Alice)", "Phase 2 (owner: Bob)"),
        ("Backend (owner: Alice)", "Frontend (owner: alice)"),
        ("Backend (owner: Alice)", "Frontend (owner: TBD)"),
        ("Backend (@types/node)", "Frontend (@types/react)"),
    ] {
        let plan = read(&format!("# P\n## {first}\n- [ ] a\n## {second}\n- [ ] b\n"));
        assert_eq!((shape(&plan).as_str(), plan.warnings()), ("1 2<1", &[][..]), "{second}");
    }
}

#[test]
fn forecast_calls_file_order_assumed_and_shows_parallel_work_beside_it() {
    let findings = |text: &str| {
        let found = brooks("forecast - -r 10 --max-agents 2 --task-time 30m --format json").stdin(text.as_bytes());
        found.run().json()["findings"].to_string()
    };

    let hinted = findings("# P\nThese tasks can run in parallel.\n\n- [ ] a\n- [ ] b\n- [ ] c\n- [ ] d\n");
    for expected in ["the assumed order", "(--reading sections), use 2 agents", "Line 2 speaks of parallel work"] {
        assert!(hinted.contains(expected), "{hinted}");
    }
    assert!(!findings("- [ ] a: x\n- [ ] b: y (after: a)\n").contains("assumed"));
}
