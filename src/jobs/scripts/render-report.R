# Gives each parameter of a document the type of its default. The arguments are the document, a path, and the parameters.
# Renders R Markdown, and writes the name of the output to that path. For Quarto, it only writes the parameters there.
local({
  arguments <- commandArgs(trailingOnly = TRUE)
  document <- arguments[1]
  is_quarto <- grepl("[.]qmd$", document, ignore.case = TRUE)
  if (!is_quarto) source(Sys.getenv("ATELIER_NOTE_R"), local = TRUE)
  setwd(Sys.getenv("ATELIER_R_FOLDER", "."))

  refuse <- function(...) {
    message("atelier: ", ...)
    quit(status = 126)
  }

  warn <- function(...) message("atelier: Warning: ", ...)

  refuse_fallback <- function(text) {
    if (Sys.getenv("ATELIER_ALLOW_FALLBACK") != "yes") refuse(text, " (To run the job anyway, add --allow-fallback.)")
    warn(text)
  }

  # Reads YAML with all single values as text, because its own rules make 5e-8 a text, 010 eight, and the gene NO false.
  read_texts <- function(text) {
    tags <- c("int", "int#hex", "int#oct", "float#fix", "float#exp", "bool#yes", "bool#no")
    tryCatch(yaml::yaml.load(text, handlers = sapply(tags, function(tag) identity)), error = function(error) NA)
  }

  as_number <- function(texts, may_be_integer) {
    numbers <- suppressWarnings(as.numeric(sub("^(-?)[.](inf)$", "\\1\\2", texts, ignore.case = TRUE)))
    is_whole <- all(grepl("^[-+]?[0-9]+$", texts)) && all(abs(numbers) <= .Machine$integer.max)
    if (may_be_integer && is_whole) as.integer(numbers) else numbers
  }

  as_logical <- function(texts) {
    match(tolower(texts), c("true", "t", "yes", "y", "on", "1", "false", "f", "no", "n", "off", "0")) <= 6
  }

  # R's own parsers ignore what follows a date, so the pattern comes first.
  as_time <- function(texts, pattern, zone) {
    whole <- paste0(sub("T", " ", texts), substring(" 00:00:00", nchar(texts) - 9))
    as.POSIXct(ifelse(grepl(pattern, texts), whole, NA), tz = zone, format = "%Y-%m-%d %H:%M:%S")
  }

  guess <- function(texts) {
    if (!anyNA(as_number(texts, TRUE))) return(as_number(texts, TRUE))
    if (all(tolower(texts) %in% c("true", "false", "yes", "no"))) as_logical(texts) else texts
  }

  # Converts texts, or a list of them. `wrong` refuses the parameter with what would be right.
  convert <- function(given, default, wrong) {
    checked <- function(values, right) if (any(is.na(values) & !given %in% "NA")) wrong(right) else values
    has_no_type <- length(default) == 0 || identical(default, NA)
    if (is.null(given)) return(NULL)
    if (identical(given, NA)) wrong("a single value, or a list such as [A, B]")
    if (is.list(default) && !is.null(names(default)) && is.null(names(given))) wrong("a list such as {", names(default)[1], ": 1}")
    if (is.list(given) && (is.list(default) || has_no_type)) {
      keys <- if (is.null(names(given))) list(1) else names(given)
      if (length(given) == 0) return(given)
      return(Map(function(each, key) convert(each, if (!has_no_type) default[[key]], wrong), given, keys))
    }
    if (!is.null(names(given))) wrong("values without names")
    given <- as.character(unlist(given))
    day <- "^[0-9]{4}-[0-9]{2}-[0-9]{2}"
    if (has_no_type) {
      guess(given)
    } else if (inherits(default, "Date")) {
      checked(as.Date(as_time(given, paste0(day, "$"), "UTC")), "a date such as 2026-06-01")
    } else if (inherits(default, "POSIXct")) {
      times <- as_time(given, paste0(day, "([ T][0-9]{2}(:[0-9]{2}){1,2})?$"), c(attr(default, "tzone"), "")[1])
      checked(times, "a time such as 2026-06-01 14:30")
    } else if (is.factor(default)) {
      checked(factor(given, levels(default)), paste("one of", toString(levels(default))))
    } else if (is.object(default) || is.function(default)) {
      wrong("an R object, which a job cannot give")
    } else if (is.list(default)) {
      lapply(given, guess)
    } else if (is.numeric(default)) {
      checked(as_number(given, is.integer(default)), "a number such as 0.05 or 5e-8")
    } else if (is.logical(default)) {
      checked(as_logical(given), "true or false")
    } else {
      given
    }
  }

  value_of <- function(parameter, text) {
    default <- parameter$value
    is_list <- is.list(default) || length(default) > 1 || isTRUE(parameter$multiple)
    # Quarto's own way to give a text is in quotes.
    if (is.character(default) && !is_list && !(is_quarto && grepl("^[\"'[]", text))) return(text)
    is_yaml <- grepl("^([\"'[{]|(null|NULL|~)$)", text)
    given <- if (is_list && !grepl("^[[{]", text)) read_texts(paste0("[", text, "]")) else if (is_yaml) read_texts(text) else text
    if (is.null(default) && grepl("^[\"']", text) && is.character(given)) return(given)
    convert(given, default, function(...) refuse("The parameter ", parameter$name, " must be ", ..., ", but it is '", text, "'."))
  }

  given <- arguments[-(1:2)]
  texts <- stats::setNames(sub("^[^=]*=", "", given), sub("=.*", "", given))
  texts <- texts[!duplicated(names(texts), fromLast = TRUE)]
  declared <- if (length(texts) > 0) {
    knitr::knit_params(readLines(document, warn = FALSE, encoding = "UTF-8"), evaluate = !is_quarto)
  }
  unknown <- setdiff(names(texts), names(declared))
  no_such <- function(name) {
    paste0("The document has no parameter ", name, ". It has: ", if (length(declared) > 0) toString(names(declared)) else "none")
  }
  for (name in names(texts)[grepl("^0[0-9]+$", texts)]) {
    default <- declared[[name]]$value
    if (length(default) == 0 || identical(default, NA)) {
      warn("The parameter ", name, " becomes a number without its leading zeros. For a text, give it a text as its default.")
    }
  }

  if (is_quarto) {
    # The project and the folders above the document may declare more. R runs in the folder of the project.
    folders <- Reduce(file.path, strsplit(dirname(document), "/")[[1]], accumulate = TRUE)
    settings <- c(Sys.glob("_quarto.y*ml"), Filter(file.exists, file.path(folders, "_metadata.yml")))
    of_project <- lapply(settings, function(file) names(yaml::read_yaml(file, readLines.warn = FALSE)$params))
    # Without any declaration, there is no default that could take the place of a mistyped name.
    report <- if (length(declared) + length(unlist(of_project)) > 0) refuse_fallback else warn
    for (name in setdiff(unknown, unlist(of_project))) report(no_such(name))
    # Quarto has no dates or other R objects among its parameters.
    lines <- Map(names(texts), texts, f = function(name, text) {
      if (is.null(declared[[name]]) || !is.null(declared[[name]]$expr)) return(paste0(name, ": ", text))
      values <- stats::setNames(list(value_of(declared[[name]], text)), name)
      quoted <- rapply(values, structure, "character", how = "replace", quoted = TRUE)
      yaml::as.yaml(quoted, precision = 17, handlers = list(logical = function(x) structure(tolower(x), class = "verbatim")))
    })
    xfun::write_utf8(unlist(lines), arguments[2])
    quit()
  }

  for (name in unknown) refuse(no_such(name))
  params <- Map(value_of, declared[names(texts)], texts)
  # knitr's cache ignores changed parameters and data, so each job has an empty one.
  knitr::opts_hooks$set(cache.path = function(options) replace(options, "cache.path", file.path(tempdir(), "cache/")))
  name <- paste0(Sys.getenv("ATELIER_REPORT_NAME"), ".", Sys.getenv("ATELIER_WORKBENCH_JOB_ID"))
  # rmarkdown adds the ending of the format only to a name without a dot.
  output <- rmarkdown::render(document, output_file = gsub("[. ]", "-", name), params = params, envir = globalenv())
  writeLines(normalizePath(output), arguments[2], useBytes = TRUE)
})
