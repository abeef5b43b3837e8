//! The functions that JavaScript calls. Bytes cross the boundary as an address and a length.
//!
//! JavaScript takes memory with `allocate`, writes a question into it, and passes it to `ask`, which frees it.
//! JavaScript owns the answer until it calls `release`.

use crate::answer;

/// Allocates `length` bytes and returns their address.
#[unsafe(no_mangle)]
extern "C" fn allocate(length: usize) -> *mut u8 {
    Box::into_raw(vec![0_u8; length].into_boxed_slice()).cast()
}

/// Answers a question. The result has the address in its upper half and the length in its lower half.
///
/// # Safety
///
/// `address` must be from `allocate(length)`, and must not be used again.
#[unsafe(no_mangle)]
unsafe extern "C" fn ask(address: *mut u8, length: usize) -> u64 {
    // SAFETY: the caller passes on what `allocate` has returned.
    let question = unsafe { owned(address, length) };
    let answer = answer::answer(&question).into_boxed_slice();
    let length = answer.len() as u64;
    let address = Box::into_raw(answer).cast::<u8>() as usize as u64;
    address << 32 | length
}

/// Frees an answer.
///
/// # Safety
///
/// Both must be from one result of `ask`, and must not be used again.
#[unsafe(no_mangle)]
unsafe extern "C" fn release(address: *mut u8, length: usize) {
    // SAFETY: the caller passes on what `ask` has returned.
    drop(unsafe { owned(address, length) });
}

/// Takes back the ownership of bytes that JavaScript held.
///
/// # Safety
///
/// The bytes must be a boxed slice of this length that nothing else owns.
unsafe fn owned(address: *mut u8, length: usize) -> Box<[u8]> {
    // SAFETY: as promised by the caller.
    unsafe { Box::from_raw(std::ptr::slice_from_raw_parts_mut(address, length)) }
}
