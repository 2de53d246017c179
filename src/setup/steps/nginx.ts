import type { CertificateFiles } from '../answers.ts'
import { PATHS } from '../paths.ts'
import { hash } from '../record.ts'
import { hasBegun, run, type Step, type StepContext, write } from '../step.ts'
import { certificateFiles } from './certificate.ts'

const SNIPPETS = '/etc/nginx/snippets'
const ENABLED = '/etc/nginx/sites-enabled/atelier'
const APPS_ENABLED = '/etc/nginx/sites-enabled/atelier-apps'

/** The links that setup creates beside its files. */
export const NGINX_LINKS = [ENABLED, APPS_ENABLED]

/** The places for a nginx without Debian's folders. That of apps sorts last, because nginx takes the first site as its default. */
export const NGINX_PLAIN_SITES = [
  '/etc/nginx/conf.d/atelier.conf',
  '/etc/nginx/conf.d/atelier.web-apps.conf',
] as const

/** A site of the package with the values for this server. */
interface NginxSite {
  readonly example: string
  readonly serverName: string
  readonly certificate: CertificateFiles
  readonly link: string
  readonly plain: string
}

function listSites({
  answers: { site, certificate, apps },
  origin,
}: StepContext): readonly NginxSite[] {
  if (certificate === undefined || origin.kind === 'join') return []
  const files = certificateFiles(site, certificate)
  const main = {
    example: 'atelier-single-node',
    serverName: site,
    certificate: files,
    link: ENABLED,
    plain: NGINX_PLAIN_SITES[0],
  }
  if (apps === undefined) return [main]
  const ofApps = {
    example: 'atelier-apps-single-node',
    serverName: `*.${apps.domain}`,
    certificate: apps.certificate ?? files,
    link: APPS_ENABLED,
    plain: NGINX_PLAIN_SITES[1],
  }
  return [main, ofApps]
}

/** Adds the package's sites to nginx. Other sites of that nginx stay as they are. */
export function nginxStep(context: StepContext): Step | undefined {
  const { server } = context
  const sites = listSites(context)
  if (sites.length === 0) return undefined
  const example = (path: string) => server.read(`${PATHS.nginxExamples}/${path}`)?.toString() ?? ''
  const textOf = ({ example: name, serverName, certificate }: NginxSite) =>
    example(`sites-available/${name}`)
      .replaceAll(/atelier\.example\.org|\*\.apps\.example\.org/g, serverName)
      .replace(/(?<=^ *ssl_certificate )[^;]+/m, certificate.certificateFile)
      .replace(/(?<=^ *ssl_certificate_key )[^;]+/m, certificate.keyFile)
  return {
    name: 'nginx',
    title: 'nginx',
    follows: ['certificate'],
    plan() {
      const hasFolders =
        server.stat('/etc/nginx/nginx.conf') === undefined
          ? server.packageManager === 'apt-get'
          : server.stat('/etc/nginx/sites-enabled') !== undefined
      const loadedOf = ({ link, plain }: NginxSite) => (hasFolders ? link : plain)
      const added = sites.filter((site) => server.stat(loadedOf(site)) === undefined)
      const listen = { outputOf: ['sh', `${PATHS.nginxExamples}/listen.sh`] }
      return {
        conflicts: findConflicts(
          context,
          new Map(sites.map((site) => [site.serverName, loadedOf(site)])),
        ),
        actions: [
          write(`${SNIPPETS}/atelier-proxy.conf`, example('snippets/atelier-proxy.conf')),
          { ...write(`${SNIPPETS}/atelier-listen.conf`, listen), existing: 'keep' },
          ...sites.map((site) =>
            write(
              hasFolders ? `/etc/nginx/sites-available/${site.example}` : site.plain,
              textOf(site),
            ),
          ),
          ...(hasFolders ? added : []).map((site) =>
            run('ln', '-sf', `../sites-available/${site.example}`, site.link),
          ),
          // A site with a mistake would keep nginx from starting, and so all other sites.
          {
            ...run('nginx', '-t'),
            undo: added.length > 0 ? ['rm', ...added.map(loadedOf)] : undefined,
          },
          run('systemctl', 'enable', 'nginx'),
          run('systemctl', 'reload-or-restart', 'nginx'),
        ],
      }
    },
  }
}

/** Makes nginx read the administrator's own certificates again, if these files have changed. */
export function nginxReloadStep(context: StepContext): Step | undefined {
  const { answers, record, server } = context
  const files = [answers.certificate, answers.apps?.certificate].flatMap((certificate) =>
    certificate && 'keyFile' in certificate ? certificate.certificateFile : [],
  )
  if (files.length === 0 || listSites(context).length === 0) return undefined
  const isLoaded = record?.steps['nginx']?.isDone === true
  return {
    name: 'nginx-reload',
    title: 'The changed certificate',
    inputs: files.map((file) => hash(server.read(file) ?? '')),
    plan: () => ({
      actions: isLoaded ? [run('nginx', '-t'), run('systemctl', 'reload-or-restart', 'nginx')] : [],
    }),
  }
}

/** `loaded` has the file that nginx will read for each server name. */
function findConflicts(context: StepContext, loaded: ReadonlyMap<string, string>) {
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
  const taken = [...loaded].map(([name, file]) => {
    const other = findSiteFile(dump, name) ?? file
    return (
      other !== file &&
      `nginx serves ${name} already, in ${other}. Remove that site, or choose another name.`
    )
  })
  const secure = dump.replaceAll(/#.*/g, '').match(/\blisten\s+(?:\S*:)?443\b[^;]*/g) ?? []
  return [
    ...ports,
    nginx?.isValid === false &&
      !hasBegun(context, 'packages') &&
      `The configuration of nginx has a mistake. Correct it first: ${nginx.output.split('\n')[0]}`,
    ...taken,
    !isOurs &&
      secure.length > 0 &&
      !secure.some((line) => /\bdefault(_server)?\b/.test(line)) &&
      'nginx has no default site on port 443, so Atelier could get the requests for unlisted names. Add default_server to "listen 443" of your main site.',
    !isOurs &&
      loaded.get(answers.site) === ENABLED &&
      server.stat(ENABLED) !== undefined &&
      `${ENABLED} exists already, and setup did not write it. Move it away.`,
    [...loaded.values()].includes(APPS_ENABLED) &&
      server.stat(APPS_ENABLED) !== undefined &&
      server.stat('/etc/nginx/sites-available/atelier-apps-single-node') === undefined &&
      `${APPS_ENABLED} exists already, and setup did not write it. Move it away.`,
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
