"""Keeps the content of notebooks and text files that a save in Jupyter replaces."""
