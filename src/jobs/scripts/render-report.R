# Renders an R Markdown document. The arguments are the file, a folder with pandoc for an R that has none, and the parameters.
local({
  arguments <- commandArgs(trailingOnly = TRUE)
  if (!rmarkdown::pandoc_available()) rmarkdown::find_pandoc(cache = FALSE, dir = arguments[2])
  declared <- knitr::knit_params(readLines(arguments[1], warn = FALSE, encoding = "UTF-8"))
  # A parameter whose default is a text stays one, also if it looks like a number.
  value <- function(name, text) if (is.character(declared[[name]]$value)) text else yaml::yaml.load(text)
  given <- arguments[-(1:2)]
  params <- Map(value, sub("=.*", "", given), sub("^[^=]*=", "", given))
  invisible(rmarkdown::render(arguments[1], params = params, envir = globalenv()))
})
