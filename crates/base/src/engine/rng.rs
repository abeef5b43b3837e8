//! Random streams that depend on what a draw is for, never on the number of earlier draws.
//!
//! A stream is identified by the seed, the replication (one run of a scenario), a purpose and an entity, such as a
//! task or an agent. For example, the second start of a task gets the same random noise for every team size
//! and architecture, so comparisons are paired (common random numbers). Adding a draw, a point of a sweep or an
//! observer changes no other draw.
//!
//! One `ChaCha8` block per replication gives one 64-bit key per [`Purpose`]. A [`Stream`] mixes that key with the
//! entity by two folded multiplications. It then runs wyrand, a counter-based generator with 64 bits of state. Opening
//! a stream costs about as much as one draw. Statistical tests: `tests/it/engine/random_streams.rs` and
//! docs/model/accuracy.md.

use rand::{Rng, SeedableRng};
use rand_chacha::ChaCha8Rng;

/// What a stream is used for. The discriminant is the index of the purpose's key in `Keys`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(usize)]
pub enum Purpose {
    /// Latency of a call. There is one stream for each time that a task is started.
    Latency,
    /// Faults in the result of a task. There is one stream for each attempt at the task whose result is committed.
    Fault,
    /// Failures while an agent works, such as crashes and provider outages. There is one stream for each step, attempt,
    /// call or outage.
    Mishap,
    /// Random effects. There is one stream for each agent, round or run.
    RandomEffect,
    /// Random choices of an architecture, and batch sizes. There is one stream for each step of an agent.
    Choice,
    /// Service times at a shared resource. There is one stream for each customer of a resource.
    Service,
    /// Calls of idle agents. There is one stream for each step of an agent.
    Idle,
    /// Generated workloads.
    Workload,
}

/// The number of variants of `Purpose`.
const PURPOSES: usize = 8;
/// The number of blocks that the vectorised `ChaCha8` computes in one call, a "refill". Each replication takes one
/// block, so neighbouring replications share a refill.
const REPLICATIONS_PER_REFILL: u64 = 4;
/// The number of 32-bit words in a block of `ChaCha8`.
const WORDS_PER_BLOCK: u128 = 16;

/// Odd constants that scramble the inputs of `fold`.
const MIX: [u64; 3] = [0xa076_1d64_78bd_642f, 0xe703_7ed1_a0b4_28db, 0x8ebc_6af0_9c88_c6e3];
/// Increment of the state of wyrand (public domain, Wang Yi).
const STEP: u64 = 0x2d35_8dcc_aa6c_78a5;
/// Constant of the output function of wyrand.
const OUTPUT_MASK: u64 = 0x8bb8_4b93_962e_acc9;

/// Multiplies two numbers and returns the XOR of the two halves of the 128-bit product.
#[inline]
const fn fold(a: u64, b: u64) -> u64 {
    let product = (a as u128).wrapping_mul(b as u128);
    (product as u64) ^ ((product >> 64) as u64)
}

/// Returns a 64-bit key for a name, the same on every platform and in every version.
pub const fn key_of(name: &str) -> u64 {
    let bytes = name.as_bytes();
    let mut state = fold(MIX[0] ^ bytes.len() as u64, MIX[1]);

    // The bytes are mixed in as little-endian words of eight; the last word may be shorter.
    let mut word = 0;
    let mut at = 0;
    while at < bytes.len() {
        word |= (bytes[at] as u64) << (at % 8 * 8);
        at += 1;
        if at % 8 == 0 || at == bytes.len() {
            state = fold(state ^ word ^ MIX[2], STEP ^ state);
            word = 0;
        }
    }
    state
}

/// Keys of one replication, one per purpose.
#[derive(Clone, Copy, Debug, Default)]
pub struct Keys([u64; PURPOSES]);

impl Keys {
    /// Returns the keys of `replication` under `seed`. [`KeySource`] is cheaper for many replications in turn.
    pub fn new(seed: u64, replication: u64) -> Keys {
        KeySource::new(seed).keys(replication)
    }

    /// Opens the stream of `entity`.
    #[inline]
    pub fn stream(&self, purpose: Purpose, entity: u64) -> Stream {
        let key = self.0[purpose as usize];
        let mixed = fold(entity ^ MIX[0], key ^ MIX[1]);
        Stream { state: fold(mixed ^ MIX[2], key) }
    }

    /// Opens the stream of an entity named by a key and an ordinal: a task and the number of its attempt.
    #[inline]
    pub fn stream_nth(&self, purpose: Purpose, key: u64, ordinal: u64) -> Stream {
        self.stream(purpose, key.wrapping_add(ordinal.wrapping_mul(MIX[1])))
    }
}

/// Generator of the keys of replications, four at a time.
#[derive(Clone, Debug)]
pub struct KeySource {
    cipher: ChaCha8Rng,
    /// The number of the refill that `keys` holds, or `u64::MAX` before the first refill.
    refill: u64,
    /// The keys of the replications of that refill.
    keys: [Keys; REPLICATIONS_PER_REFILL as usize],
}

impl KeySource {
    /// Returns the source of all replications under `seed`.
    pub fn new(seed: u64) -> KeySource {
        // The cipher's key is the seed, which overwrites the eight dots, followed by a fixed label.
        let mut key = *b"........brooks replication keys\x01";
        key[..8].copy_from_slice(&seed.to_le_bytes());
        KeySource {
            cipher: ChaCha8Rng::from_seed(key),
            refill: u64::MAX,
            keys: [Keys::default(); REPLICATIONS_PER_REFILL as usize],
        }
    }

    /// Returns the keys of `replication`: block `replication` of the key stream.
    #[inline]
    pub fn keys(&mut self, replication: u64) -> Keys {
        let refill = replication / REPLICATIONS_PER_REFILL;
        if refill != self.refill {
            self.compute_keys(refill);
        }
        self.keys[(replication % REPLICATIONS_PER_REFILL) as usize]
    }

    /// Fills `keys` with the blocks of this refill.
    #[cold]
    fn compute_keys(&mut self, refill: u64) {
        let first_block = u128::from(refill) * u128::from(REPLICATIONS_PER_REFILL);
        self.cipher.set_word_pos(first_block * WORDS_PER_BLOCK);
        for keys in &mut self.keys {
            for key in &mut keys.0 {
                *key = self.cipher.next_u64();
            }
        }
        self.refill = refill;
    }
}

/// Sequence of independent draws of one entity.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stream {
    state: u64,
}

impl Stream {
    /// Returns the next 64 random bits.
    #[inline]
    pub fn bits(&mut self) -> u64 {
        self.state = self.state.wrapping_add(STEP);
        fold(self.state, self.state ^ OUTPUT_MASK)
    }

    /// Looks ahead without advancing the stream: `nth(0)` is the value that the next call of `bits` would return.
    #[inline]
    pub fn nth(&self, index: u64) -> u64 {
        let state = self.state.wrapping_add(STEP.wrapping_mul(index + 1));
        fold(state, state ^ OUTPUT_MASK)
    }

    /// Returns bits that identify the stream, without a draw.
    #[inline]
    pub fn tag(self) -> u64 {
        self.state
    }

    /// Returns a whole number below `bound`, uniform to within 2^-32.
    #[inline]
    pub fn below(&mut self, bound: u32) -> u32 {
        // Multiplying and shifting scales 32 random bits to the range, without a division.
        let random = self.bits() >> 32;
        ((random * u64::from(bound)) >> 32) as u32
    }

    /// Returns a number in [0, 1) with 53 random bits.
    #[inline]
    pub fn uniform(&mut self) -> f64 {
        unit(self.bits())
    }

    /// Returns a standard normal draw by inversion.
    pub fn normal(&mut self) -> f64 {
        crate::engine::math::normal_quantile(open_unit(self.bits()))
    }
}

/// Returns random bits as a number in [0, 1).
#[inline]
pub fn unit(bits: u64) -> f64 {
    // An `f64` has 53 significant bits, so the highest 53 bits convert exactly.
    (bits >> 11) as f64 * (1.0 / (1u64 << 53) as f64)
}

/// Returns random bits as a number in (0, 1), both ends excluded.
#[inline]
pub fn open_unit(bits: u64) -> f64 {
    // The highest 52 bits select one of 2^52 equal intervals, and the result is its midpoint.
    ((bits >> 12) as f64 + 0.5) * (1.0 / (1u64 << 52) as f64)
}

/// Bernoulli distribution, sampled by comparison of random bits with a threshold.
///
/// Probability 0 never happens and takes no draw; probability 1 always happens.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Bernoulli(u64);

impl Bernoulli {
    /// Returns the distribution with probability `p`, clamped to [0, 1].
    #[inline]
    pub fn new(p: f64) -> Bernoulli {
        // The threshold is scaled to 2^63, because 2^64 (for probability 1) would not fit. `happens` therefore
        // compares only 63 random bits.
        Bernoulli((p.clamp(0.0, 1.0) * (1u64 << 63) as f64) as u64)
    }

    /// Returns true if the probability is above 0.
    #[inline]
    pub const fn is_possible(self) -> bool {
        self.0 != 0
    }

    /// Returns true if the probability is 1.
    pub const fn is_certain(self) -> bool {
        self.0 == 1 << 63
    }

    /// Returns the outcome for these random bits.
    #[inline]
    pub const fn happens(self, bits: u64) -> bool {
        (bits >> 1) < self.0
    }

    /// Returns the outcome of the draw numbered `index`; takes no draw at probability 0.
    #[inline]
    pub fn sample_at(self, draws: Stream, index: u64) -> bool {
        self.is_possible() && self.happens(draws.nth(index))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_keys_of_a_replication_do_not_depend_on_the_order_of_access() {
        let mut source = KeySource::new(42);
        let forward: Vec<_> = (0..9).map(|r| source.keys(r).0).collect();
        for r in (0..9).rev() {
            assert_eq!(source.keys(r).0, forward[r as usize]);
            assert_eq!(Keys::new(42, r).0, forward[r as usize]);
        }
        assert_ne!(forward[0], forward[1]);
        assert_ne!(Keys::new(43, 0).0, forward[0]);
    }

    #[test]
    fn draws_match_the_golden_values() {
        // A change here changes every result and needs a new model version.
        let mut stream = Keys::new(42, 0).stream(Purpose::Latency, key_of("task-1"));
        assert_eq!([stream.bits(), stream.bits()], GOLDEN);
    }
    const GOLDEN: [u64; 2] = [66_905_291_367_720_319, 8_192_994_031_861_591_624];

    #[test]
    fn nth_matches_sequential_draws() {
        let stream = Keys::new(1, 2).stream(Purpose::Fault, 3);
        let mut walked = stream;
        for index in 0..5 {
            assert_eq!(walked.bits(), stream.nth(index));
        }
    }

    #[test]
    fn bernoulli_is_exact_at_zero_and_one() {
        assert!(!Bernoulli::new(0.0).happens(0));
        assert!(Bernoulli::new(1.0).happens(u64::MAX));
        assert!(Bernoulli::new(0.5).happens(u64::MAX / 2 - 1) && !Bernoulli::new(0.5).happens(u64::MAX / 2 + 2));
    }
}
