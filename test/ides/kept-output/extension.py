"""Imports the modules of the extension from the source tree."""
import importlib
import sys
import types
from pathlib import Path

package = sys.modules["atelier_output"] = types.ModuleType("atelier_output")
package.__path__ = [str(Path(__file__).resolve().parents[3] / "src/ides/jupyter/kept-output")]

connection, handlers, keeper, notebooks, outputs, runs, unsaved = (
    importlib.import_module(f"atelier_output.{name}") for name in ("connection", "handlers", "keeper", "notebooks", "outputs", "runs", "unsaved")
)
