prepend_path("PATH", pathJoin(os.getenv("SITE_SOFTWARE"), "python/bin"))
