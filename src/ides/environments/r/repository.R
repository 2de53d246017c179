# The site profile of each R if the site has a repository. It reads R's own site profile first. The user's profile follows.
# repositories.sh appends the line that names the repository.
if (file.exists(file.path(R.home("etc"), "Rprofile.site"))) sys.source(file.path(R.home("etc"), "Rprofile.site"), environment())
options(
  # A repository of binaries chooses them by this text. R does not send one that begins with "R (".
  HTTPUserAgent = sprintf("R/%1$s R (%1$s %2$s)", getRversion(), paste(R.version$platform, R.version$arch, R.version$os))
)
