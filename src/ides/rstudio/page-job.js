// Runs in RStudio's page, and submits the open file as a job. It uses page-api.js. `HOME` is the user's home directory.

/** The tab of the open document. It has the path as a title, and a star while there are unsaved changes. */
const OPEN_TAB = '.rstudio_source_panel .gwt-TabLayoutPanelTab-selected'

/** Submits the open file with the folder, the R, the Python and the resources of this session, and returns the job. Throws the reason if it cannot. */
async function submitOpenFile() {
  const tab = document.querySelector(OPEN_TAB)
  const path = tab?.querySelector('[title^="~/"], [title^="/"]')?.title
  if (tab === null) throw new Error('Open the file that you want to run as a job.')
  if (path === undefined || tab.innerText.trim().endsWith('*')) {
    throw new Error('Save the file first, because a job runs what is saved.')
  }
  const { r, python, programs, cluster, profile, options } = await ask(
    'GET',
    `/sessions/${SESSION}`,
  )
  return ask('POST', '/jobs', {
    script: inHome(path),
    ...(await foldersFor(path)),
    r: r ?? (cluster === null ? await idOfR(programs) : null),
    python: python === 'default' ? null : python,
    cluster,
    profile,
    options,
  })
}

function inHome(path) {
  return path.replace(/^~/, () => HOME)
}

/** Returns the working directory and the startup files that the console has. Notebooks and Quarto do not use the console. */
async function foldersFor(path) {
  if (/\.(ipynb|qmd)$/i.test(path)) return {}
  const status = await frontStatus()
  if (status === undefined) throw new Error('The session does not respond. Try again.')
  const [working, start] = [status.folders.working, status.folders.start].map(inHome)
  return {
    workingDirectory: working,
    environment: start === working ? {} : { ATELIER_R_START: start },
  }
}

/** Returns the id of the R that this session runs without a choice, because the folder of the file may decide on another one. */
async function idOfR(programs = []) {
  const used = programs.find(({ language }) => language === 'r')
  const all = (await ask('GET', '/versions')).items.filter(({ language }) => language === 'r')
  const found =
    all.find(({ id }) => id === used?.path) ?? all.find(({ version }) => version === used?.version)
  return found?.id ?? null
}
