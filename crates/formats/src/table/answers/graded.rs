//! A graded answer, from a table or a log.

/// One graded answer.
#[derive(Clone, Debug)]
pub struct GradedAnswer {
    pub task: String,
    /// `None` if the source names no models.
    pub model: Option<String>,
    /// The settings that distinguish this use of the model from others, as in `temperature=0`; usually empty.
    pub settings: String,
    /// The number of this attempt at the task, if the source numbers them.
    pub attempt: Option<u32>,
    pub is_right: bool,
    /// The text that a vote compares.
    pub text: Option<String>,
    pub usage: AnswerUsage,
}

/// The tokens, time and cost of an answer, as far as they were recorded.
#[derive(Clone, Copy, Debug, Default)]
pub struct AnswerUsage {
    pub input_tokens: Option<f64>,
    /// The parts of the input that were read from the prompt cache, and written to it.
    pub cache_read: Option<f64>,
    pub cache_write: Option<f64>,
    pub output_tokens: Option<f64>,
    pub seconds: Option<f64>,
    pub cost: Option<f64>,
}

impl AnswerUsage {
    /// Returns the sum of the input and output tokens, or `None` if neither was recorded.
    pub fn tokens(&self) -> Option<f64> {
        self.input_tokens.into_iter().chain(self.output_tokens).reduce(|sum, tokens| sum + tokens)
    }

    /// Applies `combine` to the values of each field.
    pub fn combined(all: &[AnswerUsage], combine: impl Fn(Vec<Option<f64>>) -> Option<f64>) -> AnswerUsage {
        let field = |read: fn(&AnswerUsage) -> Option<f64>| combine(all.iter().map(read).collect());
        AnswerUsage {
            input_tokens: field(|usage| usage.input_tokens),
            cache_read: field(|usage| usage.cache_read),
            cache_write: field(|usage| usage.cache_write),
            output_tokens: field(|usage| usage.output_tokens),
            seconds: field(|usage| usage.seconds),
            cost: field(|usage| usage.cost),
        }
    }
}

/// A number within this distance of 0 or 1 is a grade.
const GRADE_TOLERANCE: f64 = 1e-9;
const RIGHT: &[&str] = &["true", "t", "yes", "y", "c", "correct", "right", "pass", "passed", "ok", "wahr", "vrai"];
const WRONG: &[&str] = &["false", "f", "no", "n", "i", "incorrect", "wrong", "fail", "failed", "falsch", "faux"];

/// Returns whether a grade such as `1`, `false` or `C` means right, or `None` if it is neither right nor wrong.
pub(crate) fn grade(text: &str) -> Option<bool> {
    let word = text.trim().to_lowercase();
    match word.replace(',', ".").parse::<f64>() {
        Ok(number) if number.abs() < GRADE_TOLERANCE => Some(false),
        Ok(number) => ((number - 1.0).abs() < GRADE_TOLERANCE).then_some(true),
        Err(_) if RIGHT.contains(&word.as_str()) => Some(true),
        Err(_) => WRONG.contains(&word.as_str()).then_some(false),
    }
}

/// Like [`grade`], for the outcome of an attempt, which may also name the way in which it failed.
pub(super) fn outcome(text: &str) -> Option<bool> {
    let word = text.trim().to_lowercase();
    let is_right = ["success", "succeeded", "solved", "resolved", "accepted"].contains(&word.as_str());
    let names_failure = ["fail", "error", "timeout", "timed", "wrong", "unsolved", "unresolved", "rejected"]
        .iter()
        .any(|failure| word.contains(failure));
    // "no error" is not a failure.
    let is_wrong = names_failure && !word.starts_with("no");

    let named_outcome = if is_right || is_wrong { Some(is_right) } else { None };
    grade(text).or(named_outcome)
}
