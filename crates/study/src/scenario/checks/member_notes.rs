//! Notes on members whose own profile differs from the team's in more than it says.

use crate::problem::Note;
use crate::scenario::syntax::node::Node;

/// The keys without which a profile is fast or free.
const ESSENTIAL: [&str; 4] = ["latency", "tokens", "prices", "tool_loop"];

/// Points out the first member that seems to expect its profile to extend the team's, which it replaces.
pub(in crate::scenario) fn note(root: &Node) -> Option<Note> {
    let members = root.get("team.members")?.items();
    let plain = Node::from("plain");
    let listed: i128 = members.iter().map(|member| member.key("count").and_then(Node::whole).unwrap_or(1)).sum();
    let has_plain_agents = members.iter().any(|member| member.key("profile").is_none())
        || root.get("team.agents").and_then(Node::whole).is_some_and(|agents| agents > listed);
    let team = root.get("team.profile").or(has_plain_agents.then_some(&plain))?;
    members.iter().enumerate().find_map(|(index, member)| {
        let advice = missing(member.key("profile")?, team)?;
        let remark = format!("it replaces the team's profile and inherits nothing; {advice}");
        Some(Note::about("meaning", &format!("team.members[{index}].profile"), remark))
    })
}

/// Says what `own` needs to be like `team`.
fn missing(own: &Node, team: &Node) -> Option<String> {
    if own.text().is_some() || own.key("base").is_some() {
        return None;
    }
    if let Some(base) = team.key("base").unwrap_or(team).text()
        && own.key("tool_loop").is_none()
        && (own.key("latency").is_none() || own.key("tokens").is_none())
    {
        return Some(format!("add base: {base} to keep its latency and tokens"));
    }
    let keys = ESSENTIAL.into_iter().chain(own.key("error_rate").map(|_| "detection"));
    let lost: Vec<&str> = keys.filter(|key| team.key(key).is_some() && own.key(key).is_none()).collect();
    (!lost.is_empty()).then(|| format!("repeat {} there", lost.join(" and ")))
}
