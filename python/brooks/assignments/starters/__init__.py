"""Starter files. The docstring of each is the text of its assignment."""
