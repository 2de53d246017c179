# Serves a Shiny app on the socket of its session. The argument is its file.
local({
  file <- commandArgs(trailingOnly = TRUE)[[1]]
  app <- if (tolower(basename(file)) %in% c("app.r", "server.r", "ui.r")) "." else file
  socket <- structure(Sys.getenv("ATELIER_SOCKET"), mask = strtoi("077", 8))
  shiny::runApp(app, port = socket, launch.browser = FALSE)
})
