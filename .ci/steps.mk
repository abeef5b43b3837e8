# The steps of .ci/run and .ci/release, and what each waits for. A step is a script in this folder and also runs alone.
run := readme install-tools exported-types test python playground book web lint small-scores outside-data langgraph record promise baselines acceptance
release := optimised frameworks record-frameworks slow-cases full-scores install samples small-module fuzz-briefly instructions library mutants rehearsals
# .ci/run exports BROOKS_DATA wherever it finds other people's data.
left-out := $(if $(BROOKS_DATA),,outside-data)

.PHONY: run release $(run) $(release)
run: $(filter-out $(left-out),$(run))
release: $(release)

test playground lint python book web outside-data record acceptance: install-tools
python web small-scores outside-data acceptance langgraph record baselines: readme
web: playground book
# It uses the package and the clients that these two install.
promise: python record
# Ray gives up if its nodes start slowly, as they can beside a browser.
python: web
# The cases have a time limit, so they run alone.
acceptance: $(filter-out $(left-out),python small-scores outside-data lint langgraph record promise baselines)
small-module install instructions frameworks record-frameworks full-scores slow-cases: optimised
# Rehearsals run in real time, so they run alone.
rehearsals: $(filter-out rehearsals,$(release))

# Only for speed: two chains of long steps, and then the short ones wherever a core is free.
test: readme
python: test
playground book: exported-types
langgraph record baselines: web
# The Python tests leave a core free, and often both.
lint small-scores outside-data: web test
fuzz-briefly: small-module
instructions library: fuzz-briefly

SHELL := bash
# Without MAKEFLAGS, cargo uses every core that the other step leaves idle.
$(run) $(release):
	@printf '\n== %s\n' $@; TIMEFORMAT='== $@ took %0R s, and %0U + %0S s of CPU'; time env -u MAKEFLAGS -u MFLAGS .ci/$@ 2>&1
