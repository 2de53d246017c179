import multiprocessing
import os
import subprocess
import sys


def work(parameter):
    subprocess.run(["bash", os.environ["LAB"] + "/report.sh", "VERSION", parameter], check=True)


if __name__ == "__main__":
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        pool.map(work, sys.argv[1:])
