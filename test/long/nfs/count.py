# A job that counts until the file in its first argument exists, on its output and in a file in the home directory.
import os, sys, time

with open(os.path.expanduser("~/counted"), "w") as file:
    number = 0
    while number < 3 or not os.path.exists(sys.argv[1]):
        number += 1
        print(number, flush=True)
        print(number, file=file)
        time.sleep(0.5)
print("end")
