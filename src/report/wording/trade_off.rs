//! The sentences that replace the advice if more agents keep helping: a few sizes, and what would settle the choice.

use crate::experiment::size_search::{AgentDemand, LongCalls, ShownSize, StatedCapacity, TradeOff};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::wording::causes;
use crate::report::wording::conditions::capitalised;

/// A trade-off with the words of its command.
pub(in crate::report) struct TradeOffWords<'a> {
    pub(in crate::report) trade_off: &'a TradeOff,
    /// What the sizes count: `agent` or `worker`.
    pub(in crate::report) member: &'static str,
    /// What the sizes are of: `team` or `pool`.
    pub(in crate::report) group: &'static str,
    /// The clause under which the trade-off holds, such as `with lead_dynamic`.
    pub(in crate::report) scope: Option<String>,
    /// False if the costs rest only on defaults.
    pub(in crate::report) quotes_cost: bool,
    /// The cost of a recording whose models or prices were changed.
    pub(in crate::report) recorded_cost: Option<f64>,
}

impl<'a> TradeOffWords<'a> {
    /// `kind` names the kind of team, such as its architecture. It is empty if no other kind was tried.
    pub(in crate::report) fn of_agents(trade_off: &'a TradeOff, kind: &str, quotes_cost: bool) -> TradeOffWords<'a> {
        let scope = (!kind.is_empty()).then(|| format!("with {kind}"));
        TradeOffWords { trade_off, member: "agent", group: "team", scope, quotes_cost, recorded_cost: None }
    }

    /// Returns the sizes with their figures, what a provider's limit has to do with them, and how to get one size.
    pub(in crate::report) fn lines(&self) -> Vec<String> {
        let mut sizes = Vec::new();
        if self.trade_off.is_within_budget {
            sizes.push(format!("Even {} stay within the budget.", plural(self.trade_off.doubled_size, self.member)));
        }
        sizes.push(format!("{}.", self.sizes()));
        sizes.extend(self.common_cost());
        sizes.extend(self.caps());
        [Some(sizes.join(" ")), self.limit(), Some(self.how_to_settle())].into_iter().flatten().collect()
    }

    /// Returns "More agents keep helping: 4 take 27m 05s, 16 take 6m 50s, and 64 take 1m 45s".
    pub(in crate::report) fn sizes(&self) -> String {
        let mut teams: Vec<String> = self.trade_off.teams.iter().map(|team| self.size(team)).collect();
        if let [_, .., last] = &mut teams[..] {
            last.insert_str(0, "and ");
        }
        let scope = self.scope.as_ref().map_or_default(|clause| format!("{clause}, "));
        capitalised(&format!("{scope}more {}s keep helping: {}", self.member, teams.join(", ")))
    }

    fn size(&self, team: &ShownSize) -> String {
        let time = format!("{} take {}", team.row.agents, number::seconds(team.seconds));
        match team.cost() {
            Some(cost) if self.quotes_each_cost() => format!("{time} for {}", number::money(cost)),
            _ => time,
        }
    }

    fn quotes_each_cost(&self) -> bool {
        self.quotes_cost && self.trade_off.has_different_costs()
    }

    fn common_cost(&self) -> Option<String> {
        if !self.quotes_cost || self.quotes_each_cost() {
            return None;
        }
        let cost = number::money(self.trade_off.largest().cost()?);
        let is_exact = self.trade_off.teams.iter().filter_map(ShownSize::cost).all(|own| number::money(own) == cost);
        let recorded = self.recorded_cost.map(number::money).filter(|recorded| *recorded != cost);
        let comparison = recorded.map_or_default(|recorded| format!(", versus {recorded} as recorded"));
        Some(format!("Each {} costs {}{cost}{comparison}.", self.group, if is_exact { "" } else { "about " }))
    }

    fn caps(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if let Some(seconds) = self.trade_off.serial_seconds {
            sentences.push(format!("The serial work caps the gain, as it alone takes {}.", number::seconds(seconds)));
        }
        if let Some(share) = self.trade_off.conflict_share() {
            let team = plural(self.trade_off.largest().row.agents, self.member);
            sentences.push(format!("With {team}, conflicts waste {} of the attempts.", number::whole_percent(share)));
        }
        sentences
    }

    fn limit(&self) -> Option<String> {
        if let Some(StatedCapacity { cause, agents }) = &self.trade_off.capacity {
            let name = causes::name(cause);
            return Some(match agents {
                Some(agents) => {
                    let team = plural(number::count(agents.round() as u64), self.member);
                    format!("It would take about {team} to be held back by {name}.")
                }
                None => format!("No {} is held back by {name}.", self.group),
            });
        }

        let AgentDemand { requests, tokens, long_calls } = self.trade_off.demand?;
        let opening = format!("A provider's limit may set the size, as each {}", self.member);
        let Some(LongCalls { seconds, of_largest }) = long_calls else {
            let tokens = tokens.map_or_default(|tokens| format!(" and {} tokens", number::tokens(tokens)));
            return Some(format!("{opening} needs {}{tokens} a minute.", fractional_requests(requests)));
        };

        let size = tokens.map_or_default(|tokens| format!(" of {} tokens", number::tokens(tokens)));
        Some(format!(
            "{opening} sends a request{size} every {}. For {}, that is {} a minute, after {} at the start.",
            number::seconds(seconds),
            plural(self.trade_off.largest().row.agents, self.member),
            amounts(of_largest.sustained_requests, of_largest.sustained_tokens),
            plural(number::count(of_largest.requests_per_minute), "request")
        ))
    }

    pub(in crate::report) fn how_to_settle(&self) -> String {
        let mut options = Vec::new();
        if self.trade_off.capacity.is_none() {
            let has_tokens = self.trade_off.demand.is_some_and(|demand| demand.tokens.is_some());
            options.push(if has_tokens { "--rate-limit requests=N,tokens=N" } else { "--rate-limit N" });
        }
        if self.quotes_each_cost() {
            options.push("--budget COST");
        }
        let others = if options.is_empty() { String::new() } else { format!("{} or ", options.join(", ")) };
        format!("To get one {}, add {others}--deadline TIME.", self.group)
    }
}

/// Returns "64 requests and 450 k tokens".
pub(in crate::report) fn amounts(requests: u64, tokens: Option<u64>) -> String {
    let requests = plural(number::count(requests), "request");
    match tokens {
        Some(tokens) => format!("{requests} and {} tokens", number::tokens(tokens as f64)),
        None => requests,
    }
}

/// Returns "1.3 requests" or "20 requests". A reader multiplies this by a team's size, so small rates keep a decimal.
fn fractional_requests(requests: f64) -> String {
    let tenths = (requests * 10.0).round() as u64;
    let is_single_digit = tenths / 100 == 0;
    if is_single_digit && !tenths.is_multiple_of(10) {
        format!("{requests:.1} requests")
    } else {
        plural(number::count(requests.round() as u64), "request")
    }
}
