# Notes the packages of this R for the job's page, with the command from offer_r_record.
invisible(local({
  if (nzchar(Sys.getenv("ATELIER_NOTE_PACKAGES"))) {
    note <- c("-c", Sys.getenv("ATELIER_NOTE_PACKAGES"), "note", Sys.getenv(c("ATELIER_RECORD", "ATELIER_WORKBENCH_JOB_ID")), "r", .libPaths())
    Sys.unsetenv(c("ATELIER_NOTE_PACKAGES", "ATELIER_RECORD"))
    system2("/bin/sh", shQuote(note), stdout = FALSE, stderr = FALSE, stdin = "/dev/null")
  }
}))
