"""Starts the recorder of `brooks record`, and then runs the `sitecustomize` that this file hides.

Every Python that the recorded command starts runs this file, so it keeps to syntax that even Python 2 accepts.
"""

import os
import sys

try:
    import _brooks_record

    if sys.version_info >= _brooks_record.OLDEST_PYTHON:
        _brooks_record.install()
except Exception:
    # A much older Python cannot even parse the recorder, and also runs without it.
    pass

_folder = os.path.dirname(os.path.abspath(__file__))
sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != _folder]

_was_first = os.environ.get("PYTHONPATH", "").split(os.pathsep)[0] == _folder
_this_module = sys.modules.pop("sitecustomize")
try:
    __import__("sitecustomize")
except ImportError as error:
    if "sitecustomize" not in str(error):
        raise
finally:
    # The import of this file fails unless it leaves a module under its name.
    sys.modules.setdefault("sitecustomize", _this_module)

if _was_first and "_brooks_record" in sys.modules:
    # OpenTelemetry's `sitecustomize` moves its folder to the front, which would hide this file from child processes.
    _brooks_record.put_first_in_python_path()
