# A part of R's site profile if the site has a repository. repositories.sh appends the line that names it.
options(
  # A repository of binaries chooses them by this text. R does not send one that begins with "R (".
  HTTPUserAgent = sprintf("R/%1$s R (%1$s %2$s)", getRversion(), paste(R.version$platform, R.version$arch, R.version$os))
)
