# The entries in which the table of 0.3.0 differs from the next one; null where it had none.
# From LiteLLM (github.com/BerriAI/litellm, MIT).
date: 2026-12-25
models:
  claude-opus-5-6: null
  claude-sonnet-5-6: null
  gpt-4.1: { input: 2, cached_input: 0.5, output: 8 }
  gpt-4.1-mini: { input: 0.4, cached_input: 0.1, output: 1.6 }
  gpt-4.1-nano: { input: 0.1, cached_input: 0.025, output: 0.4 }
  gpt-4o: { input: 2.5, cached_input: 1.25, output: 10 }
  gpt-4o-2024-05-13: { input: 5, output: 15 }
  gpt-4o-mini: { input: 0.15, cached_input: 0.075, output: 0.6 }
  gpt-5: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5-mini: { input: 0.25, cached_input: 0.025, output: 2 }
  gpt-5.1: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5.2: { input: 1.75, cached_input: 0.175, output: 14 }
  gpt-5.3-codex: { input: 1.75, cached_input: 0.175, output: 14 }
  gpt-5.4: { input: 2.5, cached_input: 0.25, output: 15, tiers: [{ above: 272k, input: 5, cached_input: 0.5, output: 22.5 }] }
  gpt-5.4-mini: { input: 0.75, cached_input: 0.075, output: 4.5 }
  gpt-5.5: { input: 5, cached_input: 0.5, output: 30, tiers: [{ above: 272k, input: 10, cached_input: 1, output: 45 }] }
  gpt-5.6: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-5.6-luna: { input: 0.2, cache_write: 0.25, cached_input: 0.02, output: 1.2, tiers: [{ above: 272k, input: 0.4, cache_write: 0.5, cached_input: 0.04, output: 1.8 }] }
  gpt-5.6-sol: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-5.6-terra: { input: 2, cache_write: 2.5, cached_input: 0.2, output: 12, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.4, output: 18 }] }
  gpt-6-astra: { input: 10, cache_write: 12.5, cached_input: 1, output: 50, tiers: [{ above: 272k, input: 20, cache_write: 25, cached_input: 2, output: 75 }] }
  gpt-6-astra-healthcare: { input: 10, cached_input: 1, output: 50, tiers: [{ above: 272k, input: 20, cached_input: 2, output: 75 }] }
  gpt-6-luna: { input: 0.1, cache_write: 0.125, cached_input: 0.01, output: 0.5, tiers: [{ above: 272k, input: 0.2, cache_write: 0.25, cached_input: 0.02, output: 0.75 }] }
  gpt-6-sol: { input: 2, cache_write: 2.5, cached_input: 0.2, output: 10, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.4, output: 15 }] }
  gpt-6.1-sol: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.1-sol-healthcare: { input: 2, cached_input: 0.1, output: 10, tiers: [{ above: 272k, input: 4, cached_input: 0.2, output: 15 }] }
  gpt-6.1-terra: { input: 1, cache_write: 1.25, cached_input: 0.05, output: 5, tiers: [{ above: 272k, input: 2, cache_write: 2.5, cached_input: 0.1, output: 7.5 }] }
  gpt-6.2-astra: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-6.2-astra-healthcare: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-6.2-sol: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.2-sol-healthcare: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  o3: { input: 2, cached_input: 0.5, output: 8 }
  o4-mini: { input: 1.1, cached_input: 0.275, output: 4.4 }
