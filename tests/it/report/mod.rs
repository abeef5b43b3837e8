//! Tests of `src/report`.

mod answers;
mod application;
mod findings;
mod lesson_exercises;
mod screen;
mod seeds;
mod studies;
