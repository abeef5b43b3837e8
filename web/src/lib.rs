//! Playground of brooks: answers to the questions of a page, as WebAssembly.
//!
//! A question and its answer are JSON texts ([`question::Question`]). [`answer::answer`] turns one into the other, and
//! only reports its [`progress`] meanwhile; `boundary` passes them between JavaScript and this module. Several copies of the module can share the points of a
//! curve ([`points`]).

mod adversary;
mod answer;
mod boundary;
mod catalogue;
mod changes;
mod command;
mod controls;
mod curve;
mod dropped;
mod failure;
mod forecast;
mod invariant;
mod job;
mod latency;
mod logs;
mod page;
mod points;
mod progress;
mod question;
mod race;
mod rate_limit;
mod run;
mod saved;
mod scene;
mod screen;
mod setup;
mod stated;
mod timings;
