// Runs in code-server with static-files.js.

/**
 * Turns VS Code's workspace trust on for a page that opens a shared folder. With code-server's own option, users would be asked
 * about their home too, and their trust in it would cover ~/teams.
 */
function restrictSharedFolder(request, response) {
  const query = new URLSearchParams(request.url.slice(1))
  const place = query.get('folder') ?? join(query.get('workspace') ?? '', '..')
  const words = [`${env.ATELIER_DIRECTORY}/trust`, 'check', place.replaceAll('\0', '')]
  if (require('node:child_process').spawnSync('/bin/sh', words, { timeout: 5000 }).status === 0)
    return
  request.headers['accept-encoding'] = 'identity'
  const end = response.end.bind(response)
  const turnOn = (page) => page.replace(/(?<=enableWorkspaceTrust&quot;:)false/, 'true')
  response.end = (page, ...rest) => end(typeof page === 'string' ? turnOn(page) : page, ...rest)
}
