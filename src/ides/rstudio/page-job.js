// Runs in RStudio's page, and submits the open file as a job or publishes it. It uses page-api.js. `HOME` is the user's home directory.

/** The tab of the open document. It has the path as a title, and a star while there are unsaved changes. */
const OPEN_TAB = '.rstudio_source_panel .gwt-TabLayoutPanelTab-selected'

/** The largest text that the API takes. */
const TEXT_BYTES = 512 * 1024

/** Returns the path of the open file. Throws if there is none, or if it has unsaved changes. */
function savedPath(purpose, reason) {
  const tab = document.querySelector(OPEN_TAB)
  const path = tab?.querySelector('[title^="~/"], [title^="/"]')?.title
  if (tab === null) throw new Error(`Open the file that you want to ${purpose}.`)
  if (path === undefined || tab.innerText.trim().endsWith('*')) {
    throw new Error(`Save the file first, because ${reason}.`)
  }
  return path
}

function publishOpenFile() {
  const path = savedPath('publish', 'Atelier publishes what is saved')
  window.open(publishDialogAddress(inHome(path)), '_blank')
}

/** Submits the open file with the folder, the R, the Python and the resources of this session, and returns the job. Throws the reason if it cannot. */
async function submitOpenFile() {
  const path = savedPath('run as a job', 'a job runs what is saved')
  const { r, python, programs, cluster, profile, options } = await ask(
    'GET',
    `/sessions/${SESSION}`,
  )
  const job = {
    script: inHome(path),
    ...(await foldersFor(path)),
    r: r ?? (cluster === null ? await idOfR(programs) : null),
    python: python === 'default' ? null : python,
    cluster,
    profile,
    options,
  }
  return ask('POST', '/jobs', { ...job, textBase64: await savedText(path) })
}

/** Returns a file in base64, because a node may need a helper to read it. Returns undefined if it is too large, or R does not send it. */
async function savedText(path) {
  try {
    const query = new URLSearchParams({ name: 'job', file: path })
    const response = await fetch(`export/job?${query}`, {
      cache: 'no-store',
      redirect: 'error',
      signal: AbortSignal.timeout(5000),
    })
    const bytes = new Uint8Array(await response.arrayBuffer())
    // Only a download is the file, and not a page of RStudio.
    if (!response.ok || !response.headers.has('content-disposition') || bytes.length > TEXT_BYTES)
      return undefined
    return btoa(Array.from(bytes, (byte) => String.fromCodePoint(byte)).join(''))
  } catch {
    return undefined
  }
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
