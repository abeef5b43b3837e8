//! Free-form Markdown plans: which items are the tasks, and what orders them.

use std::fmt::Write;

use brooks::internal::plan::{Plan, ReadOptions, Reading};

use crate::plan::readers::shape;
use crate::support::binary::brooks;
use crate::support::files::project;

pub(super) fn read_as(text: &str, reading: Reading) -> Plan {
    Plan::parse("p.md", text.as_bytes(), ReadOptions::new(false, reading)).unwrap_or_else(|error| panic!("{error}"))
}

pub(super) fn read(text: &str) -> Plan {
    read_as(text, Reading::Default)
}

fn titles(text: &str) -> String {
    read(text).tasks().iter().map(|task| task.title.as_str()).collect::<Vec<_>>().join(" ")
}

pub(super) fn warnings(text: &str) -> String {
    read(text).warnings().iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// Returns the number of tasks that each option of the reader's question gives, after checking what it says of them.
fn offered_counts(text: &str) -> Vec<usize> {
    let question = Plan::parse("p.md", text.as_bytes(), ReadOptions::default()).expect_err("a question").to_string();
    let mut counts = Vec::new();
    for (_, option) in question.lines().filter_map(|line| line.split_once(": --tasks-at ")) {
        let options = ReadOptions::default().with_typed_task_lines(option.split(' ').next().unwrap()).unwrap();
        let count = Plan::parse("p.md", text.as_bytes(), options).map_or(0, |plan| plan.tasks().len());
        let stated = if count == 0 { ": nothing".to_owned() } else { format!(": {count} task") };
        assert!(option.contains(&stated), "{question}");
        counts.push(count);
    }
    counts
}

#[test]
fn list_of_the_same_kind_is_not_left_out() {
    let text = "# Breakdown\n## Screens\n### UI-01: a\n### UI-02: b\n### UI-03: c\n\
        ## Release tasks\n### REL-01: d\n### REL-02: e\n";
    assert_eq!(offered_counts(text)[..2], [3, 5]);
    let spec_kit = "## Phase 1\n- [ ] T001 [P] a\n- [ ] T002 b\n- [ ] c\n";
    assert_eq!(offered_counts(spec_kit), [2, 3]);
}

#[test]
fn numbered_instructions_beside_the_tasks_are_not_left_out() {
    let text = "# Plan\n## Backend\n1. Add the API\n2. Write the migration\n3. Update the docs\n## Other\n\
        | id | task | status |\n|--|--|--|\n| T1 | Design | todo |\n| T2 | Build | todo |\n";
    assert_eq!(offered_counts(text), [2, 5, 3]);
}

#[test]
fn work_of_the_same_form_under_a_title_like_criteria_is_not_left_out() {
    let boxes = "# Tasks\n## 1. Api\n- [ ] a\n- [ ] b\n## 2. Ui\n- [ ] c\n## 3. Quality gates\n- [ ] d\n- [ ] e\n";
    assert_eq!(offered_counts(boxes), [3, 5, 2]);

    let head = "| id | task | status |\n|--|--|--|\n";
    let rows = format!(
        "## Build\n{head}| T1 | a | todo |\n| T2 | b | todo |\n## Acceptance testing\n{head}| U1 | c | todo |\n"
    );
    assert_eq!(offered_counts(&rows), [2, 3, 1]);
}

#[test]
fn next_steps_do_not_hide_the_numbered_items_before_them() {
    let text = "# Status\n## Priority issues\n### 1. A hang\n### 2. The back button\n### 3. Lost data\n\
        ## Next steps\n1. Test the release\n2. Fix the issues above\n";
    assert_eq!(offered_counts(text), [2, 5, 3]);
}

#[test]
fn variable_in_brackets_is_no_tick() {
    assert_eq!(titles("# TODO\n- Plot sin(x)\n- Trace (x, y)\n- Zoom [x]\n"), "Plot sin(x) Trace (x, y)");
}

#[test]
fn story_that_lists_its_tasks_gets_a_question() {
    let text = "## Story 1: Read\n### Tasks\n- a\n- b\n## Story 2: Write\n### Tasks\n- c\n- d\n- e\n";
    assert_eq!(offered_counts(text), [2, 5]);
}

#[test]
fn lists_are_read_as_people_type_them() {
    assert_eq!(titles("Sprint\n======\n[x] a\n[] b\n[ ] c\n- [ ] d\n"), "b c d");
    assert_eq!(titles("# TODO\n* a\n* b\n# Wishes\n* c\n# Won't do\n* d\n# DONE\n* e\n"), "a b c");
    assert_eq!(titles("# TODO\n- a\n- b (done 3 Nov)\n- c (fixed width)\n"), "a c (fixed width)");

    let sections = "# Ideas\n## Data\n- a\n- b\n## Screens\n- c\n";
    let refusal = Plan::parse("p.md", sections.as_bytes(), ReadOptions::default()).unwrap_err().to_string();
    assert!(refusal.contains("--tasks-at 3,6 takes the 3 list items"), "{refusal}");
}

#[test]
fn priorities_are_not_the_numbers_of_steps() {
    let text = "### P1 - Crashes\n- [ ] P1: a\n- [ ] P1: b\n### P2 - Wording\n- [ ] P2: c\n- [ ] P2: d\n";
    assert_eq!(read(text).tasks().len(), 4);
}

#[test]
fn condition_in_a_title_is_not_a_status() {
    let text = "## Task 1: a - COMPLETE\n## Task 2: b (START WHEN 1 IS COMPLETE)\n## Task 3: c (after 1-2 complete)\n";
    assert_eq!(shape(&read(text)), "2 3<2");
}

#[test]
fn tick_in_the_title_cell_finishes_a_row() {
    let text = "| ID | Title | Parallel |\n|-|-|-|\n| 1 | ✅ Add a | |\n| 2 | Add b | ✅ |\n| 3 | Add c (done) | |\n";
    assert_eq!(titles(text), "Add b");
}

#[test]
fn future_work_is_left_out_unless_all_tasks_count() {
    let text = "## Phase 1: x\n- [ ] a\n- [ ] b (deferred)\n- [ ] Plan the future\n## Phase 2: y (Future)\n- [ ] c\n";
    assert_eq!(titles(text), "a Plan the future");
    assert!(warnings(text).contains("marked as future work"));
    let all = Plan::parse("p.md", text.as_bytes(), ReadOptions::new(true, Reading::Default)).unwrap();
    assert_eq!(all.tasks().len(), 4);
}

#[test]
fn markdown_reader_detects_numbered_tasks_in_any_language() {
    for pattern in ["## Schritt N: ", "### UN. ", "## 🔄 Vaihe N — ", "## 第N步：", "**Step N:** ", "## Task 1.N "]
    {
        let item = |number: &str, title: &str| format!("{}{title}\n\ntext\n\n", pattern.replace('N', number));
        assert_eq!(titles(&format!("# Plan\n\n{}{}", item("1", "a"), item("2", "b"))), "a b", "{pattern}");
    }
}

#[test]
fn markdown_reader_detects_the_outline_level_that_holds_the_tasks() {
    for text in [
        "## Phase 1\n- [ ] a\n- [ ] b\n## Phase 2\n- [ ] c\n## Success criteria\n- [ ] fast\n",
        "## Phase 1\n- [ ] a\n- [ ] b\n\n**Acceptance:**\n- [ ] fast\n## Phase 2: c\nNo details yet.\n",
        "## Task 1: a\n### Step 1: x\n### Step 2: y\n## Task 2: b\n- [ ] z\n## Task 3: c\n",
        "## Phase 1\n### 1.1 a\n### 1.2 b\n## Phase 2\n### 2.1 c\n## Verification\n- [ ] runs\n",
        "## Steps\n1. a\n2. b\n3. c\n## Risks\n| ID | Risk |\n|-|-|\n| R1 | slow |\n",
        "## Part 1\n| # | Task |\n|-|-|\n| 1 | a |\n| 2 | b |\n## Part 2\n| # | Task |\n|-|-|\n| 3 | c |\n",
        "## Work\n- [ ] a\n- [ ] b\n- [ ] c\n## Progress summary\n- [ ] a\n- [ ] c\n",
    ] {
        assert_eq!((titles(text).as_str(), warnings(text).as_str()), ("a b c", ""), "{text}");
    }
}

#[test]
fn markdown_reader_rejects_design_document() {
    let text = b"# Cache\n## 1. Overview\n## 2. Data model\n## 3. Goals\n## Acceptance criteria\n- [ ] fast\n";
    let error = Plan::parse("p.md", text, ReadOptions::default()).expect_err("no plan").to_string();
    assert!(error.contains("no tasks found; --tasks-at 6 takes the 1 checkbox"), "{error}");
}

#[test]
fn markdown_reader_detects_finished_tasks_from_titles_and_status_lines() {
    let text = "## Task 1: a ✅\n## Task 2: b (done)\n## Task 3: c\n**Status:** Complete\n## Task 4: d\n- [x] step\n\
        ## Task 5: Complete the form\n## Task 6: f\nStatus: not complete\n";
    assert_eq!(shape(&read(text)), "5 6<5");
}

#[test]
fn unchecked_checkbox_becomes_a_task_or_causes_a_warning() {
    assert_eq!(titles("- [x] a\n  - [ ] b\n- [w] c `2*3` and 4*5\n"), "b c 2*3 and 4*5");
    assert!(warnings("- [ ] a\n- [w] c\n").contains("unknown checkbox mark [w]"));
    assert!(warnings("- [ ] a: A\n  - [x] b\n- [ ] c\n").contains("\"a\" is open but left out"));
    assert!(warnings("## Task 1: a ✅\n- [ ] b\n## Task 2: c\n").contains("has an open checkbox"));
}

#[test]
fn tasks_without_stated_dependencies_stay_sequential_when_few_state_any() {
    let with = |notes: [&str; 4]| {
        let tasks = notes.iter().zip(1..).map(|(note, number)| format!("### Task {number}: x\n{note}\n"));
        shape(&read(&tasks.collect::<Vec<_>>().concat()))
    };
    assert_eq!(with(["", "", "- Modify: `a.md` (insert after Step 1, before Step 2)", ""]), "1 2<1 3<2 4<3");
    assert_eq!(with(["", "", "Depends on: Task 2", ""]), "1 2<1 3<2 4<3");
    assert_eq!(with(["", "Depends on: Task 1", "依赖：Task 1", ""]), "1 2<1 3<1 4<1,2,3");
    assert_eq!(with(["Deps: none", "Deps: none", "Deps: 1-2", "Depends on: all previous"]), "1 2 3<1,2 4<1,2,3");
}

#[test]
fn markdown_reader_finds_dependencies_between_phases() {
    let phases = |notes: [&str; 3]| {
        let phase = |(note, n)| format!("## Phase {n}: x\n{note}\n\n- [ ] {n}.1 a\n- [ ] {n}.2 b\n");
        notes.iter().zip(1..).map(phase).collect::<Vec<_>>().concat()
    };
    let forked = "1.1 1.2<1.1 2.1<1.2 2.2<2.1 3.1<1.2 3.2<3.1";
    assert_eq!(shape(&read(&phases(["", "", "**Dependencies:** Phase 1 (not Phase 2)"]))), forked);
    for section in [
        "- **Phase 3**: Depends on Phase 1 - can run in parallel with Phase 2",
        "| Phase | Depends on |\n|-|-|\n| 2 | 1 |\n| 3 | 1 |",
        "```mermaid\ngraph LR\n  A[Phase 1: x] --> B[Phase 2] & C[\"Phase 3\"]\n```",
        "```\nPhase 1 → Phase 2, Phase 3\n```",
    ] {
        let text = format!("{}## Dependencies\n\n{section}\n", phases([""; 3]));
        assert_eq!((shape(&read(&text)).as_str(), warnings(&text).as_str()), (forked, ""), "{section}");
    }
    let text = phases(["", "", "Depends on: Phase 1"]);
    assert_eq!(shape(&read_as(&text, Reading::Independent)), "1.1 1.2 2.1 2.2 3.1<1.1,1.2 3.2<1.1,1.2");
    assert!(warnings(&phases(["", "", "Depends on: Phase 7"])).contains("unknown dependency \"Phase 7\""));
    let drawing = format!("{}## Dependencies\n```\nPhase 1\n ├─> Phase 2\n └─> Phase 3\n```\n", phases([""; 3]));
    assert!(warnings(&drawing).contains("could not be read"));
}

#[test]
fn files_that_a_task_only_reads_are_not_listed_as_its_files() {
    let text = "### Task 1: x\n**Files:**\n- Modify: `src/a.ts:10-40`\n- Read: `docs/api.md`\n\nIt calls `src/b.ts`.\n\
        ### Task 2: y\nEdit `src/c.ts`, see `src/d.ts`.\n";
    let files: Vec<String> = read(text).tasks().iter().map(|task| task.files.join(" ")).collect();
    assert_eq!(files, ["src/a.ts", "src/c.ts"]);
}

#[test]
fn depending_on_all_previous_tasks_does_not_add_redundant_dependencies() {
    let mut text = String::new();
    for number in 1..=1000 {
        let _ = writeln!(text, "### Task {number}: part\nDepends on: all previous\n- [ ] step");
    }
    assert_eq!(read(&text).tasks().iter().map(|task| task.depends_on.len()).sum::<usize>(), 999);
}

#[test]
fn plan_command_shows_and_exports_detected_tasks() {
    let text =
        "# P\n## Units\n### U1. Store, \"fast\" (time: 90s)\n### U2. Use `a.rs`\n## Also\n- [ ] x\n- [ ] y\n- [ ] z\n";
    let folder = project(&[("p.md", text), ("t.csv", "id\na\n")]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("plan p.md").fails(2, "--tasks-at 6 takes the 3 checkboxes under \"Also\" (lines 6-8): 3 tasks to do");
    run("forecast p.md").fails(2, "several lists could be the tasks");
    run("plan p.md --tasks-at 3")
        .fails(0, "2 headings under \"Units\" (lines 3-4); 3 checkboxes under \"Also\" left out");
    assert_eq!(run("plan p.md --tasks-at 3,6 --format json").json()["work"]["tasks"], 5);
    assert_eq!(run("plan p.md --tasks-at 6 --format json").json()["work"]["tasks"], 3);
    run("plan p.md --tasks-at 1").fails(2, "no task starts on this line");
    run("plan t.csv --tasks-at 2").fails(2, "only to Markdown");
    run("plan hello --tasks").fails(2, "only to plans");

    let listed = run("plan p.md --tasks-at 3 --tasks --format json").json();
    assert_eq!((&listed["tasks"][1]["line"], &listed["tasks"][1]["depends_on"][0]), (&4.into(), &"U1".into()));
    let csv = run("plan p.md --tasks-at 3 --tasks --format csv").done();
    let again = Plan::parse("p.csv", csv.as_bytes(), ReadOptions::default()).expect("a plan");
    let facts = |plan: &Plan| {
        let tasks = plan.tasks().iter().map(|task| format!("{} {:?} {:?}", task.title, task.files, task.seconds));
        (shape(plan), plan.task_seconds().to_string(), tasks.collect::<Vec<_>>())
    };
    assert_eq!((facts(&again), again.warnings()), (facts(&read_at(text, 3)), &[][..]));
}

#[test]
fn todo_file_accepts_plain_list() {
    let text = b"# Docs\n- links\n- search\n# App\n- login\n";
    assert_eq!(Plan::parse("TODO.md", text, ReadOptions::default()).expect("a plan").tasks().len(), 3);
    assert!(Plan::parse("notes.md", text, ReadOptions::default()).is_err());
}

#[test]
fn phase_label_before_a_chain_of_arrows_is_not_read_as_a_dependency() {
    let tasks = "## Phase 1: A\n### 1.1 a\n### 1.2 b\n### 1.3 c\n## Phase 2: B\n### 2.1 d\n### 2.2 e\n";
    let plan = read(&format!("{tasks}## Execution order\n```\nPhase 1: [1.1] -> [1.2] -> [1.3]\n```\n"));
    assert!(shape(&plan).starts_with("1.1 1.2<1.1 1.3<1.2 "), "{}", shape(&plan));
}

/// Two phases that each hold `body`, and a third without anything.
fn phases_with(body: &str) -> String {
    format!("# P\n## Phase 1: x\n{body}\n## Phase 2: y\n{body}\n## Phase 3: z\n")
}

fn read_at(text: &str, line: u32) -> Plan {
    let mut options = ReadOptions::default();
    options.tasks_at = Some(line);
    Plan::parse("p.md", text.as_bytes(), options).unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn list_in_a_phase_becomes_tasks_if_labelled_or_numbered_across_phases() {
    for body in ["### Tasks\n1. a\n2. b\n### Exit criteria\n- c", "**Goal:** g\n\n**Tasks:**\n- a\n- b"] {
        assert_eq!(titles(&phases_with(body)), "a b a b z", "{body}");
    }
    let table = |first: u32| format!("| # | 内容 |\n|-|-|\n| {first} | あ |\n| {} | い |\n", first + 1);
    assert_eq!(titles(&format!("## Phase 1: x\n{}## Phase 2: y\n{}", table(1), table(3))), "あ い あ い");
}

#[test]
fn markdown_reader_asks_when_another_list_would_mean_much_more_work() {
    let text = phases_with("- Goal: g\n- a\n- b\n- c\n- d\n\n**Risks:**\n- r");
    assert_eq!(offered_counts(&text), [3, 9]);
    for line in [4, 15] {
        let other = read_at(&text, line);
        assert_eq!((other.tasks().len(), other.warnings()), (9, &[][..]));
    }
    assert_eq!(warnings(&phases_with("- a\n- b")), "");
    assert_eq!(warnings(&text.replace("Phase", "Task")), "");
}

#[test]
fn question_and_tasks_at_agree_on_milestones_within_numbered_chapters() {
    let mut text = "# P\n## 1. Goal\n- one\n- two\n## 2. Layout\n- three\n- four\n## 3. Implementation\n".to_owned();
    for milestone in 1..=3 {
        writeln!(text, "### Milestone {milestone}: Part").expect("text");
        for item in ["x", "y", "z"] {
            writeln!(text, "- Write module {milestone}{item}").expect("text");
        }
    }
    assert_eq!(offered_counts(&text), [3, 9]);
    assert_eq!(read_at(&text, 10).tasks().len(), 9);
}

#[test]
fn markdown_reader_asks_about_checkboxes_outside_phases_in_a_finnish_plan() {
    let text = "# Suunnitelma\n## Phase 1: Säilö\n- [ ] lisää ä\n- [ ] lisää ö\n- [ ] lisää å\n## Hyväksyntä\n- [ ] pöytä\n- [ ] yö\n";
    assert_eq!(offered_counts(text), [3, 5, 2]);
}

#[test]
fn error_for_a_plan_without_tasks_suggests_the_tasks_at_option() {
    let text = "# Roadmap\n## Planned\n### Themes\n### Export\n";
    for (text, hint) in [(text, "--tasks-at 3 takes the 2 headings"), ("Only prose.\n", "--tasks-at LINE")] {
        let error = Plan::parse("p.md", text.as_bytes(), ReadOptions::default()).expect_err("no plan").to_string();
        assert!(error.contains(hint), "{error}");
    }
    assert_eq!(read_at(text, 3).tasks().len(), 2);
}

#[test]
fn markdown_reader_accepts_irregular_numbered_headings() {
    for text in [
        "## Track A: x\n### A1. a\n### A2. b\n## Track B: y\n### B-Step 1. c\n",
        "## Phase A: x\n### A.1 a\n### A.2 b\n## Phase B: y\n### B.1 c\n",
        "\x1b[1;32m## Step 1: a\x1b[0m\n## [ ] Step 2: b\n## [x] Step 3: d\n## Step 4: c\n",
        "##\u{a0}Task\u{a0}0: d\nStatus: complete\n## Task 1: a\n## Task 2: b\n## Task 3: c\n",
        "## Completed phases\n### Phase 1: d\n## Remaining\n### Phase 2: a\n### Phase 3: b\n### Phase 4: c\n",
    ] {
        assert_eq!(titles(text), "a b c", "{text}");
    }
}

#[test]
fn markdown_reader_warns_when_it_cannot_parse_a_remark_on_parallel_phases() {
    assert!(
        warnings(&(phases_with("") + "## Notes\nPhases 2 and 3 can run in parallel.\n")).contains("could not be read")
    );
}

#[test]
fn reading_a_plan_as_lanes_chains_the_tasks_that_share_a_file() {
    let text = "## Task 1: Create the project in `app.py`\n## Task 2: Add `events.py`\n## Task 3: Add `store.py`\n\
        ## Task 4: Add `feed.py`\n```\nfrom events import Event\n```\n## Task 5: Speed up `store.py`\n\
        ## Task 6: Run all tests in `all.sh` and release\n";
    let plan = read(text);
    let lanes = plan.alternative().expect("lanes");
    assert_eq!((lanes.reading(), shape(lanes).as_str()), (Reading::Lanes, "1 2<1 3<1 4<2 5<3 6<4,5"));

    let in_phases =
        "## Phase 1\n- [ ] `x.rs`\n- [ ] `y.rs`\n## Phase 2\n- [ ] `u.rs`\n- [ ] `v.rs`\n- [ ] Tidy up\n- [ ] `w.rs`\n";
    assert_eq!(shape(&read_as(in_phases, Reading::Lanes)), "1 2 3<1,2 4<1,2 5<3,4 6<5");
    assert!(read("## Task 1: Add the API\n## Task 2: Add the page\n").alternative().is_none());
}

/// Two numbered tasks with this mark, each followed by `body`.
fn two_tasks(mark: &str, body: &str) -> String {
    format!("## TODOs\n- [{mark}] 1. a\n\n{body}\n\n- [ ] 2. b\n\n{body}\n")
}

#[test]
fn checkboxes_under_a_label_of_checks_belong_to_their_task() {
    for body in [
        "  **Acceptance Criteria** (for agents):\n  - [ ] x\n  - [ ] y",
        "  **Acceptance Criteria**:\n\n  **If TDD:**\n  - [ ] x\n\n  **Evidence to Capture**\n  - [ ] y",
        "  - Verification:\n    - [ ] x\n    - [ ] y",
        "  - Done when:\n  - [ ] x\n  - [ ] y",
        "  - [ ] AC1: x\n  - [ ] AC2: y",
        "  验收标准：\n  - [ ] x\n  - [ ] y",
    ] {
        let text = two_tasks(" ", body);
        assert_eq!((titles(&text).as_str(), warnings(&text).as_str()), ("a b", ""), "{body}");
        assert_eq!(titles(&two_tasks("x", body)), "b", "{body}");
    }
}

#[test]
fn subtasks_beside_checks_stay_tasks() {
    let body = "  Evidence:\n  - [ ] x\n\n  Subtasks:\n  - [ ] y";
    assert_eq!(titles(&two_tasks(" ", body)), "y y");
    assert_eq!(titles("- Backend\n  - Tests:\n    - [ ] x\n    - [ ] y\n"), "x y");
}

#[test]
fn checkboxes_that_could_be_checks_get_a_question_with_both_counts() {
    for body in ["  **Deliverables**:\n  - [ ] x\n  - [ ] y", "  - [ ] The build passes\n  - [ ] The page loads"] {
        assert_eq!(offered_counts(&two_tasks(" ", body)), [4, 2], "{body}");
    }
    assert_eq!(offered_counts("- [x] a\n  - [ ] x\n  - [ ] y\n"), [2, 0]);
    assert_eq!(warnings(&two_tasks(" ", "  - [ ] Add x\n  - [ ] Add y")), "");
}

#[test]
fn tasks_at_takes_checkboxes_at_the_named_depth_in_all_phases() {
    let text =
        "## Phase 1\n- [ ] 1. a\n  - [ ] 1.1 x\n  - [ ] 1.2 y\n## Phase 2\n- [ ] 2. b\n- [ ] 2.1 z\n- [ ] 3. c\n";
    assert_eq!(shape(&read_at(text, 2)), "1 2<1 3<2");
    assert_eq!(shape(&read_at(text, 3)), "1.1 1.2<1.1 2.1<1.2 3<2.1");

    let kiro = "- [ ] 1. a\n  - [ ] x\n  - [ ] y\n  - _Requirements: 1_\n- [ ] 2. b\n";
    assert_eq!((read(kiro).tasks().len(), read_at(kiro, 2).tasks().len()), (2, 3));
}

#[test]
fn phase_that_names_its_own_task_as_a_dependency_makes_no_cycle() {
    let text = "## Phase 1\nDepends on: Task 1\n### Task 1: a\nDepends on: none\n### Task 2: b\nDepends on: Task 1\n";
    assert_eq!(shape(&read(text)), "1 2<1");
}

#[test]
fn overview_table_holds_the_tasks_if_nothing_else_does() {
    let text = "# P\n## Phase overview\n| # | Phase | Depends on | Status |\n|-|-|-|-|\n| 1 | a | - | Done |\n\
        | 2 | b | 1 | Open |\n| 3 | c | 1 | Open |\n## Completion gate\n- [ ] x\n- [ ] y\n";
    assert_eq!(shape(&read(text)), "2 3");
    assert_eq!(shape(&read_at(text, 3)), "2 3");
}

#[test]
fn open_tasks_in_a_document_that_calls_itself_finished_get_a_warning() {
    assert!(warnings("# P\n**Status:** Done\n## Work\n- [ ] a\n").contains("status says that it is finished"));
}

#[test]
fn first_column_names_the_rows_of_a_table_with_dependencies_and_statuses() {
    let text = "# P\n## Work items\n| Slug | Depends on | Status |\n|-|-|-|\n| fix-v4-login | - | draft |\n\
        | add-page | fix-v4-login | draft |\n## History\n## Learnings\n";
    for plan in [read(text), read_at(text, 5)] {
        assert_eq!(shape(&plan), "fix-v4-login add-page<fix-v4-login");
    }
}

#[test]
fn list_of_tasks_in_one_subsection_does_not_replace_its_phase() {
    let first = "## Phase 1: x\n### Search\n### Export\n### Access\n**Tasks:**\n1. a\n2. b\n";
    let text = format!("{first}## Phase 2: y\n### Charts\n### Reports\n### Speed\n**Tasks:**\n1. c\n2. d\n");
    assert_eq!(offered_counts(&text), [2, 6]);
    assert_eq!(read_at(&text, 6).tasks().len(), 8);
}

#[test]
fn each_clause_of_a_line_on_order_has_its_own_subject() {
    let text = "## Order\nTasks 2 and 3 start after 1. Task 4 depends on 3, and task 5 depends on 2.\n\
        ## Tasks\n- [ ] 1. a\n- [ ] 2. b\n- [ ] 3. c\n- [ ] 4. d\n- [ ] 5. e\n";
    assert_eq!(shape(&read(text)), "1 2<1 3<1 4<3 5<2");
}

#[test]
fn headings_that_the_plan_calls_tasks_are_offered_in_place_of_their_checkboxes() {
    let text = "# P\n## Tasks\n### 1. x\n- [ ] a\n- [ ] b\n- [ ] c\n### 2. y\n- [ ] d\n- [ ] e\n- [ ] f\n";
    assert_eq!(offered_counts(text), [6, 2]);
}

#[test]
fn words_after_a_number_do_not_end_a_list_of_dependencies() {
    let text =
        "## Task 1: a\nDepends on: none\n## Task 2: b\nDepends on: none\n## Task 3: c\nDepends on: 01-ast, 02-hir\n";
    assert_eq!(shape(&read(text)), "1 2 3<1,2");
}

#[test]
fn counters_of_progress_are_not_tasks() {
    let text = "# Plan\n## Progress\n- **Phase 1**: 0/0\n- **Phase 2**: 0/2\n## Tasks\n| # | Task | Type | Status |\n\
        |-|-|-|-|\n| 1 | a | x | open |\n| 2 | b | x | open |\n";
    assert_eq!(titles(text), "a b");
}

#[test]
fn sentence_above_a_list_does_not_make_it_a_list_of_details() {
    let text = "## Phase 1: x\nThese tasks must be done in order:\n1. **[a.rs](./a.rs)** a\n2. b\n\
        ## Phase 2: y\nThese tasks can be done in parallel after Phase 1:\n\n3. c\n4. d\n";
    let plan = read(text);
    assert_eq!(shape(&plan), "1 2<1 3<2 4<2");
    assert_eq!(plan.tasks()[0].files, ["a.rs"]);
}
