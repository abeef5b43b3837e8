//! Reads the key `team` into a template from which a team of any size can be made.
//!
//! A team starts with the listed members, the lead first. Agents with the team's default profile fill the other places.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::scenario::default_profile::{TEAM_PROFILE, team_profile};
use crate::scenario::key::MAX_AGENTS;
use crate::scenario::logged_load::LoggedLoad;
use crate::scenario::resolver::{GivenKey, Resolver};
use crate::scenario::sections::profile::{ResolvedProfile, ScenarioPrices};
use crate::scenario::syntax::node::Node;
use crate::team::tool_loop::ToolLoop;
use crate::team::{Agent, Role};

/// Template of a team of any size.
#[derive(Clone)]
pub(in crate::scenario) struct TeamTemplate {
    size: u32,
    profile: ResolvedProfile,
    members: Vec<Member>,
}

#[derive(Clone)]
struct Member {
    count: u32,
    name: Option<String>,
    role: Role,
    profile: ResolvedProfile,
    skills: Vec<String>,
}

/// Returns the team size, if the value is a valid size.
pub(in crate::scenario) fn size_of(node: &Node) -> Option<u32> {
    let size = node.whole().filter(|&size| (1..=i128::from(MAX_AGENTS)).contains(&size))?;
    u32::try_from(size).ok()
}

impl TeamTemplate {
    /// Returns the default size.
    pub(in crate::scenario) fn size(&self) -> u32 {
        self.size
    }

    /// Returns a team of this size. If there are more members than that, the first ones are taken.
    pub(in crate::scenario) fn agents(&self, size: u32) -> Vec<Agent> {
        let size = size as usize;
        let mut agents: Vec<Agent> = Vec::with_capacity(size);
        let has_lead = self.members.first().is_some_and(|member| member.role == Role::Lead);
        // Agents other than the lead are numbered from 1.
        let default_name = |index: usize| format!("agent {}", if has_lead { index } else { index + 1 });

        for member in &self.members {
            for number in 1..=member.count {
                if agents.len() == size {
                    return agents;
                }
                let name = match &member.name {
                    Some(name) if member.count == 1 => name.clone(),
                    Some(name) => format!("{name} {number}"),
                    None if member.role == Role::Lead => "lead".to_owned(),
                    None => default_name(agents.len()),
                };
                let profile = Arc::clone(&member.profile.profile);
                let skills = member.skills.clone();
                agents.push(Agent { name, role: member.role, profile, skills });
            }
        }

        for index in agents.len()..size {
            let name = default_name(index);
            let profile = Arc::clone(&self.profile.profile);
            agents.push(Agent { name, role: Role::Worker, profile, skills: Vec::new() });
        }
        agents
    }

    /// Returns the tool loop of each listed member in a team of this size. If the team has further agents, one last
    /// entry holds the tool loop that they all share.
    pub(in crate::scenario) fn tool_loops(&self, size: u32) -> Vec<Option<Arc<ToolLoop>>> {
        self.profiles(size).map(|profile| profile.tool_loop.clone()).collect()
    }

    /// Returns the profile of each listed member in a team of this size, and then that of all further agents.
    pub(in crate::scenario) fn profiles(&self, size: u32) -> impl Iterator<Item = &ResolvedProfile> {
        let members = self.members.iter().flat_map(|member| (0..member.count).map(move |_| &member.profile));
        members.chain([&self.profile]).take(size as usize)
    }

    /// Returns the log of each profile in a team of this size that has one, with the number of its agents.
    pub(in crate::scenario) fn logs(&self, size: u32) -> Vec<(LoggedLoad, u32)> {
        let members = self.members.iter().map(|member| (member.profile.log, member.count));
        let mut logs: Vec<(LoggedLoad, u32)> = Vec::new();
        let mut free_places = size;
        for (log, count) in members.chain([(self.profile.log, size)]) {
            let agents = count.min(free_places);
            free_places -= agents;
            if agents == 0 || log == LoggedLoad::default() {
                continue;
            }
            match logs.iter_mut().find(|(earlier, _)| *earlier == log) {
                Some((_, total)) => *total += agents,
                None => logs.push((log, agents)),
            }
        }
        logs
    }

    /// Returns the lifetime of the cache for which the scenario's prices are looked up: that of the first profile that
    /// has a cache and no prices of its own.
    pub(in crate::scenario) fn common_cache_seconds(&self) -> Option<f64> {
        let profiles = self.members.iter().map(|member| &member.profile).chain([&self.profile]);
        let mut without_prices = profiles.filter(|profile| profile.prices.is_none());
        without_prices.find_map(ResolvedProfile::cache_seconds).or(self.profile.cache_seconds())
    }

    /// Returns the profile of the agents that are not listed as members.
    pub(in crate::scenario) fn common_profile(&self) -> &ResolvedProfile {
        &self.profile
    }

    /// Returns the template as it applies in a scenario with these prices, whose tasks have this mean size. `agreement`
    /// is the scenario's key of that name, if the errors are left to a vote.
    pub(in crate::scenario) fn in_scenario(
        &self,
        prices: &ScenarioPrices,
        task_size: f64,
        agreement: Option<&Node>,
    ) -> TeamTemplate {
        let adapt = |profile: &ResolvedProfile| {
            let mut adapted = profile.in_scenario(prices, task_size);
            if let Some(agreement) = agreement {
                adapted.leave_errors_to_vote(agreement.key("difficulty").is_some());
            }
            adapted
        };

        let profile = adapt(&self.profile);
        let mut members = self.members.clone();
        for member in &mut members {
            let has_team_profile = Arc::ptr_eq(&member.profile.profile, &self.profile.profile);
            member.profile = if has_team_profile { profile.clone() } else { adapt(&member.profile) };
        }
        TeamTemplate { size: self.size, profile, members }
    }

    /// Returns the profile keys that apply to no agent of `team`, which was made from this template. Such a key applies
    /// only to a lead, and no lead has the profile that contains it.
    pub(in crate::scenario) fn keys_without_effect(
        &self,
        team: &[Agent],
        has_lead: bool,
    ) -> impl Iterator<Item = &GivenKey> {
        let lead = if has_lead { team.first() } else { None };
        let members = self.members.iter().map(|member| &member.profile);
        let worker_profiles = members
            .chain([&self.profile])
            .filter(move |profile| !profile.lead_only_keys.is_empty() && is_used_only_by_workers(profile, team, lead));
        worker_profiles.flat_map(|profile| profile.lead_only_keys.iter())
    }
}

/// Returns true if some agent of the team has this profile, and the lead does not.
fn is_used_only_by_workers(resolved: &ResolvedProfile, team: &[Agent], lead: Option<&Agent>) -> bool {
    // Agents share the `Arc` of the profile that they were made from.
    let has_profile = |agent: &Agent| Arc::ptr_eq(&agent.profile, &resolved.profile);
    !lead.is_some_and(has_profile) && team.iter().any(has_profile)
}

impl Resolver<'_> {
    /// Resolves the team of the document.
    pub(in crate::scenario) fn team(&mut self) -> TeamTemplate {
        let node = self.root.key("team");
        let profile = self.profile(&team_profile(self.root), TEAM_PROFILE);

        let list = node.and_then(|team| team.key("members")).map_or(&[][..], Node::items);
        let members = self.members(list, &profile);
        let total: u64 = members.iter().map(|member| u64::from(member.count)).sum();

        let size_node = node.and_then(|team| team.key("agents"));
        let size = size_node.and_then(size_of);
        let max_members = size.map_or(MAX_AGENTS, u64::from);
        if total > max_members {
            let line = size_node.or(node).map_or(0, |node| node.line);
            let message = format!("{total} members in a team of {max_members}");
            self.report("team", line, "team.agents", message, "at least the number of members");
        }

        let member_count = u32::try_from(total.clamp(1, MAX_AGENTS)).unwrap_or(1);
        TeamTemplate { size: size.unwrap_or(member_count), profile, members }
    }

    /// Reads the items of `team.members` and puts the lead first. Reports a second lead and repeated names.
    fn members(&mut self, list: &[Node], team_profile: &ResolvedProfile) -> Vec<Member> {
        let mut members = Vec::with_capacity(list.len());
        let mut lead_index = None;
        let mut names = BTreeSet::new();
        for (index, node) in list.iter().enumerate() {
            let path = format!("team.members[{index}]");
            let member = self.member(node, &path, team_profile);

            if member.role == Role::Lead {
                if member.count > 1 || lead_index.is_some() {
                    let message = "a team has at most one lead".to_owned();
                    self.report("team", node.line, &format!("{path}.role"), message, "");
                }
                lead_index.get_or_insert(index);
            }
            if let Some(name) = &member.name
                && !names.insert(name.clone())
            {
                let message = format!("another member has the same name \"{name}\"");
                self.report("team", node.line, &format!("{path}.name"), message, "");
            }
            members.push(member);
        }

        // The lead moves to the front; the others keep their order.
        if let Some(index) = lead_index {
            members[..=index].rotate_right(1);
        }
        members
    }

    fn member(&mut self, node: &Node, path: &str, team: &ResolvedProfile) -> Member {
        let skills = node.key("skills").map_or(&[][..], Node::items);
        Member {
            count: node.key("count").and_then(size_of).unwrap_or(1),
            name: node.key("name").and_then(Node::text).map(ToOwned::to_owned),
            role: if node.key("role").and_then(Node::text) == Some("lead") { Role::Lead } else { Role::Worker },
            profile: match node.key("profile") {
                Some(profile) => self.profile(profile, &format!("{path}.profile")),
                None => team.clone(),
            },
            skills: skills.iter().filter_map(Node::text).map(ToOwned::to_owned).collect(),
        }
    }
}
