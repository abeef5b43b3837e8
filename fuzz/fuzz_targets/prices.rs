#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| brooks_fuzz::files::prices(bytes));
