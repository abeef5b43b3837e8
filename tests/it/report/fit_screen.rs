//! The screen of `fit`: an answer in words, bars, and statistics only under `-v`.

use crate::support::binary::brooks;

/// Returns a table of two runs at each size, 0.5 % either side of `seconds`.
fn times(sizes: &[u32], seconds: fn(f64) -> f64) -> String {
    let mut rows = vec!["threads,seconds".to_owned()];
    for &size in sizes {
        rows.extend([0.995, 1.005].map(|noise| format!("{size},{}", noise * seconds(size.into()))));
    }
    rows.join("\n") + "\n"
}

/// Peaks at sqrt(0.95 / 0.0095) = 10 threads, which take 600 * 2.305 / 10 = 138 seconds.
fn gunther(n: f64) -> f64 {
    600.0 * (1.0 + 0.05 * (n - 1.0) + 0.0095 * n * (n - 1.0)) / n
}

fn amdahl(n: f64) -> f64 {
    600.0 * (0.2 + 0.8 / n)
}

fn screen(table: &str, options: &str) -> String {
    brooks(format!("fit - --resamples 20 {options}").trim()).stdin(table.as_bytes()).run().done()
}

#[test]
fn fit_names_the_peak_with_the_noun_of_the_table() {
    let text = screen(&times(&[1, 2, 4, 8, 16, 32], gunther), "");

    assert!(text.starts_with("Use 8 threads: 141 seconds, 4.3 times"), "{text}");
    for part in ["follow Gunther's law", "peaks at 10 threads, with 138 seconds", "σ = 0.05 [", "κ = 0.0095 ["] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("agent"), "{text}");
}

#[test]
fn bars_are_proportional_to_the_speedup() {
    let text = screen(&times(&[1, 2, 4, 8, 16], amdahl), "");

    let bars: Vec<usize> = text.lines().map(|line| line.matches('█').count()).filter(|&cells| cells > 0).collect();
    assert_eq!(bars, [6, 10, 15, 20, 24], "{text}");
}

#[test]
fn statistics_appear_only_in_verbose_output() {
    let table = times(&[1, 2, 4, 8, 16], amdahl);
    let plain = screen(&table, "");
    let verbose = screen(&table, "-v");

    assert_eq!(plain.lines().next(), verbose.lines().next());
    for term in ["AICc", "RSS", "F(1, ", "Karp-Flatt"] {
        assert!(verbose.contains(term) && !plain.contains(term), "{term}: {plain}{verbose}");
    }
}

#[test]
fn answer_carries_its_doubt() {
    for (sizes, opening) in [(&[1, 4, 8, 16][..], "probably follow"), (&[1, 4, 16], "may follow")] {
        let text = screen(&times(sizes, amdahl), "");
        assert!(text.contains(&format!("\nThe measurements {opening} Amdahl's law")), "{text}");
        assert!(text.lines().any(|line| line.starts_with("Doubt ") && line.contains("sizes")), "{text}");
    }
}

#[test]
fn long_table_is_thinned_but_keeps_the_advised_size() {
    let sizes: Vec<u32> = (1..=60).collect();
    let text = screen(&times(&sizes, gunther), "");

    assert!(text.contains("12 of 60 sizes"), "{text}");
    assert!(text.lines().any(|line| line.trim_start().starts_with("7 ") && line.contains('█')), "{text}");
}

#[test]
fn overview_gives_the_reason_for_each_doubt() {
    let text = screen("db,threads,seconds\na,1,600\na,4,240\na,16,150\nb,1,300\nb,4,120\nb,16,75\n", "");
    assert!(
        text.contains("For a, confidence in the law is low: 3 sizes")
            && text.contains("For b, confidence in the law is low"),
        "{text}"
    );
}

#[test]
fn halfway_size_agrees_with_the_table() {
    // The limit is 5.05x, and 4 workers reach 2.5x.
    let table = "workers,seconds\n1,1000\n2,599\n4,398.5\n8,298.25\n";
    let text = brooks("fit -").stdin(table.as_bytes()).run().done();
    assert!(text.contains("at about 4 workers"), "{text}");

    // Half of the limit takes 8.3 workers, just beyond the largest size.
    let table = "workers,seconds\n1,930\n2,515\n4,307.5\n8,203.75\n";
    let text = brooks("fit -").stdin(table.as_bytes()).run().done();
    assert!(text.contains("sizes are too small") && !text.contains("less than half"), "{text}");
}
