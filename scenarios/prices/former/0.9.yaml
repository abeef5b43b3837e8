# The entries in which the table of 0.8.0 and 0.9.0 differs from the next one; null where it had none.
# From LiteLLM (github.com/BerriAI/litellm, MIT).
date: 2026-12-28
models:
  claude-3-5-haiku-20241022: { input: 0.8, cache_write: 1, cached_input: 0.08, output: 4 }
  claude-3-5-haiku-latest: { input: 0.8, cache_write: 1, cached_input: 0.08, output: 4 }
  claude-3-5-sonnet-20240620: { input: 3, cache_write: 3.75, cached_input: 0.3, output: 15 }
  claude-3-5-sonnet-20241022: { input: 3, cache_write: 3.75, cached_input: 0.3, output: 15 }
  claude-3-5-sonnet-latest: { input: 3, cache_write: 3.75, cached_input: 0.3, output: 15 }
  claude-3-7-sonnet-latest: { input: 3, cache_write: 3.75, cached_input: 0.3, output: 15 }
  claude-3-haiku-20240307: { input: 0.25, cache_write: 0.3, cached_input: 0.03, output: 1.25 }
  claude-3-opus-20240229: { input: 15, cache_write: 18.75, cached_input: 1.5, output: 75 }
  claude-3-opus-latest: { input: 15, cache_write: 18.75, cached_input: 1.5, output: 75 }
  claude-fable-5: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 1, output: 50, batch: 0.5 }
  claude-fable-5-1: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 0.25, output: 50, batch: 0.5 }
  claude-fable-5-2: { input: 8, cache_write: 10, cache_write_1h: 16, cached_input: 0.2, output: 40, batch: 0.5, fast: 2 }
  claude-haiku-4-5: { input: 1, cache_write: 1.25, cache_write_1h: 2, cached_input: 0.1, output: 5, batch: 0.5 }
  claude-haiku-5-5: { input: 0.1, cache_write: 0.125, cache_write_1h: 0.2, cached_input: 0.01, output: 0.5, batch: 0.5, tiers: [{ above: 100k, input: 0.5, cache_write: 0.625, cache_write_1h: 1, cached_input: 0.05, output: 2.5 }] }
  claude-mythos-5: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 1, output: 50, batch: 0.5 }
  claude-mythos-5-1: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 0.25, output: 50, batch: 0.5 }
  claude-mythos-5-2: { input: 8, cache_write: 10, cache_write_1h: 16, cached_input: 0.2, output: 40, batch: 0.5, fast: 2 }
  claude-mythos-preview: { input: 10, cache_write: 12.5, cache_write_1h: 20, cached_input: 1, output: 50 }
  claude-opus-4-5: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25, batch: 0.5 }
  claude-opus-4-6: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25, batch: 0.5 }
  claude-opus-4-7: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25, batch: 0.5 }
  claude-opus-4-8: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25, batch: 0.5 }
  claude-opus-5: { input: 5, cache_write: 6.25, cache_write_1h: 10, cached_input: 0.5, output: 25, batch: 0.5, fast: 2 }
  claude-opus-5-5: { input: 4, cache_write: 5, cache_write_1h: 8, cached_input: 0.2, output: 20, batch: 0.5, fast: 2 }
  claude-opus-5-6: { input: 4, cache_write: 5, cache_write_1h: 8, cached_input: 0.2, output: 20, batch: 0.5, fast: 2 }
  claude-sonnet-4-5: { input: 3, cache_write: 3.75, cache_write_1h: 6, cached_input: 0.3, output: 15, batch: 0.5, tiers: [{ above: 200k, input: 6, cache_write: 7.5, cache_write_1h: 12, cached_input: 0.6, output: 22.5 }] }
  claude-sonnet-4-6: { input: 3, cache_write: 3.75, cache_write_1h: 6, cached_input: 0.3, output: 15, batch: 0.5 }
  claude-sonnet-5: { input: 2, cache_write: 2.5, cache_write_1h: 4, cached_input: 0.2, output: 10, batch: 0.5 }
  claude-sonnet-5-5: { input: 2, cache_write: 2.5, cache_write_1h: 4, cached_input: 0.1, output: 10, batch: 0.5 }
  claude-sonnet-5-6: { input: 2, cache_write: 2.5, cache_write_1h: 4, cached_input: 0.1, output: 10, batch: 0.5 }
  codex-mini-latest: { input: 1.5, cached_input: 0.375, output: 6 }
  gemini-2.5-pro: { input: 1.25, cached_input: 0.125, output: 10, fast: 1.8, flex: 0.5, batch: 0.5, tiers: [{ above: 200k, input: 2.5, cached_input: 0.25, output: 15 }] }
  gemini-3.1-pro-preview: { input: 2, cached_input: 0.2, output: 12, fast: 1.8, flex: 0.5, batch: 0.5, tiers: [{ above: 200k, input: 4, cached_input: 0.4, output: 18 }] }
  gemini-3.1-pro-preview-customtools: { input: 2, cached_input: 0.2, output: 12, fast: 1.8, flex: 0.5, batch: 0.5, tiers: [{ above: 200k, input: 4, cached_input: 0.4, output: 18 }] }
  gemini-3.5-flash: { input: 1.5, cached_input: 0.15, output: 9, audio_input: 1.5, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-3.6-flash: { input: 0.75, cached_input: 0.075, output: 3.75, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-3.7-flash: { input: 0.75, cached_input: 0.075, output: 3.75, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-3.8-flash: { input: 0.75, cached_input: 0.075, output: 3.75, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-4-argon: { input: 4, cached_input: 0.2, output: 20, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-4-carbon: { input: 4, cached_input: 0.2, output: 20, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-4-hydrogen: { input: 1.5, cached_input: 0.075, output: 7.5, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-4-neon: { input: 3, cached_input: 0.15, output: 15, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-flash-latest: { input: 0.75, cached_input: 0.075, output: 3.75, fast: 1.8, flex: 0.5, batch: 0.5 }
  gemini-pro-latest: { input: 2, cached_input: 0.2, output: 12, fast: 1.8, flex: 0.5, batch: 0.5, tiers: [{ above: 200k, input: 4, cached_input: 0.4, output: 18 }] }
  gpt-4.1: { input: 2, cached_input: 0.5, output: 8, fast: 1.75, batch: 0.5 }
  gpt-4.1-mini: { input: 0.4, cached_input: 0.1, output: 1.6, fast: 1.75, batch: 0.5 }
  gpt-4.1-nano: { input: 0.1, cached_input: 0.025, output: 0.4, fast: 2, batch: 0.5 }
  gpt-4.5-preview: { input: 75, cached_input: 37.5, output: 150, batch: 0.5 }
  gpt-4o: { input: 2.5, cached_input: 1.25, output: 10, fast: 1.7, batch: 0.5 }
  gpt-4o-mini: { input: 0.15, cached_input: 0.075, output: 0.6, fast: 1.67, batch: 0.5 }
  gpt-4o-mini-realtime-preview: { input: 0.6, cached_input: 0.3, output: 2.4, audio_input: 10, audio_output: 20 }
  gpt-4o-realtime-preview: { input: 5, cached_input: 2.5, output: 20, audio_input: 40, audio_output: 80 }
  gpt-4o-realtime-preview-2024-10-01: { input: 5, cached_input: 2.5, output: 20, audio_input: 100, audio_output: 200 }
  gpt-5: { input: 1.25, cached_input: 0.125, output: 10, fast: 2, flex: 0.5, batch: 0.5 }
  gpt-5-chat: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5-chat-latest: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5-codex: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5-mini: { input: 0.25, cached_input: 0.025, output: 2, fast: 1.8, flex: 0.5, batch: 0.5 }
  gpt-5-nano: { input: 0.05, cached_input: 0.005, output: 0.4, flex: 0.5, batch: 0.5 }
  gpt-5.1: { input: 1.25, cached_input: 0.125, output: 10, fast: 2, flex: 0.5, batch: 0.5 }
  gpt-5.1-chat-latest: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5.1-codex: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5.1-codex-max: { input: 1.25, cached_input: 0.125, output: 10 }
  gpt-5.1-codex-mini: { input: 0.25, cached_input: 0.025, output: 2 }
  gpt-5.2: { input: 1.75, cached_input: 0.175, output: 14, fast: 2, flex: 0.5, batch: 0.5 }
  gpt-5.2-chat-latest: { input: 1.75, cached_input: 0.175, output: 14 }
  gpt-5.2-codex: { input: 1.75, cached_input: 0.175, output: 14 }
  gpt-5.3-chat-latest: { input: 1.75, cached_input: 0.175, output: 14 }
  gpt-5.3-codex: { input: 1.75, cached_input: 0.175, output: 14, fast: 2 }
  gpt-5.4: { input: 2.5, cached_input: 0.25, output: 15, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 5, cached_input: 0.5, output: 22.5 }] }
  gpt-5.4-mini: { input: 0.75, cached_input: 0.075, output: 4.5, fast: 2, flex: 0.5, batch: 0.5 }
  gpt-5.4-nano: { input: 0.2, cached_input: 0.02, output: 1.25, flex: 0.5, batch: 0.5 }
  gpt-5.5: { input: 5, cached_input: 0.5, output: 30, fast: 2.5, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 10, cached_input: 1, output: 45 }] }
  gpt-5.5-cyber: { input: 12.5, cached_input: 1.25, output: 75 }
  gpt-5.5-cyber-preview: { input: 12.5, cached_input: 1.25, output: 75 }
  gpt-5.6: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-5.6-cyber: { input: 12.5, cache_write: 15.625, cached_input: 1.25, output: 75, tiers: [{ above: 272k, input: 25, cache_write: 31.25, cached_input: 2.5, output: 112.5 }] }
  gpt-5.6-luna: { input: 0.2, cache_write: 0.25, cached_input: 0.02, output: 1.2, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 0.4, cache_write: 0.5, cached_input: 0.04, output: 1.8 }] }
  gpt-5.6-sol: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-5.6-terra: { input: 2, cache_write: 2.5, cached_input: 0.2, output: 12, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.4, output: 18 }] }
  gpt-6-astra: { input: 10, cache_write: 12.5, cached_input: 1, output: 50, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 20, cache_write: 25, cached_input: 2, output: 75 }] }
  gpt-6-astra-healthcare: { input: 10, cached_input: 1, output: 50, fast: 2, tiers: [{ above: 272k, input: 20, cached_input: 2, output: 75 }] }
  gpt-6-astra-law: { input: 10, cached_input: 1, output: 50, tiers: [{ above: 272k, input: 20, cached_input: 2, output: 75 }] }
  gpt-6-cyber: { input: 20, cache_write: 25, cached_input: 2, output: 100, tiers: [{ above: 272k, input: 40, cache_write: 50, cached_input: 4, output: 150 }] }
  gpt-6-luna: { input: 0.1, cache_write: 0.125, cached_input: 0.01, output: 0.5, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 0.2, cache_write: 0.25, cached_input: 0.02, output: 0.75 }] }
  gpt-6-rosalind: { input: 10, cache_write: 12.5, cached_input: 1, output: 50, tiers: [{ above: 272k, input: 20, cache_write: 25, cached_input: 2, output: 75 }] }
  gpt-6-sol: { input: 2, cache_write: 2.5, cached_input: 0.2, output: 10, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.4, output: 15 }] }
  gpt-6.1-sol: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.1-sol-healthcare: { input: 2, cached_input: 0.1, output: 10, fast: 2, tiers: [{ above: 272k, input: 4, cached_input: 0.2, output: 15 }] }
  gpt-6.1-terra: { input: 1, cache_write: 1.25, cached_input: 0.05, output: 5, fast: 2, flex: 0.5, batch: 0.5, tiers: [{ above: 272k, input: 2, cache_write: 2.5, cached_input: 0.1, output: 7.5 }] }
  gpt-6.2-astra: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, fast: 2, batch: 0.5, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-6.2-astra-healthcare: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, fast: 2, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-6.2-astra-law: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-6.2-sol: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, fast: 2, batch: 0.5, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.2-sol-healthcare: { input: 2, cache_write: 2.5, cached_input: 0.1, output: 10, fast: 2, tiers: [{ above: 272k, input: 4, cache_write: 5, cached_input: 0.2, output: 15 }] }
  gpt-6.3-astra: { input: 8, cache_write: 10, cached_input: 0.4, output: 40, fast: 2, batch: 0.5, tiers: [{ above: 272k, input: 16, cache_write: 20, cached_input: 0.8, output: 60 }] }
  gpt-daybreak-blue-latest: { input: 5, cache_write: 6.25, cached_input: 0.5, output: 30, tiers: [{ above: 272k, input: 10, cache_write: 12.5, cached_input: 1, output: 45 }] }
  gpt-daybreak-red-latest: { input: 12.5, cache_write: 15.625, cached_input: 1.25, output: 75, tiers: [{ above: 272k, input: 25, cache_write: 31.25, cached_input: 2.5, output: 112.5 }] }
  gpt-realtime: { input: 4, cached_input: 0.4, output: 16, audio_input: 32, audio_output: 64 }
  gpt-realtime-1.5: { input: 4, cached_input: 0.4, output: 16, audio_input: 32, audio_output: 64 }
  gpt-realtime-2: { input: 4, cached_input: 0.4, output: 24, audio_input: 32, audio_output: 64 }
  gpt-realtime-2.1: { input: 4, cached_input: 0.4, output: 24, audio_input: 32, audio_output: 64 }
  gpt-realtime-2.1-mini: { input: 0.6, cached_input: 0.06, output: 2.4, audio_input: 10, audio_output: 20 }
  gpt-realtime-mini: { input: 0.6, cached_input: 0.06, output: 2.4, audio_input: 10, audio_output: 20 }
  gpt-rosalind-discovery: { input: 5, cached_input: 0.5, output: 25 }
  MiniMax-M2: { input: 0.3, cache_write: 0.375, cached_input: 0.03, output: 1.2 }
  MiniMax-M2.1: { input: 0.3, cache_write: 0.375, cached_input: 0.03, output: 1.2 }
  MiniMax-M2.1-lightning: { input: 0.3, cache_write: 0.375, cached_input: 0.03, output: 2.4 }
  MiniMax-M2.5: { input: 0.3, cache_write: 0.375, cached_input: 0.03, output: 1.2 }
  MiniMax-M2.5-lightning: { input: 0.3, cache_write: 0.375, cached_input: 0.03, output: 2.4 }
  o1: { input: 15, cached_input: 7.5, output: 60, batch: 0.5 }
  o1-mini: { input: 1.1, cached_input: 0.55, output: 4.4 }
  o1-preview: { input: 15, cached_input: 7.5, output: 60 }
  o3: { input: 2, cached_input: 0.5, output: 8, fast: 1.75, flex: 0.5, batch: 0.5 }
  o3-mini: { input: 1.1, cached_input: 0.55, output: 4.4, batch: 0.5 }
  o4-mini: { input: 1.1, cached_input: 0.275, output: 4.4, fast: 1.82, flex: 0.5, batch: 0.5 }
  qwen-flash: { input: 0.05, cache_write: 0.0625, cached_input: 0.01, output: 0.4, tiers: [{ above: 256k, input: 0.25, cache_write: 0.3125, cached_input: 0.05, output: 2 }] }
  qwen-plus: { input: 0.4, cache_write: 0.5, cached_input: 0.08, output: 1.2, tiers: [{ above: 256k, input: 1.2, cache_write: 1.5, cached_input: 0.24, output: 3.6 }] }
  qwen3-coder-flash: { input: 0.3, cache_write: 0.375, cached_input: 0.06, output: 1.5, tiers: [{ above: 32k, input: 0.5, cache_write: 0.625, cached_input: 0.1, output: 2.5 }, { above: 128k, input: 0.8, cache_write: 1, cached_input: 0.16, output: 4 }, { above: 256k, input: 1.6, cache_write: 2, cached_input: 0.32, output: 9.6 }] }
  qwen3-vl-plus: { input: 0.2, cache_write: 0.25, cached_input: 0.04, output: 1.6, tiers: [{ above: 32k, input: 0.3, cache_write: 0.375, cached_input: 0.06, output: 2.4 }, { above: 128k, input: 0.6, cache_write: 0.75, cached_input: 0.12, output: 4.8 }] }
  qwen3.5-flash: { input: 0.1, cache_write: 0.125, output: 0.4 }
  qwen3.5-plus: { input: 0.4, cache_write: 0.5, output: 2.4, tiers: [{ above: 256k, input: 0.5, cache_write: 0.625, output: 3 }] }
  qwen3.6-flash: { input: 0.25, cache_write: 0.3125, output: 1.5, tiers: [{ above: 256k, input: 1, cache_write: 1.25, output: 4 }] }
  qwen3.6-plus: { input: 0.5, cache_write: 0.625, output: 3, tiers: [{ above: 256k, input: 2, cache_write: 2.5, output: 6 }] }
  qwen3.7-flash: { input: 0.03, cache_write: 0.0375, cached_input: 0.006, output: 0.13, tiers: [{ above: 32k, input: 0.1, cache_write: 0.125, cached_input: 0.02, output: 0.4 }, { above: 256k, input: 0.2, cache_write: 0.25, cached_input: 0.04, output: 0.8 }] }
  qwen3.7-max: { input: 2.5, cache_write: 3.125, cached_input: 0.5, output: 7.5 }
  qwen3.7-plus: { input: 0.4, cache_write: 0.5, cached_input: 0.08, output: 1.6, tiers: [{ above: 256k, input: 1.2, cache_write: 1.5, cached_input: 0.24, output: 4.8 }] }
  qwen3.8-flash: { input: 0.15, cache_write: 0.2, cached_input: 0.016, output: 0.47 }
