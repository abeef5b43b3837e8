//! Forecasts a plan and picks the cheapest team that meets a deadline: `cargo run --example forecast`.

use brooks::{AdviceGoal, Forecast, Plan, PlanSettings, Problems, ReadOptions, headline};

fn main() -> Result<(), Problems> {
    let plan = Plan::parse("web-shop.md", include_bytes!("../scenarios/plans/web-shop.md"), ReadOptions::default())?;

    let mut settings = PlanSettings::default();
    settings.max_agents = Some(4);
    let mut goal = AdviceGoal::default();
    goal.deadline = Some(2.0 * 3600.0);

    let forecast = Forecast::new(&plan, &settings, goal)?;
    println!("{}\n", headline(&forecast).join("\n"));
    for team in forecast.teams() {
        println!("{} {:<10} p90 {:>3.0} min", team.agents, team.architecture, team.time_s.p90 / 60.0);
    }
    println!("\ncritical path: {}", forecast.schedule().critical_path().join(" -> "));
    Ok(())
}
