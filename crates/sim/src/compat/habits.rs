//! Keeps [`Habits`] inside a [`LearnedPolicy`].
//!
//! A policy either follows recorded trajectories, or draws its replies from habits, which are a few rates and times.
//! `Profile` and `LearnedPolicy` are part of the released API and cannot gain a field for the habits.
//!
//! The habits are therefore stored in the field `names`. That field normally holds file keys, which serve to choose
//! among trajectories, and a policy of habits has no trajectories. For each model, `names` holds `MARKER` and then
//! three words for each value above zero: the value's index in `Habits::values_mut`, its high bits and its low bits.
//! Only this file knows the encoding.

use std::sync::Arc;

use crate::team::Habits;
use crate::team::learned_policy::{CallModel, LearnedPolicy};
use crate::team::profile::Profile;

/// Real file keys are sorted, so they never start like this.
const MARKER: [u32; 2] = [u32::MAX, 0];

impl LearnedPolicy {
    /// Returns the policy of one model with these habits.
    #[doc(hidden)]
    pub fn of_habits(model: &str, habits: &Habits) -> LearnedPolicy {
        let (call_model, words) = encode(*habits);
        LearnedPolicy {
            call_models: vec![call_model],
            models: vec![model.to_owned()],
            names: vec![words],
            ..LearnedPolicy::default()
        }
    }

    /// Returns the habits of each model; the iterator is empty if the policy follows trajectories.
    #[doc(hidden)]
    pub fn habits(&self) -> impl Iterator<Item = Habits> {
        self.call_models.iter().zip(&self.names).filter_map(|(call_model, words)| decode(call_model, words))
    }
}

impl Profile {
    /// Returns true if the profile's agents draw their replies from habits.
    #[doc(hidden)]
    pub fn has_habits(&self) -> bool {
        self.learned_policy.as_ref().is_some_and(|policy| policy.habits().next().is_some())
    }

    /// Edits the habits of each of its models, if it has any.
    #[doc(hidden)]
    pub fn edit_habits(&mut self, edit: impl Fn(&mut Habits)) {
        if !self.has_habits() {
            return;
        }
        let Some(policy) = self.learned_policy.as_mut().map(Arc::make_mut) else { return };
        for (call_model, words) in policy.call_models.iter_mut().zip(&mut policy.names) {
            if let Some(mut habits) = decode(call_model, words) {
                edit(&mut habits);
                (*call_model, *words) = encode(habits);
            }
        }
    }
}

/// Splits habits into their call model and the words that encode their other values.
fn encode(mut habits: Habits) -> (CallModel, Vec<u32>) {
    let call_model = CallModel { files_a_reply: habits.files_per_reply(), ..habits.call };
    // The call model is stored separately, so its values need no words.
    habits.call = CallModel::default();

    let mut words = MARKER.to_vec();
    for (index, (_key, value)) in (0..).zip(habits.values_mut()) {
        // Zeros are left out, so that a new habit does not change the identity of stored baselines.
        if *value > 0.0 {
            let bits = value.to_bits();
            words.extend([index, (bits >> 32) as u32, bits as u32]);
        }
    }
    (call_model, words)
}

/// Reverses `encode`. Returns `None` if the words do not encode habits.
fn decode(call_model: &CallModel, words: &[u32]) -> Option<Habits> {
    let (entries, _) = words.strip_prefix(&MARKER)?.as_chunks::<3>();

    let mut habits = Habits { call: *call_model, ..Habits::default() };
    let mut values = habits.values_mut();
    for &[index, high_bits, low_bits] in entries {
        let (_key, value) = values.get_mut(index as usize)?;
        **value = f64::from_bits((u64::from(high_bits) << 32) | u64::from(low_bits));
    }
    Some(habits)
}
