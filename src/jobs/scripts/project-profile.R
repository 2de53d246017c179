# The profile of each R that a job in an R project starts, such as its workers. R itself reads only the .Rprofile of its folder.
local({
  project <- Sys.getenv("ATELIER_R_PROJECT")
  if (!file.exists(".Rprofile") && startsWith(getwd(), file.path(normalizePath(project), ""))) {
    before <- setwd(project)
    on.exit(setwd(before))
  }
  profiles <- c(".Rprofile", "~/.Rprofile")
  profile <- profiles[file.exists(profiles)][1]
  if (!is.na(profile)) source(profile, local = globalenv())
})
