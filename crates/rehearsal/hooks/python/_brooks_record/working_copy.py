"""Makes `brooks rehearse` import the project from its copy, even if an editable install names the original.

A module often writes beside its own file, and would otherwise change the original.
"""

from __future__ import annotations

import os
import sys


def in_copy(path: str) -> str:
    """Returns the place in the copy of a full path into the project, and any other path unchanged."""
    original = os.path.join(os.environ["BROOKS_ORIGINAL"], "")
    real = os.path.realpath(path)
    if not os.path.isabs(path) or not (real + os.sep).startswith(original):
        return path

    place = os.path.normpath(os.path.join(os.environ["BROOKS_COPY"], real[len(original) :]))
    # setuptools names a single module without its extension.
    is_copied = os.path.exists(place) or os.path.exists(place + ".py")
    is_linked = os.path.realpath(place) == real
    return place if is_copied and not is_linked else path


def redirect_imports() -> None:
    sys.path[:] = map(in_copy, sys.path)
    # Unless a project keeps its packages in a folder such as `src`, setuptools installs a finder for them.
    for name, module in list(sys.modules.items()):
        if name.startswith("__editable__") and hasattr(module, "MAPPING"):
            module.MAPPING.update({package: in_copy(path) for package, path in module.MAPPING.items()})
