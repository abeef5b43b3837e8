//! Tests of `src/report`.

mod advice_grounds;
mod answer_pages;
mod answers;
mod application;
mod architectures;
mod choice_screens;
mod consistent_screens;
mod critical_path;
mod diagrams;
mod findings;
mod fit_screen;
mod law_lines;
mod lesson_causes;
mod lesson_exercises;
mod lesson_guesses;
mod paper_figures;
mod prediction_screen;
mod run_screen;
mod screen;
mod search_verdicts;
mod seeds;
mod step_shares;
mod studies;
mod tradeoffs;
mod waste;
