# Replaces rstudioapi::translateLocalUrl(), because the desktop build of rsession maps no ports. The front notes the address
# of the session as the browser sees it.
.rs.addApiFunction("translateLocalUrl", function(url, absolute = FALSE) {
  local <- "^http://(127[.]0[.]0[.]1|localhost|0[.]0[.]0[.]0|\\[::1\\]):([0-9]+)(/|$|(?=[?#]))"
  if (!grepl(local, url, perl = TRUE)) return(url)
  base <- if (absolute) readLines(file.path(Sys.getenv("ATELIER_DIRECTORY"), "rstudio", "address"), warn = FALSE)
  paste0(base, sub(local, "p/\\2/", url, perl = TRUE))
})
