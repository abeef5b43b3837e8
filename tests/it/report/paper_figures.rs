//! The figures of sweeps, fits, loads and recordings, and the pages that show them.

use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::root;

/// Two chains of three tasks, which allow a speedup of 2.
const CHAINS: &str = "
workload:
  tasks:
    - {id: a}
    - {id: b, depends_on: [a]}
    - {id: c, depends_on: [b]}
    - {id: x}
    - {id: y, depends_on: [x]}
    - {id: z, depends_on: [y]}
team: {profile: {latency: 10s}}
";

/// A request arrives every 4 s and takes 10 s, so 2.5 workers are busy.
const POOL: &str = "
workload:
  workflow: [{role: answer, time: 10s}]
  requests: {interarrival: 4s, slots: 4}
";

struct Saved {
    figure: String,
    page: String,
}

/// Runs the commands beside a file `input.yaml`. The last one saves its sweep.
fn saved(input: &str, commands: &[&str]) -> Saved {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("input.yaml"), input).expect("a file");
    let (sweep, earlier) = commands.split_last().expect("a command");
    for command in earlier {
        brooks(*command).within(&folder).run().done();
    }
    brooks(&format!("{sweep} -r 2 -o out")).within(&folder).run().done();

    let [figure, page] = ["out/curve.svg", "out/report.html"]
        .map(|name| std::fs::read_to_string(folder.path().join(name)).expect("a file").replace('\u{a0}', " "));
    Saved { figure, page }
}

fn title(svg: &str) -> &str {
    svg.split_once("<title>").and_then(|(_, rest)| rest.split_once("</title>")).expect("a title").0
}

fn panels(svg: &str) -> Vec<&str> {
    let (drawing, _) = svg.split_once("<g class=\"figure-caption\">").expect("a caption");
    drawing.split("<g class=\"figure-panel\">").skip(1).collect()
}

fn caption_lines(svg: &str) -> Vec<&str> {
    let (_, caption) = svg.split_once("<g class=\"figure-caption\">").expect("a caption");
    caption.split("</text>").filter_map(|element| Some(element.split_once("\">")?.1)).collect()
}

#[test]
fn caption_has_four_lines_and_leaves_the_losses_to_the_bands() {
    let command = "sweep --tasks 20 --serial 10% --latency exponential(mean=10s) --error-rate 0.1 \
                   --conflict-probability 0.2 --set requests_per_minute=500 -n 1,2,4,8";
    let figure = saved("", &[command]).figure;

    let lines = caption_lines(&figure);
    assert_eq!(lines.len(), 4, "{lines:?}");
    let caption = lines.join(" ");
    assert!(caption.contains("20 % conflicts") && caption.ends_with("seed 1."), "{caption}");
    assert!(figure.contains(">conflicts<") && !caption.contains("would take"), "{figure}");
}

#[test]
fn caption_names_the_defaults_that_rank_architectures() {
    for (setting, is_assumed) in [("", true), (" --set latency.idle=1s", false)] {
        let figure = saved("", &[&format!("sweep --tasks 8 --latency 10s -a all -n 1,4{setting}")]).figure;
        let caption = caption_lines(&figure).join(" ");
        assert!(caption.contains("no two agents take the same task"), "{caption}");
        assert_eq!(caption.contains("assignment takes as long as a task"), is_assumed, "{caption}");
    }
}

#[test]
fn figure_and_explorer_draw_the_critical_path() {
    let Saved { figure, page } = saved(CHAINS, &["sweep input.yaml -n 1,2,4,6"]);

    assert_eq!(title(&figure), "Use 2 agents: 2.0x as fast as one; the critical path allows no more than 2.0x");
    assert!(figure.contains("viewBox=\"0 0 800 "));
    assert_eq!(panels(&figure).len(), 1);
    assert!(figure.contains(">critical path allows 2.0x<") && figure.contains(">dependencies between tasks<"));
    assert!(page.contains("\"kind\":\"limit\",\"label\":\"Critical path allows 2.0x\""));
}

#[test]
fn figure_and_explorer_switch_both_axes_to_logarithmic_above_64() {
    for (largest, logarithmic_axes) in [(64, 0), (65, 2)] {
        let Saved { figure, page } = saved("", &[&format!("sweep --tasks 65 --latency 10s -n 1,8,{largest}")]);
        assert_eq!(figure.matches("(log scale)").count(), logarithmic_axes);
        let titles = ["\"Agents (log scale)\"", "\"Speedup over one agent (log scale)\""];
        assert_eq!(titles.iter().filter(|title| page.contains(**title)).count(), logarithmic_axes);
    }
}

#[test]
fn two_axes_give_one_panel_per_serial_share() {
    let command = "sweep --tasks 20 --serial 20%,0 --latency 10s --conflict-probability 0,0.3 -n 1,2,4";
    let figure = saved("", &[command]).figure;

    let panels = panels(&figure);
    assert_eq!(panels.len(), 2);
    for (panel, share) in panels.iter().zip(["0 %", "20 %"]) {
        assert!(panel.contains(&format!(">{share} of the work is serial<")), "{panel}");
        assert_eq!(panel.matches("data-curve").count(), 2);
        // The panels share their scale.
        assert!(panel.contains(">4x<"), "{panel}");
    }
}

#[test]
fn curves_with_different_baselines_are_compared_by_time() {
    let figure = saved("", &["sweep --tasks 8 --latency 10s,20s -n 1,2,4"]).figure;
    assert_eq!(title(&figure), "4 agents take 20.0 s to 40.0 s, depending on the task time");
}

#[test]
fn panels_show_times_whichever_axis_changes_the_baseline() {
    for (latencies, longest) in [("10s,20s", "40.0 s"), ("10s,20s,25s", "50.0 s")] {
        let command = format!("sweep --tasks 8 --latency {latencies} -a self_claim,preassigned -n 1,2,4");
        let figure = saved("", &[&command]).figure;

        assert!(title(&figure).starts_with(&format!("4 agents take 20.0 s to {longest}")), "{figure}");
        let shows_times: Vec<bool> = panels(&figure).iter().map(|panel| panel.contains(">mean time")).collect();
        assert_eq!(shows_times, [true, true]);
    }
}

#[test]
fn panels_get_their_own_scales_if_one_would_be_flattened() {
    let figure =
        saved("", &["sweep --tasks 32 --serial 0,50% --latency 10s -a self_claim,preassigned -n 1,4,16"]).figure;
    let has_high_tick: Vec<bool> = panels(&figure).iter().map(|panel| panel.contains(">10x<")).collect();
    assert_eq!(has_high_tick, [true, false]);
    assert!(figure.contains("The panels have different scales."));
}

#[test]
fn panel_of_times_draws_the_limit_that_holds_a_curve_back() {
    let figure = saved(CHAINS, &["sweep input.yaml --latency 10s,15s -n 1,2,4"]).figure;
    for time in ["30.0 s", "45.0 s"] {
        assert!(figure.contains(&format!("critical path: at least {time}")), "{figure}");
    }
}

#[test]
fn a_loss_that_vanishes_at_the_largest_size_is_still_named() {
    let figure = saved("", &["sweep --tasks 10 --latency 10s -n 1,2,8,10"]).figure;
    assert!(figure.contains(">uneven division of tasks<"), "{figure}");
}

#[test]
fn pool_figure_shows_the_overload_and_whether_smaller_sizes_were_tried() {
    let Saved { figure, page } = saved(POOL, &["sweep input.yaml --axis requests.slots=2,4,6"]);
    assert!(title(&figure).starts_with("At 15 requests a minute, 4 workers answer 95 % within 10.0 s"), "{figure}");
    assert!(title(&figure).ends_with("of the sizes tried"));
    assert!(figure.contains(">use 4<") && figure.contains("2.5<") && figure.contains("p95 with no queue 10.0 s"));
    assert!(page.contains(title(&figure)));

    let figure = saved(POOL, &["sweep input.yaml --axis requests.slots=2,3,6"]).figure;
    assert!(title(&figure).ends_with("3 workers answer 95 % within 10.0 s"), "{figure}");
}

#[test]
fn title_of_a_recorded_pool_advises_what_its_screen_does() {
    let folder = TempDir::new().unwrap();
    let log = root().join("traces/run.jsonl");
    std::fs::copy(log, folder.path().join("run.jsonl")).unwrap();
    let screen = brooks("sweep run.jsonl --svg pool.svg").within(&folder).run().done();

    let figure = std::fs::read_to_string(folder.path().join("pool.svg")).unwrap();
    let (advice, _) = title(&figure).split_once(':').unwrap();
    assert!(advice.starts_with("Use ") && advice.ends_with(" workers") && screen.contains(advice), "{advice}");
}

#[test]
fn figure_of_learned_rates_names_the_recorded_run() {
    let commands = ["run input.yaml -n 2 --trace-out run.steps.jsonl", "sweep run.steps.jsonl -n 1,2,3"];
    let figure = saved(CHAINS, &commands).figure;
    assert!(figure.contains("Predicted from one recorded run, in which 2 agents took 30.0 s."), "{figure}");
}

#[test]
fn recording_page_has_one_table_and_marks_the_recorded_team() {
    // A run in rounds gives no rates, so its work is repeated.
    let commands =
        ["run input.yaml -n 2 --set pacing=rounds --trace-out run.steps.jsonl", "sweep run.steps.jsonl -n 1,2,3"];
    let Saved { figure, page } = saved(CHAINS, &commands);

    assert!(title(&figure).starts_with("2 agents took 30.0 s; from this one run"), "{figure}");
    assert!(figure.contains(">recorded<") && figure.contains("class=\"hollow "));
    assert!(figure.contains("data-curve="), "{figure}");
    assert!(page.contains(title(&figure)) && page.contains(">recorded time<"));
    assert_eq!(page.matches("<table>").count(), 1);
}

#[test]
fn page_has_one_section_on_assumptions_with_the_defaults() {
    let page = saved("", &["sweep --tasks 12 --latency 10s --error-rate 0.3 -n 1,4,12"]).page;

    assert_eq!(page.to_lowercase().matches("assumed</h2>").count(), 1);
    let section = page.split_once("What was assumed</h2>").and_then(|(_, rest)| rest.split_once("</section>"));
    assert!(section.expect("a section").0.contains("--set detection=0"));
}

#[test]
fn fit_figure_names_the_law_and_its_peak() {
    // With a sigma of 0 and a kappa of 0.01, the peak is at 10 agents.
    let rows = [1.0, 2.0, 4.0, 8.0, 16.0, 24.0, 32.0].map(|n: f64| format!("{n},{}\n", (100.0 + n * (n - 1.0)) / n));
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("times.csv"), format!("agents,seconds\n{}", rows.concat())).expect("a file");
    brooks("fit times.csv --resamples 20 --svg fit.svg").within(&folder).run().done();

    let figure = std::fs::read_to_string(folder.path().join("fit.svg")).expect("a figure");
    assert_eq!(title(&figure), "The measurements follow Gunther's law, with a peak at 10 agents");
    assert!(figure.contains(">peak at 10<") && figure.contains(">speedup over one agent<") && !figure.contains("usl"));
}

#[test]
fn fit_figure_shades_the_law_and_has_whiskers_only_for_repeated_sizes() {
    let once = "agents,seconds\n1,101\n2,54\n4,33\n8,21\n16,15.8\n32,12.7\n";
    let twice = format!("{once}1,92\n2,60\n4,30\n8,23\n16,14.4\n32,13.9\n");
    for (table, has_whiskers) in [(once, false), (twice.as_str(), true)] {
        let folder = TempDir::new().expect("a folder");
        brooks("fit - --resamples 20 --svg fit.svg").stdin(table.as_bytes()).within(&folder).run().exits(0);

        let figure = std::fs::read_to_string(folder.path().join("fit.svg")).expect("a figure");
        assert_eq!(figure.matches("class=\"band\"").count(), 1, "{figure}");
        assert_eq!(figure.contains("class=\"whisker\""), has_whiskers, "{figure}");
    }
}

#[test]
fn cost_panel_states_the_prices_unless_it_compares_them() {
    let job =
        "sweep --tasks 12 --latency 10s --conflict-probability 0.3 --output-tokens 500 -n 1,4,12 --set prices.input=2";
    let figure = saved("", &[&format!("{job} --set prices.output=8")]).figure;
    assert!(panels(&figure)[1].contains("$2.00 in and $8.00 out"), "{figure}");

    let figure = saved("", &[&format!("{job} --axis prices.output=8,16")]).figure;
    assert!(panels(&figure)[1].contains(">cost per run<") && !figure.contains("per million"), "{figure}");
}

#[test]
fn optimal_figure_states_the_advice_and_plots_no_unstated_tokens() {
    let folder = TempDir::new().expect("a folder");
    brooks("optimal --tasks 4 --latency 10s --svg best.svg").within(&folder).run().exits(0);

    let figure = std::fs::read_to_string(folder.path().join("best.svg")).expect("a figure");
    assert_eq!(title(&figure), "Use 4 agents: 10.0 s");
    assert!(figure.contains(">agents<") && !figure.contains("tokens"), "{figure}");
}

#[test]
fn title_gives_the_speedups_of_both_jobs() {
    let figure = saved("", &["sweep --tasks 4 --latency 10s --axis scaling=fixed,scaled -n 1,4,8"]).figure;
    assert_eq!(title(&figure), "8 agents are 4.0x as fast as one on a fixed job, and 8.0x on a growing one");
    assert!(panels(&figure).iter().all(|panel| panel.contains(">8x<")), "{figure}");
    assert!(figure.contains(">use 4<") && figure.contains("(largest"), "{figure}");
}

#[test]
fn title_of_growing_jobs_names_the_axis_although_the_times_are_equal() {
    let figure = saved("", &["sweep --tasks 10 --serial 10%,30% --latency 10s --set scaling=scaled -n 1,4"]).figure;
    assert!(title(&figure).ends_with("depending on the serial share"), "{figure}");
}

#[test]
fn caption_warns_if_the_advised_team_runs_out_of_retries() {
    for (limit, warns) in [(30, true), (3000, false)] {
        let figure = saved("", &[&format!("sweep --tasks 96 --latency 20s --rate-limit {limit} -n 16,24")]).figure;
        assert_eq!(caption_lines(&figure).join(" ").contains("run out of retries"), warns, "{figure}");
    }
}

#[test]
fn title_over_another_axis_gives_the_ends_of_the_curve() {
    let figure = saved("", &["sweep --tasks 4 --latency 10s,20s -n 2"]).figure;
    assert!(title(&figure).contains(": from 20.0 s at 10") && title(&figure).contains(" to 40.0 s at 20"), "{figure}");

    let figure = saved("", &["sweep --tasks 4,8 --latency 10s,20s,30s -n 2"]).figure;
    assert!(title(&figure).contains(", between 1m 00s (") && title(&figure).contains(") and 2m 00s ("), "{figure}");
}

fn fitted(table: &str) -> String {
    let folder = TempDir::new().expect("a folder");
    brooks("fit - --resamples 20 --svg fit.svg").stdin(table.as_bytes()).within(&folder).run().exits(0);
    std::fs::read_to_string(folder.path().join("fit.svg")).expect("a figure").replace('\u{a0}', " ")
}

#[test]
fn fit_of_throughputs_states_them_and_its_doubts() {
    let figure = fitted("server,clients,tps\na,1,10\na,2,19\na,4,31\na,8,50\nb,1,40\nb,2,59\nb,4,83\nb,8,96\n");
    assert_eq!(title(&figure), "Highest measured tps: from 50 (a) to 96 (b)");
    assert!(caption_lines(&figure).join(" ").contains("confidence in the law is"), "{figure}");
}

#[test]
fn fit_of_times_gives_their_unit() {
    let one = "impl,workers,time_ms\na,1,100\na,2,55\na,4,33\na,8,21\n";
    assert!(fitted(one).contains("the measured time is 100 ms."));
    assert!(fitted(&format!("{one}b,1,50\nb,2,30\nb,4,20\nb,8,15\n")).contains(">time (ms, log scale)<"));
}

#[test]
fn caption_names_the_burst_unless_it_is_set() {
    for (setting, is_assumed) in [("", true), (" --set rate_limits.burst=1", false)] {
        let figure = saved("", &[&format!("sweep --tasks 96 --latency 15s --rate-limit 60 -n 1,8,32{setting}")]).figure;
        assert_eq!(caption_lines(&figure).join(" ").contains("calls may come at once"), is_assumed, "{figure}");
    }
}

#[test]
fn overhead_of_a_lead_is_no_peak_and_serial_shares_have_one_scale() {
    let command = "sweep --tasks 60 --serial 5%,50% --latency 30s -a self_claim,lead_dynamic -n 1,2,4,8,16";
    let figure = saved("", &[command]).figure;
    assert!(!figure.contains("peak at") && figure.contains("Sizes include any lead."), "{figure}");
    assert!(panels(&figure).iter().all(|panel| panel.contains(">8x<")), "{figure}");
}

#[test]
fn title_names_the_advised_architecture_if_another_ends_higher() {
    let plan = "- [ ] schema: Design tables (10 min)\n\
                - [ ] api: Add routes (after: schema; 30 min)\n\
                - [ ] ui: Build pages (after: schema; 25 min)\n\
                - [ ] mail: Send mails (after: schema; 15 min)\n\
                - [ ] docs: Write guide (after: api; 15 min)\n\
                - [ ] e2e: Test it (after: api, ui, mail; 20 min)";
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("plan.md"), plan).expect("a file");
    brooks("sweep plan.md -n 1,3,6 -r 20 -o out").within(&folder).run().exits(0);

    let figure = std::fs::read_to_string(folder.path().join("out/curve.svg")).expect("a figure");
    assert!(
        title(&figure).starts_with("3 agents") && title(&figure).contains("as one with worktrees, and "),
        "{figure}"
    );
}

#[test]
fn caption_keeps_half_a_percent_of_serial_work() {
    let figure = saved("", &["sweep --tasks 16 --serial 12.5% --latency 10s -n 1,4"]).figure;
    assert!(figure.contains("12.5 % of the work serial"), "{figure}");
}

#[test]
fn unit_in_the_cells_overrides_that_of_the_column() {
    let one = "impl,workers,time_ms\na,1,400ms\na,2,220ms\na,4,130ms\na,8,85ms\n";
    assert!(fitted(one).contains("the measured time is 0.4 s."));
    assert!(fitted(&format!("{one}b,1,50ms\nb,2,30ms\nb,4,20ms\nb,8,15ms\n")).contains(">time (s, log scale)<"));
}

#[test]
fn title_of_a_plateau_gives_its_level_and_start() {
    let figure = fitted("workers,rps\n1,100\n2,200\n4,400\n6,600\n8,800\n12,800\n16,795\n24,800\n32,805\n");
    assert_eq!(title(&figure), "The measurements level off near 800 rps from about 8 workers");
    assert!(figure.contains("ceiling, fitted"), "{figure}");
}

#[test]
fn tall_panel_does_not_flatten_the_bands_of_another() {
    let job = "--tasks 60 --serial 0,10%,30% --latency lognormal(mean=40s,cv=0.6)";
    let figure = saved("", &[&format!("sweep {job} -a self_claim,preassigned -n 1,2,4,8,16")]).figure;
    assert!(figure.contains("The panels have different scales.") && figure.contains("ink dashed"), "{figure}");
}

#[test]
fn caption_says_at_which_rings_retries_run_out() {
    let figure = saved("", &["sweep --tasks 96 --latency 30s --rate-limit none,10,30 -n 32,48"]).figure;
    assert!(figure.contains("At the rings for 10 requests a minute and 30 requests a minute,"), "{figure}");
}

#[test]
fn fit_of_latencies_draws_them_beside_the_throughput() {
    let figure = fitted("concurrency,latency_ms\n1,48.5\n2,49.9\n4,48.8\n8,51.6\n16,94.4\n32,193\n64,389\n");
    assert!(title(&figure).starts_with("Throughput levels off near 8.1x"), "{figure}");
    let panels = panels(&figure);
    assert!(panels[0].contains(">relative throughput<") && panels[0].contains("whisker dashed"), "{figure}");
    assert!(panels[1].contains(">latency (ms)<") && panels[1].contains(">300<"), "{figure}");
}

#[test]
fn fit_draws_its_prediction() {
    let folder = TempDir::new().expect("a folder");
    let table = "cores,seconds\n1,100\n2,55\n4,32.5\n8,21.25\n16,15.625\n";
    brooks("fit - --resamples 20 --predict 64 --svg fit.svg").stdin(table.as_bytes()).within(&folder).run().exits(0);
    let figure = std::fs::read_to_string(folder.path().join("fit.svg")).expect("a figure");
    assert!(figure.contains("predicted 8.8x") && figure.contains("measured 6.4x at 16"), "{figure}");
    assert!(figure.contains("the law may not hold"), "{figure}");
}

#[test]
fn minutes_and_means_are_named() {
    let figure = saved("", &["sweep --tasks 8 --latency 10s,2m -n 1,4"]).figure;
    assert!(title(&figure).contains("20.0 s to 4.0 min") && figure.contains("2min tasks"), "{figure}");
    assert!(figure.contains("Times do not vary between runs."), "{figure}");

    let figure = saved("", &["sweep --tasks 8 --latency exponential(mean=10s) -n 1,4"]).figure;
    assert!(figure.contains("10s a task on average") && !figure.contains("do not vary"), "{figure}");
}

#[test]
fn growing_job_with_its_own_scale_repeats_the_fixed_job() {
    let figure =
        saved("", &["sweep --tasks 4 --serial 50% --latency 10s --axis scaling=fixed,scaled -n 1,2,48"]).figure;
    assert!(panels(&figure)[1].contains("fixed job") && figure.contains("own scale"), "{figure}");
}

#[test]
fn neighbouring_curves_keep_their_own_rings() {
    let figure = saved("", &["sweep --tasks 16 --latency 10s,12s -n 1,16"]).figure;
    assert_eq!(panels(&figure)[0].matches("<circle class=\"ink\"").count(), 2, "{figure}");
}

#[test]
fn curve_with_the_leftmost_ring_lies_on_top() {
    let figure = saved("", &["sweep --tasks 100 --latency 20s --rate-limit none,12 -n 1,4,16"]).figure;
    let [unlimited, limited] =
        ["c25", "c29"].map(|shade| figure.find(&format!("<g class=\"{shade}\">")).expect("a line"));
    assert!(unlimited < limited, "{figure}");
}

#[test]
fn three_panels_of_times_share_one_row_and_its_labels() {
    let figure = saved("", &["sweep --tasks 8 --latency 10s,20s,40s --serial 0,25%,50% -n 1,2,4"]).figure;

    let panels = panels(&figure);
    let has_axis: Vec<bool> = panels.iter().map(|panel| panel.contains(">mean time")).collect();
    let has_labels: Vec<bool> = panels.iter().map(|panel| panel.contains(">20s tasks<")).collect();
    assert_eq!(has_axis, [true, false, false], "{figure}");
    assert_eq!(has_labels, [false, false, true], "{figure}");
}

#[test]
fn axis_that_changes_only_prices_gets_panels_of_cost() {
    let job = "--tasks 12 --latency 10s --conflict-probability 0,0.3 --output-tokens 500 --set prices.input=2";
    let figure = saved("", &[&format!("sweep {job} --axis prices.output=8,16,32 -n 1,4,12")]).figure;

    assert!(title(&figure).ends_with("depending on the conflict probability"), "{figure}");
    let panels = panels(&figure);
    let shows_cost: Vec<bool> = panels.iter().map(|panel| panel.contains(">cost per run<")).collect();
    assert_eq!(shows_cost, [false, true, true, true], "{figure}");
    assert_eq!(panels[0].matches("data-curve").count(), 6);
}

#[test]
fn limit_says_that_it_depends_on_the_conflicts() {
    for (conflicts, is_said) in [(0.3, true), (0.0, false)] {
        let job = format!("--tasks 48 --latency 20s --conflict-probability {conflicts} --rate-limit 12");
        let figure = saved("", &[&format!("sweep {job} -n 1,4,16")]).figure;
        assert!(figure.contains("; rate limit allows "), "{figure}");
        assert_eq!(figure.contains("with these conflicts"), is_said, "{figure}");
    }
}

/// Returns the figure of eight tasks of 10 s, whose simulated speedup is the team size, beside these measurements.
fn beside_measurements(table: &str) -> String {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("times.csv"), table).expect("a file");
    brooks("sweep --tasks 8 --latency 10s -n 1,2,8 -r 2 --measured times.csv -o out").within(&folder).run().exits(0);
    std::fs::read_to_string(folder.path().join("out/curve.svg")).expect("a figure").replace('\u{a0}', " ")
}

#[test]
fn title_gives_the_measured_speedup_of_a_size_that_the_sweep_lacks() {
    let figure = beside_measurements("agents,seconds\n1,80\n2,41\n4,21\n");

    assert_eq!(title(&figure), "Measured: 4 agents are 3.8x as fast as one (simulated: 4.0x)");
    assert!(figure.contains(">measured 3.8x at 4<") && figure.contains(">use 8"), "{figure}");
    assert!(caption_lines(&figure).join(" ").contains("their intervals are not drawn"), "{figure}");
}

#[test]
fn repeated_measurements_get_whiskers() {
    let whiskers = |figure: &str| figure.matches("class=\"whisker\"").count();
    let single = beside_measurements("agents,seconds\n1,80\n2,41\n8,12\n");

    for table in [
        "agents,seconds\n1,76\n1,80\n1,84\n2,38\n2,41\n2,44\n8,11\n8,12\n8,13\n",
        "agents,throughput\n1,9\n1,10\n1,11\n2,18\n2,19\n2,20\n8,62\n8,66\n8,70\n",
    ] {
        let figure = beside_measurements(table);
        // Both teams get a line with two caps. The speedup of one agent is 1 by definition.
        assert_eq!(whiskers(&figure) - whiskers(&single), 6, "{figure}");
        let caption = caption_lines(&figure).join(" ");
        assert!(caption.contains("Whiskers are 95 % intervals") && !caption.contains("not drawn"), "{caption}");
    }
}

#[test]
fn title_and_page_compare_architectures_at_the_advised_size() {
    // Four agents finish four tasks in one round, so eight are no faster.
    let Saved { figure, page } = saved("", &["sweep --tasks 4 --latency 10s -a all -n 1,2,4,8 --set diagnosis.runs=0"]);

    assert!(title(&figure).starts_with("4 agents are 4.0x as fast as one with "), "{}", title(&figure));
    let (header, _) = page.split_once("</header>").expect("a header");
    assert!(header.contains("with 4 agents") && !header.contains("at 8 agents"), "{header}");
}

#[test]
fn page_folds_its_chart_of_the_measurements() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("times.csv"), "agents,seconds\n1,80\n2,41\n").expect("a file");
    brooks("sweep --tasks 8 --latency 10s -n 1,2 --measured times.csv --html page.html").within(&folder).run().exits(0);

    let page = std::fs::read_to_string(folder.path().join("page.html")).expect("a page");
    let (before, _) = page.split_once("job: measured and simulated").expect("the chart");
    assert!(before.rfind("<details class=\"card\">") > before.rfind("</details>"), "{page}");
}

#[test]
fn contradicted_curve_gets_no_advice() {
    let figure = beside_measurements("agents,seconds\n1,80\n2,50\n8,40\n");

    assert_eq!(title(&figure), "Measured: 8 agents are 2.0x as fast as one, not the simulated 8.0x");
    assert!(!figure.contains(">use ") && !figure.contains("<circle class=\"ink\""), "{figure}");
}

fn optimal_figure(flags: &str) -> String {
    let folder = TempDir::new().expect("a folder");
    brooks(&format!("optimal --tasks 8 --latency 10s {flags} --svg best.svg")).within(&folder).run().exits(0);
    std::fs::read_to_string(folder.path().join("best.svg")).expect("a figure").replace('\u{a0}', " ")
}

#[test]
fn optimal_figure_draws_the_deadline_and_the_late_teams() {
    // One, two and three agents take 80, 40 and 30 s.
    let figure = optimal_figure("--deadline 25s");

    assert!(figure.contains(">deadline 25.0 s<") && figure.contains(">use 4<"), "{figure}");
    assert_eq!(figure.matches("mark pale").count(), 3, "{figure}");
    assert!(caption_lines(&figure).join(" ").contains("Pale teams may be late in over 5 % of runs."), "{figure}");
}

#[test]
fn optimal_figure_says_that_its_deadline_rests_on_constant_times() {
    for (flags, is_said) in [("--deadline 25s", true), ("--deadline 60s --set latency.cv=0.5", false)] {
        let caption = caption_lines(&optimal_figure(flags)).join(" ");
        assert_eq!(caption.contains("task times never vary"), is_said, "{caption}");
    }
}

#[test]
fn optimal_figure_says_that_no_team_is_on_time_although_its_mean_is() {
    // With eight agents, 43 % of the runs have no error and take 10 s. The mean is about 16 s.
    let folder = TempDir::new().expect("a folder");
    let command = "optimal --tasks 8 --latency 10s --error-rate 0.1 -n 4,8 --deadline 19s --svg best.svg";
    brooks(command).within(&folder).run().exits(1);

    let figure = std::fs::read_to_string(folder.path().join("best.svg")).expect("a figure").replace('\u{a0}', " ");
    assert!(title(&figure).starts_with("No team was shown to meet a deadline of 19.0 s; the closest is"), "{figure}");
    assert!(figure.contains(">95 % quantile<"), "{figure}");
}

#[test]
fn optimal_figure_plots_sizes_if_the_costs_hardly_differ() {
    let figure = optimal_figure("--output-tokens 1000 --set prices.input=0 --set prices.output=10");
    assert_eq!(title(&figure), "Use 8 agents: 10.0 s and $0.080 a run");
    assert!(figure.contains(">agents") && !figure.contains("cost of a run"), "{figure}");
}

#[test]
fn plateau_has_a_tick_above_it() {
    let figure = fitted("clients,rps\n1,50\n4,200\n16,800\n32,1600\n64,1590\n128,1610\n256,1600\n");
    assert!(figure.contains(">2,000<"), "{figure}");
}

#[test]
fn optimal_figure_shades_the_costs_above_a_budget() {
    // Each attempt costs one cent, and only conflicts add attempts.
    let job = "--conflict-probability 0.3 --output-tokens 1000 --set prices.input=0 --set prices.output=10";
    for (budget, is_shaded) in [("0.10", true), ("1.00", false)] {
        let figure = optimal_figure(&format!("{job} --budget {budget}usd"));
        assert_eq!(figure.contains(&format!(">over the budget of ${budget}<")), is_shaded, "{figure}");
    }
}

#[test]
fn gunthers_prediction_is_drawn_once_in_every_layout() {
    for axes in ["0.2", "0.1,0.2", "0.1,0.2 --serial 10%,20%"] {
        let command = format!("sweep --tasks 20 --latency 10s -n 1,2,4,8 --conflict-probability {axes}");
        let figure = saved("", &[&command]).figure;
        assert_eq!(panels(&figure).iter().filter(|panel| panel.contains(">Gunther")).count(), 1, "{figure}");
    }
}

#[test]
fn axes_fit_a_curve_that_a_limit_keeps_far_below_its_law() {
    let input = "workload: {tasks: 32}\nteam: {profile: {latency: 10s}}\nservers: [{slots: 2}]";
    // The larger size makes the axes logarithmic.
    for largest in [32, 256] {
        let figure = saved(input, &[&format!("sweep input.yaml -n 1,2,4,8,{largest}")]).figure;
        assert!(figure.contains(">2x<") && !figure.contains(">10x<"), "{figure}");
        assert!(figure.contains(&format!("linear speedup {largest}x at {largest}")), "{figure}");
    }
}
