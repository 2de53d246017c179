# Puts the libraries of the user's groups between the user's own and those of the server. renv replaces them all later.
local({
  version <- paste(R.version$major, sub("\\..*", "", R.version$minor), sep = ".")
  folders <- file.path(strsplit(Sys.getenv("ATELIER_PACKAGES"), ":")[[1]], "R")
  libraries <- file.path(folders[dir.exists(folders)], version)
  for (each in libraries[!dir.exists(libraries)]) message(dirname(each), " has no packages for R ", version, ".")
  # install.packages() takes the first library, which must not be the group's.
  own <- strsplit(Sys.getenv("R_LIBS_USER"), ":")[[1]][1]
  if (grepl("^[~/]", own)) dir.create(own, showWarnings = FALSE, recursive = TRUE) else own <- NULL
  of_server <- .libPaths() %in% normalizePath(c(.Library.site, .Library), mustWork = FALSE)
  .libPaths(c(.libPaths()[!of_server], own, libraries))
})
