//! Time from the text of a plan to its advice, with default settings. The targets are 1 s for 50 tasks and 10 s for 500,
//! and 2 s for 50 tasks under a quota, review and tests.

use std::fmt::Write as _;
use std::hint::black_box;

use brooks::internal::experiment::advice::AdviceGoal;
use brooks::internal::plan::{Plan, ReadOptions};
use brooks::internal::prediction::forecast::Forecast;
use brooks::internal::scenario::PlanSettings;
use criterion::{Criterion, SamplingMode, criterion_group, criterion_main};

/// A plan that is wide enough for every team size to be tried, and whose tasks share files.
fn plan_text(tasks: usize) -> String {
    let mut text = "id,depends_on,files\nt0,,\n".to_owned();
    for task in 1..tasks {
        let _ = writeln!(text, "t{task},t{} t{},own{task}.rs shared{}.rs", task / 2, task / 5, task % 11);
    }
    text
}

fn forecasts(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("forecast");
    group.sample_size(10).sampling_mode(SamplingMode::Flat);
    let (free, mut limited) = (PlanSettings::default(), PlanSettings::default());
    (limited.review_seconds, limited.ci_seconds) = (Some(300.0), Some(120.0));
    limited.quotas = vec!["5h=40usd".parse().expect("a quota")];
    for (tasks, suffix, settings) in [(50, "", &free), (500, "", &free), (50, " with limits", &limited)] {
        let text = plan_text(tasks);
        group.bench_function(format!("{tasks} tasks{suffix}"), |bencher| {
            bencher.iter(|| {
                let plan = Plan::parse("plan.csv", black_box(text.as_bytes()), ReadOptions::default()).expect("a plan");
                Forecast::new(&plan, settings, AdviceGoal::default()).expect("a forecast")
            });
        });
    }
}

criterion_group!(benches, forecasts);
criterion_main!(benches);
