# Runs in the R of a job before the copy of its script. Scripts find their own file in commandArgs(), which names the copy.
invisible(local({
  own <- Sys.getenv("ATELIER_FILE")
  setwd(Sys.getenv("ATELIER_R_FOLDER", "."))
  Sys.unsetenv(c("ATELIER_FILE", "ATELIER_R_FOLDER"))
  words <- commandArgs()
  trailing <- commandArgs(trailingOnly = TRUE)
  copy <- match("--file=/dev/fd/9", words)
  words <- if (words[copy - 1] == own) words[-copy] else replace(words, copy, own)
  unlockBinding("commandArgs", baseenv())
  assign("commandArgs", function(trailingOnly = FALSE) if (trailingOnly) trailing else words, baseenv())
  lockBinding("commandArgs", baseenv())
}))
