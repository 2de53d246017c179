# Lets the server find the package atelier_output. PYTHONPATH would also reach kernels and terminals.
import os
import sys

sys.path.append(os.path.join(os.environ["ATELIER_RUNTIME"], "ides", "jupyter"))
