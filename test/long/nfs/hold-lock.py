# Waits in mmap(2) for the stopped file server, in a second thread. Meanwhile the kernel keeps the memory lock of this
# process, which each reader of its /proc/PID/environ needs. It also keeps a SQLite transaction open in the home, as
# IPython's history does. The argument is a local folder: the file `stopped` there starts the wait.
import ctypes, mmap, os, sqlite3, sys, threading, time

def note(name, text):
    with open(f"{sys.argv[1]}/{name}", "w") as file:
        file.write(text)

def map_until_resumed():
    while not os.path.exists(f"{sys.argv[1]}/resumed"):
        # Python's own mmap would first wait in fstat(2), without the lock.
        libc.mmap(None, 4096, mmap.PROT_READ, mmap.MAP_SHARED, mapped, 0)
        time.sleep(0.5)

libc = ctypes.CDLL(None)
mapped = os.open(__file__, os.O_RDONLY)
history = sqlite3.connect(os.path.expanduser("~/history.sqlite"))
history.execute("create table lines (line)")
history.execute("insert into lines values ('before')")
note("pid", str(os.getpid()))
while not os.path.exists(f"{sys.argv[1]}/stopped"):
    time.sleep(0.5)
thread = threading.Thread(target=map_until_resumed)
thread.start()
thread.join()
history.execute("insert into lines values ('after')")
history.commit()
note("history", str(history.execute("select count(*) from lines").fetchone()[0]))
