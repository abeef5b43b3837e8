"""The clocks by which calls are timed. The virtual clock replaces them with readings that never run ahead."""

import time

date = time.time
seconds = time.perf_counter
