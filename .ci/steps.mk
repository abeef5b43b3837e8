# The steps of .ci/run, .ci/without-data and .ci/release, and what each waits for. A step is a script in this folder and also runs alone.
run := readme install-tools semver test python playground book web lint small-scores data-scores langgraph baselines acceptance
release := optimised slow-cases full-scores samples small-module fuzz-briefly install instructions library semver-planted frameworks mutants
needs-data := data-scores acceptance

.PHONY: run without-data release $(run) $(release)
run: $(run)
without-data: $(filter-out $(needs-data),$(run))
release: $(release)

test playground lint python book web data-scores acceptance: install-tools
python web small-scores data-scores acceptance langgraph baselines: readme
web: playground book
# Ray gives up if its nodes start slowly, as they can beside a browser.
python: web
# The cases have a time limit, so they run alone.
acceptance: python small-scores data-scores lint langgraph baselines
small-module install instructions frameworks full-scores slow-cases: optimised
# `cargo install` moves target/debug/brooks away, which the tests need.
install: samples mutants

# Only for speed: two chains of long steps, and then the short ones wherever a core is free.
test: readme
python: test
playground book: semver
langgraph baselines: web
# The Python tests leave a core free, and often both.
lint small-scores data-scores: web test
fuzz-briefly: small-module
instructions library: fuzz-briefly
semver-planted: library

SHELL := bash
# Without MAKEFLAGS, cargo uses every core that the other step leaves idle.
$(run) $(release):
	@printf '\n== %s\n' $@; TIMEFORMAT='== $@ took %0R s, and %0U + %0S s of CPU'; time env -u MAKEFLAGS -u MFLAGS .ci/$@ 2>&1
