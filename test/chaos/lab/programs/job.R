system2("bash", c(file.path(Sys.getenv("LAB"), "report.sh"), "VERSION", shQuote(commandArgs(TRUE))))
