"""Imports the modules of the extension from the source tree."""
import importlib
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "src/ides/jupyter"))

connection, handlers, keeper, notebooks, outputs, runs, unsaved = (
    importlib.import_module(f"atelier_output.{name}") for name in ("connection", "handlers", "keeper", "notebooks", "outputs", "runs", "unsaved")
)
