//! Forecasts a plan and picks the cheapest team that meets a deadline: `cargo run --example forecast`.

use brooks::{AdviceGoal, Forecast, Plan, PlanSettings, Problems, ReadOptions, headline};

const PLAN: &str = "\
# Web shop

- [ ] schema: Design the tables in `db/schema.sql` (10 min)
- [ ] layout: Build the page layout in `web/Layout.tsx` (15 min)
- [ ] auth: Sign-up and login in `api/auth.ts` (after: schema; 20 min)
- [ ] catalog: Product listing in `api/catalog.ts` (after: schema; 15 min)
- [ ] checkout: Orders and payments in `api/checkout.ts` (after: auth, catalog; 20 min)
- [ ] pages: Product pages in `web/Shop.tsx` (after: layout, catalog; 20 min)
";

fn main() -> Result<(), Problems> {
    let plan = Plan::parse("web-shop.md", PLAN.as_bytes(), ReadOptions::default())?;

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
