name: brooks check
description: Compare scaling curves with their recorded baselines, and annotate the differences.
inputs:
  baselines:
    description: Folder of the baseline files
    default: baselines
  arguments:
    description: More arguments for brooks check, separated by spaces
    default: ""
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
      run: |
        read -ra arguments <<<"$ARGUMENTS"
        "$RUNNER_TEMP/brooks/bin/brooks" check --github --baselines "$BASELINES" "${arguments[@]}"
