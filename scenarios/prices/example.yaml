# Prices per million tokens, in US dollars: an example to copy if the built-in list prices are not yours (docs/reference/prices.md).
#   brooks replay SESSION --prices prices.yaml
#   prices: { file: prices.yaml, model: claude-sonnet-5 }      in a scenario or a profile
about: platform.claude.com/docs/en/models, and for gpt-5 nicolalazzari.ai/articles/openai-api-pricing-explained-2026
date: 2026-12-23
models:
  claude-sonnet-5: { input: 2.00, cache_write: 2.50, cached_input: 0.20, output: 10.00 } # also 5.5; an hour: 4.00
  claude-haiku-4-5: { input: 1.00, cache_write: 1.25, cached_input: 0.10, output: 5.00 } # cache: 1.25 and 0.1 times the input
  gpt-5.2: { input: 1.75, cached_input: 0.175, output: 14.00 }
  gpt-5-mini: { input: 0.25, cached_input: 0.025, output: 2.00 }
