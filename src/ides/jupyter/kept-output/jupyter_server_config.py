# Lets the server find the extension beside this file. PYTHONPATH would also reach kernels and terminals.
import os
import sys

sys.path.append(os.path.join(os.path.dirname(__file__), "python"))
