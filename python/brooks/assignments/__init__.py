"""Programming assignments with graders: `python -m brooks.assignments --help`."""
