# The entries in which the table of 0.2.0 differs from the next one; null where it had none.
# From LiteLLM (github.com/BerriAI/litellm, MIT).
date: 2026-12-25
models:
  claude-fable-5-2: { input: 8, cache_write: 10, cache_write_1h: 16, cached_input: 0.2, output: 40 }
  claude-mythos-5-2: { input: 8, cache_write: 10, cache_write_1h: 16, cached_input: 0.2, output: 40 }
  claude-opus-5: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25 }
  claude-opus-5-5: { input: 4, cache_write: 5, cache_write_1h: 8, cached_input: 0.2, output: 20 }
