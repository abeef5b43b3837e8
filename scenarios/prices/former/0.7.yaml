# The entries in which the table of 0.6.0 and 0.7.0 differs from the next one; null where it had none.
# From LiteLLM (github.com/BerriAI/litellm, MIT).
date: 2026-12-28
models:
  claude-sonnet-4-5: { input: 3, cache_write: 3.75, cache_write_1h: 6, cached_input: 0.3, output: 15, batch: 0.5 }
  gemini-1.5-flash-latest: { input: 0.075, output: 0.3, tiers: [{ above: 128k, input: 0.15, output: 0.6 }] }
  gemini-2.5-pro-preview-05-06: { input: 1.25, output: 10, audio_input: 0.7, tiers: [{ above: 200k, input: 2.5, output: 15 }] }
  gemini-2.5-pro-preview-06-05: { input: 1.25, output: 10, audio_input: 0.7, tiers: [{ above: 200k, input: 2.5, output: 15 }] }
  glm-4.5: { input: 0.6, output: 2.2 }
  glm-4.5-air: { input: 0.2, output: 1.1 }
  glm-4.5-airx: { input: 1.1, output: 4.5 }
  glm-4.5-x: { input: 2.2, output: 8.9 }
  glm-4.5v: { input: 0.6, output: 1.8 }
  grok-4: { input: 3, output: 15 }
  grok-4-0709: { input: 3, output: 15, tiers: [{ above: 128k, input: 6, output: 30 }] }
  grok-4-latest: { input: 3, output: 15, tiers: [{ above: 128k, input: 6, output: 30 }] }
  grok-code-fast: { input: 1, cached_input: 0.2, output: 2, tiers: [{ above: 200k, input: 2, cached_input: 0.4, output: 4 }] }
  grok-code-fast-1: { input: 1, cached_input: 0.2, output: 2, tiers: [{ above: 200k, input: 2, cached_input: 0.4, output: 4 }] }
  grok-code-fast-1-0825: { input: 1, cached_input: 0.2, output: 2, tiers: [{ above: 200k, input: 2, cached_input: 0.4, output: 4 }] }
  open-mistral-nemo: { input: 0.3, cached_input: 0.03, output: 0.3 }
