// Shell lines and R code that let sessions and jobs use the library of the user and of renv projects.

/**
 * Defines `make_r_library`. R uses the user's library only if its folder exists, and cannot install packages from a
 * notebook or job without it.
 */
const MAKE_LIBRARY = `make_r_library() {
  root=$(R RHOME) && version=$(sed -n 's/^Version: //p' "$root/library/base/DESCRIPTION") || return 0
  for library in "$home"/R/*-library/"\${version%.*}"; do
    if [ -d "$library" ]; then return 0; fi
  done
  nice -n 19 R --vanilla --slave -e 'dir.create(strsplit(Sys.getenv("R_LIBS_USER"), ":")[[1]][1], recursive = TRUE)'
}`

/** Creates a missing library of the user, a little later, because R would slow down the start of the IDE. */
export const R_LIBRARY_BESIDE = `${MAKE_LIBRARY}
if command -v R >/dev/null; then ({ sleep 2; make_r_library; } >/dev/null 2>&1 </dev/null &); fi`

/**
 * Creates a missing library of the user if the job's file $1 installs packages, and activates the renv project of a folder
 * above the current one. R itself activates that of the current folder. Expects `home`.
 */
export const R_OF_JOB = `${MAKE_LIBRARY}
if grep -qE 'install[._]|pak' -- "$1" && command -v R >/dev/null; then make_r_library >/dev/null 2>&1 </dev/null || :; fi
at=$PWD
while [ ! -f "$at/renv/activate.R" ]; do
  case "$at" in "$home"/*) at=\${at%/*} ;; *) break ;; esac
done
if [ -f "$at/renv/activate.R" ] && [ "$at" != "$PWD" ] && [ -z "\${R_PROFILE_USER:-}" ]; then
  RENV_PROJECT=$at
  R_PROFILE_USER=$at/renv/activate.R
  export RENV_PROJECT R_PROFILE_USER
fi`

/**
 * Starts the kernel for R. The library of an renv project usually lacks IRkernel, so R loads it before it reads the
 * profile, which activates the project.
 */
const START_R = `invisible(loadNamespace("IRkernel"))
local({
  home <- paste0(normalizePath("~"), "/")
  is_project <- function(folder) file.exists(file.path(folder, "renv", "activate.R"))
  folder <- getwd()
  while (!is_project(folder) && startsWith(dirname(folder), home)) folder <- dirname(folder)
  if (is_project(folder)) {
    before <- setwd(folder)
    on.exit(setwd(before))
  }
  profiles <- c(Sys.getenv("R_PROFILE_USER"), ".Rprofile", "~/.Rprofile")
  for (profile in head(profiles[file.exists(profiles)], 1)) source(profile, local = globalenv())
})
IRkernel::main()`

/** The arguments of R for a kernel. */
export const R_KERNEL = [
  '--slave',
  '--no-init-file',
  '-e',
  START_R,
  '--args',
  '{connection_file}',
] as const
