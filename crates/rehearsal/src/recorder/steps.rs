//! Groups calls into *steps*, such as "debater" and "judge", and names each after what sets it apart.
//!
//! The calls of a step have one shape (model, tools and schema), one call path, and system prompts that open alike.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::call::{Call, StepLabel};
use super::event::{Frame, Site};
use super::step_traits::{Traits, distinguishing_names};
use crate::calls::StepChange;

/// If one line of code sends more different system prompts than this, they are data, and all its calls are one step.
pub const MAX_OPENINGS: usize = 12;
const MAX_NAME_CHARACTERS: usize = 100;

/// Returns true if over half of the words agree with which two system prompts open. Each list has no repeats.
pub fn is_same_opening<T: PartialEq>(one: &[T], other: &[T]) -> bool {
    let shared = one.iter().filter(|word| other.contains(word)).count();
    one == other || 2 * shared > one.len().max(other.len())
}

/// The steps as the stand-in of a rehearsal has matched them with the recorded ones.
#[derive(Debug, Default)]
pub struct RehearsedSteps {
    /// The names of all recorded steps, which no new step may take.
    pub recorded_names: Vec<String>,
    /// The recorded step of each group of calls, by the number that the stand-in has sent. `None` for a new step.
    pub groups: Vec<Option<StepLabel>>,
}

/// The steps of a program. A step keeps its name in all runs that are named with the same value of this type.
#[derive(Default)]
pub struct StepNames {
    groups: Vec<Group>,
    /// The groups of each shape and call path.
    places: BTreeMap<(i64, Vec<Frame>), Vec<usize>>,
    used_names: BTreeSet<String>,
}

struct Group {
    first_site: Arc<Site>,
    label: Option<Arc<StepLabel>>,
    is_new: bool,
}

impl StepNames {
    /// Gives each call its step. The calls are in order of start.
    pub(super) fn label(&mut self, calls: &mut [Call], rehearsed: &RehearsedSteps) {
        self.used_names.extend(rehearsed.recorded_names.iter().cloned());
        let recorded: Vec<_> = rehearsed.groups.iter().map(|label| label.clone().map(Arc::new)).collect();
        for site in calls.iter().filter_map(|call| call.site.as_ref()) {
            self.add(site);
        }

        let groups: Vec<Option<usize>> = calls.iter().map(|call| self.group_of(call.site.as_ref()?)).collect();
        for (call, &group) in calls.iter_mut().zip(&groups) {
            let Some(matched) = call.stand_in_group.and_then(|number| recorded.get(number)) else { continue };
            call.step.clone_from(matched);
            if let Some(group) = group.map(|group| &mut self.groups[group]) {
                group.is_new |= matched.is_none();
                group.label = group.label.take().or_else(|| matched.clone());
            }
        }

        let mut traits: BTreeMap<usize, Traits> = BTreeMap::new();
        for (call, group) in calls.iter().zip(&groups) {
            if let Some(group) = *group {
                traits.entry(group).or_insert_with(|| Traits::new(call)).add(call);
            }
        }
        self.name_groups(&traits);
        for (call, group) in calls.iter_mut().zip(groups) {
            if call.step.is_none() {
                call.step = group.and_then(|group| self.groups[group].label.clone());
            }
        }
    }

    fn add(&mut self, site: &Arc<Site>) {
        if self.group_of(site).is_none() {
            self.places.entry((site.shape, site.code.clone())).or_default().push(self.groups.len());
            self.groups.push(Group { first_site: Arc::clone(site), label: None, is_new: false });
        }
    }

    fn group_of(&self, site: &Site) -> Option<usize> {
        let groups = self.places.get(&(site.shape, site.code.clone()))?;
        if groups.len() > MAX_OPENINGS {
            return Some(groups[0]);
        }
        groups.iter().copied().find(|&group| is_same_opening(&self.groups[group].first_site.opening, &site.opening))
    }

    /// Names those of the groups that have no name yet.
    fn name_groups(&mut self, groups: &BTreeMap<usize, Traits>) {
        let sites: Vec<Arc<Site>> = groups.keys().map(|&group| Arc::clone(&self.groups[group].first_site)).collect();
        let code = SharedCode::new(&sites);
        let all_traits: Vec<&Traits> = groups.values().collect();
        for ((&group, traits), site) in groups.iter().zip(&sites) {
            let group = &mut self.groups[group];
            if group.label.is_some() {
                continue;
            }

            let names = distinguishing_names(traits, &all_traits, code.names_for(&site.code));
            let mut names = names.map(|name| name.chars().take(MAX_NAME_CHARACTERS).collect::<String>());
            let name = names.find(|name| !self.used_names.contains(name)).unwrap_or_default();
            self.used_names.insert(name.clone());
            group.label = Some(Arc::new(StepLabel { name, change: group.is_new.then_some(StepChange::New) }));
        }
    }
}

/// How many steps pass through each function and each line.
struct SharedCode<'a> {
    functions: BTreeMap<(&'a str, &'a str), usize>,
    lines: BTreeMap<(&'a str, u32), usize>,
    /// The file from which all steps send their requests. If other code calls it, it only wraps the client.
    sender: Option<&'a str>,
}

impl<'a> SharedCode<'a> {
    fn new(sites: &'a [Arc<Site>]) -> SharedCode<'a> {
        let mut code = SharedCode { functions: BTreeMap::new(), lines: BTreeMap::new(), sender: None };
        for site in sites {
            let functions: BTreeSet<_> = site.code.iter().map(|frame| (&*frame.file, &*frame.function)).collect();
            for function in functions {
                *code.functions.entry(function).or_default() += 1;
            }
            let lines: BTreeSet<_> = site.code.iter().map(|frame| (&*frame.file, frame.line)).collect();
            for line in lines {
                *code.lines.entry(line).or_default() += 1;
            }
        }

        let senders: BTreeSet<&str> = sites.iter().filter_map(|site| Some(&*site.code.first()?.file)).collect();
        if senders.len() == 1 {
            code.sender = senders.first().copied();
        }
        code
    }

    /// Returns the names that only this call path can have, best first: its functions, and then its lines.
    fn names_for(&self, path: &'a [Frame]) -> Vec<String> {
        let wrapper = self.sender.filter(|&file| path.last().is_some_and(|outermost| outermost.file != file));
        let frames: Vec<&Frame> = path.iter().rev().filter(|frame| Some(&*frame.file) != wrapper).collect();

        let mut names = Vec::new();
        for Frame { file, function, .. } in frames.iter().copied().filter(|frame| frame.is_named()) {
            if self.functions[&(&**file, &**function)] == 1 {
                names.extend([function.clone(), format!("{file}:{function}")]);
            }
        }
        for Frame { file, line, .. } in frames {
            if self.lines[&(&**file, *line)] == 1 {
                names.push(format!("{file}:{line}"));
            }
        }
        names
    }
}
