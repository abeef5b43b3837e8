# The entries in which the table of 0.4.0 and 0.5.0 differs from the next one; null where it had none.
# From LiteLLM (github.com/BerriAI/litellm, MIT).
date: 2026-12-25
models:
  MiniMax-M2: null
  MiniMax-M2.1: null
  MiniMax-M2.1-lightning: null
  MiniMax-M2.5: null
  MiniMax-M2.5-lightning: null
  MiniMax-M3: null
  MiniMax-M3.1-Flash: null
  chatgpt-4o-latest: null
  claude-2: null
  claude-2.1: null
  claude-3-5-haiku-20241022: null
  claude-3-5-haiku-latest: null
  claude-3-5-sonnet-20240620: null
  claude-3-5-sonnet-20241022: null
  claude-3-5-sonnet-latest: null
  claude-3-7-sonnet-20250219: null
  claude-3-7-sonnet-latest: null
  claude-3-haiku-20240307: null
  claude-3-opus-20240229: null
  claude-3-opus-latest: null
  claude-3-sonnet-20240229: null
  claude-fable-5: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 1, output: 50 }
  claude-fable-5-1: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 0.25, output: 50 }
  claude-fable-5-2: { input: 8, cache_write: 10, cache_write_1h: 16, cached_input: 0.2, output: 40, fast: 2 }
  claude-haiku-4-5: { input: 1, cache_write: 1.25, cache_write_1h: 2, cached_input: 0.1, output: 5 }
  claude-haiku-5-5: { input: 0.1, cache_write: 0.125, cache_write_1h: 0.2, cached_input: 0.01, output: 0.5, tiers: [{ above: 100k, input: 0.5, cache_write: 0.625, cache_write_1h: 1, cached_input: 0.05, output: 2.5 }] }
  claude-mythos-5: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 1, output: 50 }
  claude-mythos-5-1: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 0.25, output: 50 }
  claude-mythos-5-2: { input: 8, cache_write: 10, cache_write_1h: 16, cached_input: 0.2, output: 40, fast: 2 }
  claude-opus-4-0: null
  claude-opus-4-1: null
  claude-opus-4-20250514: null
  claude-opus-4-5: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25 }
  claude-opus-4-6: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25 }
  claude-opus-4-7: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25 }
  claude-opus-4-8: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25 }
  claude-opus-5: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25, fast: 2 }
  claude-opus-5-5: { input: 4, cache_write: 5, cache_write_1h: 8, cached_input: 0.2, output: 20, fast: 2 }
  claude-opus-5-6: { input: 4, cache_write: 5, cache_write_1h: 8, cached_input: 0.2, output: 20, fast: 2 }
  claude-sonnet-4-0: null
  claude-sonnet-4-20250514: null
  claude-sonnet-4-5: { input: 3, cache_write: 3.75, cache_write_1h: 6, cached_input: 0.3, output: 15 }
  claude-sonnet-4-6: { input: 3, cache_write: 3.75, cache_write_1h: 6, cached_input: 0.3, output: 15 }
  claude-sonnet-5: { input: 2, cache_write: 2.5, cache_write_1h: 4, cached_input: 0.2, output: 10 }
  claude-sonnet-5-5: { input: 2, cache_write: 2.5, cache_write_1h: 4, cached_input: 0.1, output: 10 }
  claude-sonnet-5-6: { input: 2, cache_write: 2.5, cache_write_1h: 4, cached_input: 0.1, output: 10 }
  codestral-2508: null
  codestral-embed: null
  codestral-embed-2505: null
  codestral-latest: null
  codestral-mamba-latest: null
  codex-mini-latest: null
  command-a-03-2025: null
  command-light: null
  command-r-08-2024: null
  command-r-plus-08-2024: null
  command-r7b-12-2024: null
  deepseek-chat: null
  deepseek-coder: null
  deepseek-flash: null
  deepseek-r1: null
  deepseek-reasoner: null
  deepseek-v3: null
  deepseek-v3.2: null
  deepseek-v4-flash: null
  deepseek-v4-pro: null
  devstral-2512: null
  devstral-latest: null
  devstral-medium-2507: null
  devstral-medium-latest: null
  devstral-small-2505: null
  devstral-small-2507: null
  devstral-small-latest: null
  embed-english-v3.0: null
  embed-multilingual-v3.0: null
  embed-v4.0: null
  embed-v5.0-fast: null
  embed-v5.0-pro: null
  gemini-1.5-flash: null
  gemini-1.5-flash-001: null
  gemini-1.5-flash-002: null
  gemini-1.5-flash-latest: null
  gemini-1.5-pro: null
  gemini-1.5-pro-001: null
  gemini-1.5-pro-002: null
  gemini-1.5-pro-latest: null
  gemini-2.0-flash: null
  gemini-2.0-flash-001: null
  gemini-2.0-flash-lite: null
  gemini-2.0-flash-lite-001: null
  gemini-2.0-flash-lite-preview-02-05: null
  gemini-2.5-flash: { input: 0.3, cached_input: 0.03, output: 2.5 }
  gemini-2.5-flash-lite: { input: 0.1, cached_input: 0.01, output: 0.4 }
  gemini-2.5-flash-lite-preview-06-17: null
  gemini-2.5-flash-lite-preview-09-2025: null
  gemini-2.5-flash-native-audio-latest: null
  gemini-2.5-flash-native-audio-preview-09-2025: null
  gemini-2.5-flash-native-audio-preview-12-2025: null
  gemini-2.5-flash-preview-04-17: null
  gemini-2.5-flash-preview-09-2025: null
  gemini-2.5-pro: { input: 1.25, cached_input: 0.125, output: 10, tiers: [{ above: 200k, input: 2.5, cached_input: 0.25, output: 15 }] }
  gemini-2.5-pro-preview-03-25: null
  gemini-2.5-pro-preview-05-06: null
  gemini-2.5-pro-preview-06-05: null
  gemini-3-flash-preview: { input: 0.5, cached_input: 0.05, output: 3 }
  gemini-3-pro-preview: null
  gemini-3.1-flash-lite: { input: 0.25, cached_input: 0.025, output: 1.5 }
  gemini-3.1-flash-lite-preview: { input: 0.25, cached_input: 0.025, output: 1.5 }
  gemini-3.1-pro-preview: { input: 2, cached_input: 0.2, output: 12, tiers: [{ above: 200k, input: 4, cached_input: 0.4, output: 18 }] }
  gemini-3.1-pro-preview-customtools: { input: 2, cached_input: 0.2, output: 12, tiers: [{ above: 200k, input: 4, cached_input: 0.4, output: 18 }] }
  gemini-3.5-flash: { input: 1.5, cached_input: 0.15, output: 9 }
  gemini-3.5-flash-lite: { input: 0.3, cached_input: 0.03, output: 2.5 }
  gemini-3.6-flash: { input: 0.75, cached_input: 0.075, output: 3.75 }
  gemini-3.7-flash: { input: 0.75, cached_input: 0.075, output: 3.75 }
  gemini-3.8-flash: { input: 0.75, cached_input: 0.075, output: 3.75 }
  gemini-4-argon: { input: 4, cached_input: 0.2, output: 20 }
  gemini-4-carbon: { input: 4, cached_input: 0.2, output: 20 }
  gemini-4-hydrogen: { input: 1.5, cached_input: 0.075, output: 7.5 }
  gemini-4-neon: { input: 3, cached_input: 0.15, output: 15 }
  gemini-embedding-001: null
  gemini-embedding-2: null
  gemini-embedding-2-preview: null
  gemini-flash-latest: { input: 0.75, cached_input: 0.075, output: 3.75 }
  gemini-flash-lite-latest: { input: 0.3, cached_input: 0.03, output: 2.5 }
  gemini-pro-latest: { input: 2, cached_input: 0.2, output: 12, tiers: [{ above: 200k, input: 4, cached_input: 0.4, output: 18 }] }
  glm-4-32b-0414-128k: null
  glm-4.5: null
  glm-4.5-air: null
  glm-4.5-airx: null
  glm-4.5-x: null
  glm-4.5v: null
  glm-4.6: null
  glm-4.7: null
  glm-5: null
  glm-5-code: null
  glm-5.1: null
  glm-5.2: null
  glm-5.3: null
  glm-5.3-flash: null
  glm-5.4: null
  glm-5v-turbo: null
  gpt-3.5-turbo-0125: { input: 0.5, output: 1.5 }
  gpt-3.5-turbo-0301: null
  gpt-3.5-turbo-0613: null
  gpt-3.5-turbo-1106: { input: 1, output: 2 }
  gpt-3.5-turbo-16k-0613: null
  gpt-4-0125-preview: null
  gpt-4-0314: null
  gpt-4-0613: { input: 30, output: 60 }
  gpt-4-32k: null
  gpt-4-32k-0314: null
  gpt-4-32k-0613: null
  gpt-4-turbo-2024-04-09: null
  gpt-4-turbo-preview: null
  gpt-4.1: { input: 2, cached_input: 0.5, output: 8, fast: 1.75 }
  gpt-4.1-mini: { input: 0.4, cached_input: 0.1, output: 1.6, fast: 1.75 }
  gpt-4.1-nano: { input: 0.1, cached_input: 0.025, output: 0.4, fast: 2 }
  gpt-4.5-preview: null
  gpt-4o: { input: 2.5, cached_input: 1.25, output: 10, fast: 1.7 }
  gpt-4o-2024-05-13: { input: 5, output: 15, fast: 1.75 }
  gpt-4o-audio-preview: null
  gpt-4o-audio-preview-2024-10-01: null
  gpt-4o-mini: { input: 0.15, cached_input: 0.075, output: 0.6, fast: 1.67 }
  gpt-4o-mini-audio-preview: null
  gpt-4o-mini-realtime-preview: null
  gpt-4o-realtime-preview: null
  gpt-4o-realtime-preview-2024-10-01: null
  gpt-5: { input: 1.25, cached_input: 0.125, output: 10, fast: 2 }
  gpt-5-mini: { input: 0.25, cached_input: 0.025, output: 2, fast: 1.8 }
  gpt-5-nano: { input: 0.05, cached_input: 0.005, output: 0.4 }
  gpt-5-pro: { input: 15, output: 120 }
  gpt-5.1: { input: 1.25, cached_input: 0.125, output: 10, fast: 2 }
  gpt-5.2: { input: 1.75, cached_input: 0.175, output: 14, fast: 2 }
  gpt-5.2-pro: { input: 21, output: 168 }
  gpt-5.4: { input: 2.5, cached_input: 0.25, output: 15, fast: 2, tiers: [{ above: 272k, input: 5, cached_input: 0.5, output: 22.5 }] }
  gpt-5.4-mini: { input: 0.75, cached_input: 0.075, output: 4.5, fast: 2 }
  gpt-5.4-nano: { input: 0.2, cached_input: 0.02, output: 1.25 }
  gpt-5.4-pro: { input: 30, output: 180, tiers: [{ above: 272k, input: 60, output: 270 }] }
  gpt-5.5: { input: 5, cached_input: 0.5, output: 30, fast: 2.5, tiers: [{ above: 272k, input: 10, cached_input: 1, output: 45 }] }
  gpt-5.5-pro: { input: 30, output: 180, tiers: [{ above: 272k, input: 60, output: 270 }] }
  gpt-5.6: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, fast: 2, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-5.6-luna: { input: 0.2, cache_write: 0.25, cached_input: 0.02, output: 1.2, fast: 2, tiers: [{ above: 272k, input: 0.4, cache_write: 0.5, cached_input: 0.04, output: 1.8 }] }
  gpt-5.6-sol: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, fast: 2, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-5.6-terra: { input: 2, cache_write: 2.5, cached_input: 0.2, output: 12, fast: 2, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.4, output: 18 }] }
  gpt-6-astra: { input: 10, cache_write: 12.5, cached_input: 1, output: 50, fast: 2, tiers: [{ above: 272k, input: 20, cache_write: 25, cached_input: 2, output: 75 }] }
  gpt-6-luna: { input: 0.1, cache_write: 0.125, cached_input: 0.01, output: 0.5, fast: 2, tiers: [{ above: 272k, input: 0.2, cache_write: 0.25, cached_input: 0.02, output: 0.75 }] }
  gpt-6-sol: { input: 2, cache_write: 2.5, cached_input: 0.2, output: 10, fast: 2, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.4, output: 15 }] }
  gpt-6.1-sol: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, fast: 2, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.1-terra: { input: 1, cache_write: 1.25, cached_input: 0.05, output: 5, fast: 2, tiers: [{ above: 272k, input: 2, cache_write: 2.5, cached_input: 0.1, output: 7.5 }] }
  gpt-6.2-astra: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, fast: 2, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-6.2-sol: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, fast: 2, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.3-astra: null
  gpt-audio: null
  gpt-audio-1.5: null
  gpt-audio-mini: null
  gpt-daybreak-blue-latest: null
  gpt-daybreak-red-latest: null
  gpt-realtime: null
  gpt-realtime-1.5: null
  gpt-realtime-2: null
  gpt-realtime-2.1: null
  gpt-realtime-2.1-mini: null
  gpt-realtime-mini: null
  gpt-rosalind-discovery: null
  grok-2: null
  grok-2-1212: null
  grok-2-latest: null
  grok-3: null
  grok-3-fast-latest: null
  grok-3-latest: null
  grok-3-mini: null
  grok-3-mini-fast: null
  grok-3-mini-fast-latest: null
  grok-3-mini-latest: null
  grok-4: null
  grok-4-0709: null
  grok-4-1-fast: null
  grok-4-1-fast-non-reasoning: null
  grok-4-1-fast-non-reasoning-latest: null
  grok-4-1-fast-reasoning: null
  grok-4-1-fast-reasoning-latest: null
  grok-4-fast-non-reasoning: null
  grok-4-fast-reasoning: null
  grok-4-latest: null
  grok-4.20: null
  grok-4.20-0309: null
  grok-4.20-0309-non-reasoning: null
  grok-4.20-0309-reasoning: null
  grok-4.20-multi-agent: null
  grok-4.20-multi-agent-0309: null
  grok-4.20-multi-agent-latest: null
  grok-4.20-non-reasoning: null
  grok-4.20-non-reasoning-latest: null
  grok-4.20-reasoning: null
  grok-4.20-reasoning-latest: null
  grok-4.3: null
  grok-4.3-latest: null
  grok-4.5: null
  grok-4.5-latest: null
  grok-4.6: null
  grok-4.6-latest: null
  grok-4.7: null
  grok-4.7-latest: null
  grok-build-0.1: null
  grok-build-latest: null
  grok-code-fast: null
  grok-code-fast-1: null
  grok-code-fast-1-0825: null
  kimi-k2-0711-preview: null
  kimi-k2-0905-preview: null
  kimi-k2-thinking: null
  kimi-k2-thinking-turbo: null
  kimi-k2.5: null
  kimi-k2.6: null
  kimi-k2.7-code: null
  kimi-k3: null
  kimi-k3.1-pro: null
  kimi-k3.1-pro-highspeed: null
  magistral-medium-1-2-2509: null
  magistral-medium-2506: null
  magistral-medium-2509: null
  magistral-medium-latest: null
  magistral-small-1-2-2509: null
  magistral-small-2506: null
  magistral-small-latest: null
  ministral-14b-2512: null
  ministral-14b-latest: null
  ministral-3-14b-2512: null
  ministral-3-3b-2512: null
  ministral-3-8b-2512: null
  ministral-3b-2512: null
  ministral-3b-latest: null
  ministral-8b-2512: null
  ministral-8b-latest: null
  mistral-code-agent-latest: null
  mistral-code-fim-latest: null
  mistral-code-latest: null
  mistral-embed: null
  mistral-embed-2312: null
  mistral-large-2411: null
  mistral-large-2512: null
  mistral-large-3: null
  mistral-large-4: null
  mistral-large-4-0: null
  mistral-large-latest: null
  mistral-medium: null
  mistral-medium-2312: null
  mistral-medium-2505: null
  mistral-medium-2604: null
  mistral-medium-3: null
  mistral-medium-3-5: null
  mistral-medium-3.5: null
  mistral-medium-latest: null
  mistral-small: null
  mistral-small-2603: null
  mistral-small-latest: null
  mistral-tiny: null
  mistral-vibe-cli-fast: null
  mistral-vibe-cli-latest: null
  mistral-vibe-cli-with-tools: null
  o1: { input: 15, cached_input: 7.5, output: 60 }
  o1-mini: null
  o1-preview: null
  o1-pro: { input: 150, output: 600 }
  o3: { input: 2, cached_input: 0.5, output: 8, fast: 1.75 }
  o3-mini: { input: 1.1, cached_input: 0.55, output: 4.4 }
  o3-pro: { input: 20, output: 80 }
  o4-mini: { input: 1.1, cached_input: 0.275, output: 4.4, fast: 1.82 }
  open-mistral-7b: null
  open-mistral-nemo: null
  open-mixtral-8x22b: null
  open-mixtral-8x7b: null
  pixtral-large-2411: null
  pixtral-large-latest: null
  qwen-coder: null
  qwen-flash: null
  qwen-flash-2025-07-28: null
  qwen-max: null
  qwen-plus: null
  qwen-plus-2025-01-25: null
  qwen-plus-2025-04-28: null
  qwen-plus-2025-07-14: null
  qwen-plus-2025-07-28: null
  qwen-plus-2025-09-11: null
  qwen-plus-2025-12-01: null
  qwen-plus-latest: null
  qwen-turbo: null
  qwen-turbo-latest: null
  qwen3-coder-flash: null
  qwen3-coder-flash-2025-07-28: null
  qwen3-coder-plus: null
  qwen3-coder-plus-2025-07-22: null
  qwen3-max: null
  qwen3-max-preview: null
  qwen3-next-80b-a3b-instruct: null
  qwen3-next-80b-a3b-thinking: null
  qwen3-vl-235b-a22b-instruct: null
  qwen3-vl-235b-a22b-thinking: null
  qwen3-vl-32b-instruct: null
  qwen3-vl-32b-thinking: null
  qwen3-vl-plus: null
  qwen3.5-flash: null
  qwen3.5-flash-2026-02-23: null
  qwen3.5-plus: null
  qwen3.5-plus-2026-02-15: null
  qwen3.6-flash: null
  qwen3.6-flash-2026-04-16: null
  qwen3.6-plus: null
  qwen3.6-plus-2026-04-02: null
  qwen3.7-flash: null
  qwen3.7-max: null
  qwen3.7-plus: null
  qwen3.8-flash: null
  qwen3.8-max: null
  qwen4-max: null
  qwq-plus: null
  text-embedding-3-large: null
  text-embedding-3-small: null
  text-embedding-ada-002: null
  text-embedding-ada-002-v2: null
  voyage-01: null
  voyage-2: null
  voyage-3: null
  voyage-3-large: null
  voyage-3-lite: null
  voyage-3.5: null
  voyage-3.5-lite: null
  voyage-4: null
  voyage-4-large: null
  voyage-4-lite: null
  voyage-code-2: null
  voyage-code-3: null
  voyage-code-4: null
  voyage-context-3: null
  voyage-context-4: null
  voyage-finance-2: null
  voyage-large-2: null
  voyage-large-2-instruct: null
  voyage-law-2: null
  voyage-lite-01: null
  voyage-lite-02-instruct: null
  voyage-multilingual-2: null
  voyage-multimodal-3: null
  voyage-multimodal-3.5: null
