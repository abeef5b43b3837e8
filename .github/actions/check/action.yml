name: brooks check
description: Compare scaling curves with their recorded baselines, and annotate the differences.
inputs:
  baselines:
    description: Folder of the baseline files
    default: baselines
  arguments:
    description: More arguments for brooks check, separated by spaces
    default: ""
  changed-scenarios:
    description: >-
      What to do when a scenario or profile differs from the recorded one: "compare" measures the effect of the change,
      and "refuse" fails without running it
    default: compare
  working-directory:
    description: Folder in which the baselines were recorded
    default: .
runs:
  using: composite
  steps:
    - name: Build brooks
      shell: bash
      run: |
        rustup toolchain install 1.95 --profile minimal
        cargo +1.95 install --locked --path "$GITHUB_ACTION_PATH/../../.." --root "$RUNNER_TEMP/brooks"
    - name: Check the baselines
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        BASELINES: ${{ inputs.baselines }}
        ARGUMENTS: ${{ inputs.arguments }}
        CHANGED: ${{ inputs.changed-scenarios }}
      run: |
        read -ra arguments <<<"$ARGUMENTS"
        case "$CHANGED" in
          compare) [[ " ${arguments[*]} " == *" --despite-changes "* ]] || arguments+=(--despite-changes) ;;
          refuse) ;;
          *) echo "::error title=brooks check::changed-scenarios must be compare or refuse"; exit 2 ;;
        esac
        "$RUNNER_TEMP/brooks/bin/brooks" check --github --baselines "$BASELINES" "${arguments[@]}"
