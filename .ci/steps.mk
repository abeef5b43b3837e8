# The steps of .ci/run and .ci/release, in the order in which they start. A step is a script in this folder and also runs alone.
run := lint clippy playground readme package test record acceptance python promise exact-scores web book baselines
# .ci/release exports BROOKS_DATA wherever it finds other people's data.
release := optimised small-module package full-scores samples browsers install $(if $(BROOKS_DATA),outside-data) frameworks \
	record-frameworks langgraph ray mutants slow-cases instructions fuzz-corpus platforms library exported-types
steps := $(sort $(run) $(release))

.PHONY: run release list $(steps)
run: $(run)
release: $(release)
list:
	@echo $($(OF))

# A step waits only for the steps whose products it uses.
record acceptance python promise exact-scores web baselines: readme
python promise ray mutants: package
web: playground
full-scores browsers install outside-data frameworks record-frameworks langgraph ray slow-cases instructions: optimised
browsers: small-module

SHELL := bash
# Writes the times of a step to $(RESULTS)/STEP, and marks a pass. Without MAKEFLAGS, cargo uses every idle core.
$(steps):
	@printf '\n== %s\n' $@; TIMEFORMAT='%0R %0U %0S'; \
	{ time env -u MAKEFLAGS -u MFLAGS .ci/$@ 2>&1; } 2>"$(RESULTS)/$@" && touch "$(RESULTS)/$@.passed"
