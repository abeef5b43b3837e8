//! Numbers as 64 bits, so that fields of different types can be stored in one list.

use crate::engine::Time;

/// A number that converts to 64 bits and back without loss.
pub trait Bits {
    /// Returns the bits of the number.
    fn bits(&self) -> u64;
    /// Replaces the number by the one with these bits.
    fn set_bits(&mut self, bits: u64);
}

impl Bits for u32 {
    fn bits(&self) -> u64 {
        u64::from(*self)
    }

    fn set_bits(&mut self, bits: u64) {
        *self = u32::try_from(bits).unwrap_or(u32::MAX);
    }
}

impl Bits for u64 {
    fn bits(&self) -> u64 {
        *self
    }

    fn set_bits(&mut self, bits: u64) {
        *self = bits;
    }
}

impl Bits for f64 {
    fn bits(&self) -> u64 {
        self.to_bits()
    }

    fn set_bits(&mut self, bits: u64) {
        *self = f64::from_bits(bits);
    }
}

impl Bits for Time {
    fn bits(&self) -> u64 {
        self.as_us()
    }

    fn set_bits(&mut self, bits: u64) {
        *self = Time::from_us(bits);
    }
}
