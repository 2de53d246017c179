# Imports what a kernel and pip need, so that the template contains compiled modules and the first kernel starts fast.
# ruff: noqa: F401
import IPython.core.completer, ipykernel.debugger, ipykernel.kernelapp, jedi, runpy
import pip._internal.commands.install, pip._internal.commands.list
