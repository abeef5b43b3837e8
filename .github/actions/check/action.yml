name: brooks check
description: Compare scaling curves with their recorded baselines, and annotate the differences.
inputs:
  baselines:
    description: Folder of the baseline files
    default: baselines
  arguments:
    description: More arguments for brooks check, separated by spaces or line breaks
    default: ""
  record:
    description: A command to run under brooks record before the check, such as "python job.py"
    default: ""
  rehearse:
    description: >-
      A command to run under brooks rehearse before the check, such as "python team.py {n}". It calls no model, and
      needs no key
    default: ""
  replies:
    description: For rehearse, the file that brooks record --replies has written
    default: ""
  sizes:
    description: For rehearse, the sizes that replace {n}, such as "2,4,8" or "1..32"
    default: ""
  axes:
    description: For rehearse, other arguments to vary, one on each line; "rounds=1,2,4" replaces {rounds}
    default: ""
  call-time:
    description: For rehearse, factors on the time of every reply, such as "1x,2x"
    default: ""
  rate-limit:
    description: For rehearse, the provider's limits, such as "none,60,500"
    default: ""
  reps:
    description: For rehearse, the runs of each combination
    default: ""
  deadline:
    description: For rehearse, a time such as "45s"; the step fails if no size finishes within it
    default: ""
  budget:
    description: For rehearse, a cost such as "0.10usd"; the step fails if every size costs more
    default: ""
  model:
    description: For rehearse, the model whose prices apply to the budget
    default: ""
  clock:
    description: For rehearse, "auto", "real" or "virtual"
    default: ""
  faults:
    description: >-
      For rehearse, faults to try, such as "all" or "hang,limit"; the step fails if the program has a problem. It needs
      neither sizes nor baselines
    default: ""
  rehearse-arguments:
    description: More arguments for brooks rehearse, one on each line, such as "--prepare=rm -rf cache"
    default: ""
  changed-scenarios:
    description: >-
      What to do when a scenario or profile differs from the recorded one: "compare" measures the effect of the change,
      and "refuse" fails without running it
    default: compare
  allow-better:
    description: Pass if all changes are improvements
    default: "false"
  allow-inconclusive:
    description: Only warn if the check cannot decide
    default: "false"
  working-directory:
    description: Folder in which the baselines were recorded
    default: .
runs:
  using: composite
  steps:
    - name: Download the released binary
      id: release
      shell: bash
      env:
        ACTION_REPOSITORY: ${{ github.action_repository }}
        ACTION_REF: ${{ github.action_ref }}
      run: |
        "$BASH" "$GITHUB_ACTION_PATH/download.sh"
    # hashFiles sees only the workspace, and the action is unpacked outside it.
    - name: Fingerprint the sources
      id: sources
      if: steps.release.outputs.downloaded != 'true'
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH/../../.."
        hash=$(find . -type f -not -path './.git/*' -not -path './target/*' -not -path './baselines/*' -not -path './tests/*' |
          LC_ALL=C sort | tr '\n' '\0' | xargs -0 git hash-object --no-filters | git hash-object --stdin)
        echo "key=brooks-$RUNNER_OS-$RUNNER_ARCH-${ImageOS:-self-hosted}-$hash" >>"$GITHUB_OUTPUT"
    - name: Restore brooks
      id: cache
      if: steps.release.outputs.downloaded != 'true'
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/brooks
        key: ${{ steps.sources.outputs.key }}
    - name: Build brooks
      if: steps.release.outputs.downloaded != 'true' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: |
        rustup toolchain install 1.100 --profile minimal
        cargo +1.100 install --locked --path "$GITHUB_ACTION_PATH/../../.." --root "$RUNNER_TEMP/brooks"
    # Saved before the check, so that a job that fails fills the cache too.
    - name: Save brooks
      if: steps.release.outputs.downloaded != 'true' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/brooks
        key: ${{ steps.sources.outputs.key }}
    # $BASH is the full path. On Windows, brooks would find the stub of WSL under the bare name.
    - name: Record the program
      if: inputs.record != ''
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        COMMAND: ${{ inputs.record }}
      run: |
        "$RUNNER_TEMP/brooks/bin/brooks" record -- "$BASH" -ec "$COMMAND"
    - name: Rehearse the program
      if: >-
        inputs.rehearse || inputs.replies || inputs.sizes || inputs.axes || inputs.call-time || inputs.rate-limit ||
        inputs.reps || inputs.deadline || inputs.budget || inputs.model || inputs.clock || inputs.faults ||
        inputs.rehearse-arguments
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        COMMAND: ${{ inputs.rehearse }}
        REPLIES: ${{ inputs.replies }}
        SIZES: ${{ inputs.sizes }}
        AXES: ${{ inputs.axes }}
        CALL_TIME: ${{ inputs.call-time }}
        RATE_LIMIT: ${{ inputs.rate-limit }}
        REPS: ${{ inputs.reps }}
        DEADLINE: ${{ inputs.deadline }}
        BUDGET: ${{ inputs.budget }}
        MODEL: ${{ inputs.model }}
        CLOCK: ${{ inputs.clock }}
        FAULTS: ${{ inputs.faults }}
        ARGUMENTS: ${{ inputs.rehearse-arguments }}
      run: |
        if [[ -z "$COMMAND" || -z "$REPLIES" ]]; then
          echo "::error title=brooks rehearse::a rehearsal needs the inputs rehearse and replies"
          exit 2
        fi
        arguments=("$REPLIES")
        [[ -z "$SIZES" ]] || arguments+=(-n "$SIZES")
        option() { [[ -z "$2" ]] || arguments+=("--$1=$2"); }
        while read -r axis; do
          option axis "$axis"
        done <<<"${AXES//$'\r'/}"
        option call-time "$CALL_TIME"
        option rate-limit "$RATE_LIMIT"
        option clock "$CLOCK"
        while read -r argument; do
          [[ -z "$argument" ]] || arguments+=("$argument")
        done <<<"${ARGUMENTS//$'\r'/}"
        rehearse() { "$RUNNER_TEMP/brooks/bin/brooks" rehearse "${arguments[@]}" "$@" -- "$BASH" -ec "$COMMAND"; }
        [[ -z "$FAULTS" ]] || rehearse "--faults=$FAULTS"

        option reps "$REPS"
        option deadline "$DEADLINE"
        option budget "$BUDGET"
        option model "$MODEL"
        [[ -n "$FAULTS" && -z "$SIZES$REPS$DEADLINE$BUDGET$MODEL" ]] || rehearse
    - name: Check the baselines
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        BASELINES: ${{ inputs.baselines }}
        ARGUMENTS: ${{ inputs.arguments }}
        CHANGED: ${{ inputs.changed-scenarios }}
        ALLOW_BETTER: ${{ inputs.allow-better }}
        ALLOW_INCONCLUSIVE: ${{ inputs.allow-inconclusive }}
        ONLY_FAULTS: ${{ inputs.faults != '' && inputs.sizes == '' && inputs.record == '' }}
      run: |
        [[ "$ONLY_FAULTS" != true || -e "$BASELINES" ]] || exit 0
        read -ra arguments <<<"$(tr '\r\n' '  ' <<<"$ARGUMENTS")"
        has() { [[ " ${arguments[*]} " == *" $1 "* ]]; }
        allow() {
          case "$2" in
            true) has "--allow-$1" || arguments+=("--allow-$1") ;;
            false | "") ;;
            *) echo "::error title=brooks check::allow-$1 must be true or false"; exit 2 ;;
          esac
        }
        allow better "$ALLOW_BETTER"
        allow inconclusive "$ALLOW_INCONCLUSIVE"
        case "$CHANGED" in
          compare) has --despite-changes || has --refuse-changes || arguments+=(--despite-changes) ;;
          refuse) has --despite-changes || has --refuse-changes || arguments+=(--refuse-changes) ;;
          *) echo "::error title=brooks check::changed-scenarios must be compare or refuse"; exit 2 ;;
        esac
        "$RUNNER_TEMP/brooks/bin/brooks" check --github --baselines "$BASELINES" "${arguments[@]}"
