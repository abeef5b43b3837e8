//! Votes that are correlated.

/// Probability that the next voter is right, given that `right` of the earlier `votes` were right. This is Polya's
/// urn: it begins with a weight of 1 / rho - 1, of which a proportion `p` is right, and each vote adds a weight of 1.
pub fn urn(p: f64, rho: f64, right: f64, votes: f64) -> f64 {
    let weight = 1.0 / rho - 1.0;
    // With `rho` = 1, the urn is empty before the first vote.
    if weight + votes > 0.0 { (weight * p + right) / (weight + votes) } else { p }
}
