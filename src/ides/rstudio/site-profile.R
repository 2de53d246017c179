# The site profile of the R that Atelier installs beside RStudio.
local({
  # Jobs and notebooks cannot ask for a mirror of CRAN. The first one in R's own list picks a server nearby.
  first <- readLines(file.path(R.home("doc"), "CRAN_mirrors.csv"), n = 2)[2]
  options(repos = c(CRAN = regmatches(first, regexpr("https://[^,\"]+", first))))

  # Without the user's library, the owner of this R would install packages into it, and lose them at the next update.
  library <- path.expand(strsplit(Sys.getenv("R_LIBS_USER"), ":")[[1]][1])
  is_default <- isTRUE(startsWith(library, path.expand("~/R/")))
  if (is_default && dir.create(library, showWarnings = FALSE, recursive = TRUE)) {
    .libPaths(c(library, .libPaths()))
  }
})
