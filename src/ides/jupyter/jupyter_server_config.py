# Lets the server find the packages atelier_history and atelier_output. PYTHONPATH would also reach kernels and terminals.
import os
import sys

sys.path.append(os.path.join(os.environ["ATELIER_RUNTIME"], "ides", "jupyter"))
