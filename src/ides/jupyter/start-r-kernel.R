# Starts the kernel for R. The library of an renv project usually lacks IRkernel, so R loads it before it reads the
# profile, which activates the project.
invisible(loadNamespace("IRkernel"))
local({
  home <- paste0(normalizePath("~"), "/")
  is_project <- function(folder) file.exists(file.path(folder, "renv", "activate.R"))
  folder <- getwd()
  while (!is_project(folder) && startsWith(dirname(folder), home)) folder <- dirname(folder)
  if (is_project(folder)) {
    before <- setwd(folder)
    on.exit(setwd(before))
  }
  profiles <- c(Sys.getenv("R_PROFILE_USER"), if (!nzchar(Sys.getenv("ATELIER_UNTRUSTED"))) ".Rprofile", "~/.Rprofile")
  for (profile in head(profiles[file.exists(profiles)], 1)) source(profile, local = globalenv())
})
IRkernel::main()
