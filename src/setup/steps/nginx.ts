import { PATHS } from '../paths.ts'
import { hasBegun, run, type Step, type StepContext, write } from '../step.ts'
import { certificateFiles } from './certificate.ts'

const SNIPPETS = '/etc/nginx/snippets'
const AVAILABLE = '/etc/nginx/sites-available/atelier-single-node'
const ENABLED = '/etc/nginx/sites-enabled/atelier'
/** The place for a nginx without Debian's folders. */
const PLAIN = '/etc/nginx/conf.d/atelier.conf'

/** Adds the package's site to nginx. Other sites of that nginx stay as they are. */
export function nginxStep(context: StepContext): Step | undefined {
  const { answers, origin, server } = context
  const { site, certificate } = answers
  if (certificate === undefined || origin.kind === 'join') return undefined
  const example = (path: string) => server.read(`${PATHS.nginxExamples}/${path}`)?.toString() ?? ''
  return {
    name: 'nginx',
    title: 'nginx',
    follows: ['certificate'],
    plan() {
      const { certificateFile, keyFile } = certificateFiles(site, certificate)
      const text = example('sites-available/atelier-single-node')
        .replaceAll('atelier.example.org', site)
        .replace(PATHS.certificate, certificateFile)
        .replace(PATHS.certificateKey, keyFile)
      const hasFolders =
        server.stat('/etc/nginx/nginx.conf') === undefined
          ? server.packageManager === 'apt-get'
          : server.stat('/etc/nginx/sites-enabled') !== undefined
      const loaded = hasFolders ? ENABLED : PLAIN
      const isNew = server.stat(loaded) === undefined
      const listen = { outputOf: ['sh', `${PATHS.nginxExamples}/listen.sh`] }
      return {
        conflicts: findConflicts(context, loaded),
        actions: [
          write(`${SNIPPETS}/atelier-proxy.conf`, example('snippets/atelier-proxy.conf')),
          { ...write(`${SNIPPETS}/atelier-listen.conf`, listen), existing: 'keep' },
          write(hasFolders ? AVAILABLE : PLAIN, text),
          hasFolders && isNew && run('ln', '-s', '../sites-available/atelier-single-node', ENABLED),
          // A site with a mistake would keep nginx from starting, and so all other sites.
          { ...run('nginx', '-t'), undo: isNew ? ['rm', loaded] : undefined },
          run('systemctl', 'enable', 'nginx'),
          run('systemctl', 'reload-or-restart', 'nginx'),
        ],
      }
    },
  }
}

function findConflicts(context: StepContext, loaded: string) {
  const { answers, server } = context
  const nginx = server.nginx()
  const isOurs = hasBegun(context, 'nginx')
  const ports = [80, 443].map((port) => {
    const holder = server.listener(port)
    // Without the command ss, the holder has no name.
    const isNginx = holder === 'nginx' || (nginx !== undefined && holder === 'another program')
    return (
      holder !== undefined &&
      !isNginx &&
      `Port ${port} is used by ${holder}, but nginx needs it. Stop that program.`
    )
  })
  const dump = nginx?.isValid ? nginx.output : ''
  const other = findSiteFile(dump, answers.site)
  const secure = dump.replaceAll(/#.*/g, '').match(/\blisten\s+(?:\S*:)?443\b[^;]*/g) ?? []
  return [
    ...ports,
    nginx?.isValid === false &&
      !hasBegun(context, 'packages') &&
      `The configuration of nginx has a mistake. Correct it first: ${nginx.output.split('\n')[0]}`,
    other !== undefined &&
      other !== loaded &&
      `nginx serves ${answers.site} already, in ${other}. Remove that site, or choose another name.`,
    !isOurs &&
      secure.length > 0 &&
      !secure.some((line) => /\bdefault(_server)?\b/.test(line)) &&
      'nginx has no default site on port 443, so Atelier could get the requests for unlisted names. Add default_server to "listen 443" of your main site.',
    !isOurs &&
      loaded === ENABLED &&
      server.stat(ENABLED) !== undefined &&
      `${ENABLED} exists already, and setup did not write it. Move it away.`,
  ]
}

/** Returns the first file in the output of `nginx -T` that has a server with this name. */
function findSiteFile(dump: string, site: string): string | undefined {
  for (const file of dump.split(/^# configuration file /m).slice(1)) {
    const lists = file.replaceAll(/#.*/g, '').matchAll(/\bserver_name\s+([^;]*);/g)
    const names = [...lists].flatMap(([, list = '']) => list.toLowerCase().split(/[\s"']+/))
    if (names.includes(site)) return file.slice(0, file.indexOf(':\n'))
  }
  return undefined
}
