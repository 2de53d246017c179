# Prints the version and the prefix of this Python, whether it has ipykernel, and whether it is managed. Like pip, it looks
# for a file with which a distribution reserves its Python for its own package manager.
import os, sys, sysconfig, importlib.util as u
managed = sys.prefix == sys.base_prefix and os.path.exists(sysconfig.get_path("stdlib") + "/EXTERNALLY-MANAGED")
print("%d.%d.%d" % sys.version_info[:3], sys.prefix, int(u.find_spec("ipykernel") is not None), *["managed"] * managed, sep="\t")
