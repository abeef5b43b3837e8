"""The `brooks` command, also available as `python -m brooks`."""

import signal
import sys

from brooks._brooks import run_command


def main() -> int:
    # Python's handler would not run until the native command has returned.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    return run_command(["brooks", *sys.argv[1:]])


if __name__ == "__main__":
    sys.exit(main())
