append_path("PATH", pathJoin(os.getenv("SITE_SOFTWARE"), "tools/bin"))
-- Users of test machines may not open /dev/fuse, so Apptainer unpacks SIF files.
setenv("APPTAINER_UNSQUASH", "1")
