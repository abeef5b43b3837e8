# The steps of .ci/run and .ci/release, and what each waits for. A step is a script in this folder and also runs alone.
run := readme install-tools test python lint playground book web acceptance instructions langgraph baselines semver
release := small-module samples library install fuzz-briefly

.PHONY: run release $(run) $(release)
run: $(run)
release: $(release)

test playground lint python book web acceptance instructions: install-tools
python web acceptance instructions langgraph baselines: readme
web: playground book
baselines: test

# Only for speed. The longest chain shares one build folder and must start early; the other steps run beside it.
python: test
lint: python
playground book: readme
acceptance: web
instructions: acceptance
langgraph: instructions
semver: langgraph
library: samples
install: library
fuzz-briefly: small-module

SHELL := bash
# Without MAKEFLAGS, cargo uses every core that the other step leaves idle.
$(run) $(release):
	@printf '\n== %s\n' $@; TIMEFORMAT='== $@ took %0R s, and %0U + %0S s of CPU'; time env -u MAKEFLAGS -u MFLAGS .ci/$@ 2>&1
