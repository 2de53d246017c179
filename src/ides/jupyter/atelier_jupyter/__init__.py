"""Atelier's changes to the Jupyter server. server.py lists them."""
