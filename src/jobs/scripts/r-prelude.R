# Runs in the R of a job before the copy of its script. Scripts find their own file in commandArgs(), which names the copy.
invisible(local({
  setwd(Sys.getenv("ATELIER_R_FOLDER", "."))
  Sys.unsetenv("ATELIER_R_FOLDER")
  words <- commandArgs()
  trailing <- commandArgs(trailingOnly = TRUE)
  copy <- match("--file=/dev/fd/9", words)
  words <- words[-copy]
  unlockBinding("commandArgs", baseenv())
  assign("commandArgs", function(trailingOnly = FALSE) if (trailingOnly) trailing else words, baseenv())
  lockBinding("commandArgs", baseenv())
}))
