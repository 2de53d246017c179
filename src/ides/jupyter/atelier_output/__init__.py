"""Keeps the output of cells while no page is open. keeper.py is the extension."""
