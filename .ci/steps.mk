# The steps of .ci/run and .ci/release, and what each waits for. A step is a script in this folder and also runs alone.
# Long steps come first, so that the short ones fill the end.
run := readme install-tools test playground lint python book web semver acceptance instructions langgraph baselines
release := small-module samples fuzz-briefly library install

.PHONY: run release $(run) $(release)
run: $(run)
release: $(release)

test playground lint python book web acceptance instructions: install-tools
python web acceptance instructions langgraph baselines: readme
web: playground book
baselines: test

# These would only wait for the lock of the same build folder.
lint: test
python: lint
library: samples
install: library

SHELL := bash
# Without MAKEFLAGS, cargo uses every core that the other step leaves idle.
$(run) $(release):
	@printf '\n== %s\n' $@; TIMEFORMAT='== $@ took %0R s, and %0U + %0S s of CPU'; time env -u MAKEFLAGS -u MFLAGS .ci/$@ 2>&1
