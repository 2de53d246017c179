// Runs in RStudio's page, and asks whether the user trusts a folder that other accounts can change. It uses page.js.

connection.addEventListener('poll', ({ detail }) => void askForTrust(detail), { once: true })

async function askForTrust(poll) {
  const folders = await (await fetch('.atelier/trust')).text()
  for (const folder of folders.split('\n').filter(Boolean)) {
    const text = `Other accounts can change ${folder}. Its project, startup files and environment are not loaded, because they can run code as you.`
    const actions = { 'Trust folder': () => trust(folder, poll), 'Not now': dismiss }
    show(`trust ${folder}`, text, { severity: 'warning', actions })
  }
}

/** Trusts a folder, and lets RStudio open its project. `poll` is a request with the page's credentials for R. */
async function trust(folder, { headers, body }) {
  const { ok } = await fetch('.atelier/trust', { method: 'POST', body: folder })
  if (!ok) throw new Error('Cannot write ~/.config/atelier/trusted-folders. Is your home full?')
  const text = 'You trust this folder. New sessions in it load its startup files and environment.'
  show(`trust ${folder}`, text, { actions: { Close: dismiss } })
  const projects = `list.files(${JSON.stringify(folder)}, "[.]Rproj$", full.names = TRUE)`
  // RStudio cannot open the project for a reader.
  const canWrite = `file.access(${JSON.stringify(folder)}, 2) == 0`
  const params = [`if (${canWrite}) lapply(utils::head(${projects}, 1), .rs.api.openProject)`]
  const call = JSON.stringify({ ...JSON.parse(body), method: 'execute_r_code', params })
  await fetch('rpc/execute_r_code', { method: 'POST', headers, body: call })
}
