//! Counts that are typed with commas between their thousands, in places where a comma also separates values.

/// In `2,500`, the second value is so many times the first that the text may well be one number. Lists such as `50,500`
/// and `10,200` stay within this factor.
const UNLIKELY_STEP: u64 = 20;

/// What the commas in a text such as `10,000` most likely mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DigitGroups {
    /// A group starts with 0, as in `10,000`, so the text can only be this number.
    Number(u64),
    /// The text is a valid list of two values, but an odd one, such as `2,500`. It may mean this number.
    OddList(u64),
    /// The text is an ordinary list, such as `50,500`, although it could be read as this number.
    List(u64),
}

impl DigitGroups {
    /// Returns `None` unless the text has the form of a number with commas between its thousands.
    pub fn read(text: &str) -> Option<DigitGroups> {
        let (first, rest) = text.trim().split_once(',')?;
        let groups: Vec<&str> = rest.split(',').collect();
        let has_form = (1..=3).contains(&first.len())
            && !first.starts_with('0')
            && is_digits(first)
            && groups.iter().all(|group| group.len() == 3 && is_digits(group));
        if !has_form {
            return None;
        }

        let number: u64 = text.trim().replace(',', "").parse().ok()?;
        if groups.iter().any(|group| group.starts_with('0')) {
            return Some(DigitGroups::Number(number));
        }
        let is_odd = groups.len() == 1 && number % 1000 > UNLIKELY_STEP * (number / 1000);
        Some(if is_odd { DigitGroups::OddList(number) } else { DigitGroups::List(number) })
    }

    /// Returns true for text that can follow a comma inside a number, such as `500` or `000/min`.
    pub fn starts_with_group(text: &str) -> bool {
        text.bytes().take_while(u8::is_ascii_digit).count() == 3
    }
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
