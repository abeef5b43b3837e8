//! What a screen states does not change with the seed.

use crate::support::binary::brooks;

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_the_advice_for_the_teams_scenario_is_stable_across_seeds() {
    for seed in [4, 7] {
        let screen = brooks(&format!("sweep teams --axis scaling=fixed --seed {seed}")).run().done();
        assert!(screen.starts_with("Use 3 to 16 agents: fewer with shorter tasks or more conflicts."), "{screen}");
        assert!(screen.replace('\n', " ").contains("attempts lost to conflicts use up the rate limit"), "{screen}");
    }
}
