# The entries in which the table of 0.13.0 differs from the next one; null where it had none.
# From LiteLLM (github.com/BerriAI/litellm, MIT).
date: 2027-01-01
models:
  claude-opus-5-6: { input: 4, cache_write: 5, cache_write_1h: 8, cached_input: 0.2, output: 20, batch: 0.5, fast: 2, cache_min_tokens: 512 }
  gemini-4-helium-eap: null
  gemini-helium: null
  gpt-6-luna-healthcare: null
  gpt-6.1-terra-healthcare: null
  gpt-6.3-astra-healthcare: null
  mistral-5-0-flash: null
  mistral-5-0-nano: null
  mistral-5-flash: null
  mistral-5-nano: null
