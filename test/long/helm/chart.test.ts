import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { parse } from 'yaml'
import { z } from 'zod'
import { blocksOf, ROOT } from '../../docs/fixtures/pages.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { CHART, helm, manifests, rendered, schemaCheck } from './fixtures/chart.ts'
import { configOf, named, pluginConfigOf, podOf } from './fixtures/objects.ts'

const CHECKS = ['1.30', '1.31', '1.32', '1.33', '1.34', '1.35'].map(
  (version) => [version, schemaCheck(version)] as const,
)

/** The settings that the manual shows for a site. */
const [site, ...examples] = blocksOf(
  readFileSync(join(ROOT, 'docs/administrators/kubernetes-install.md'), 'utf8'),
).filter(({ language }) => language === 'yaml')
/** The values in the manual for proxies. Its other examples are objects of the Gateways. */
const proxies = blocksOf(
  readFileSync(join(ROOT, 'docs/administrators/kubernetes-ingress.md'), 'utf8'),
)
  .filter(({ language, text }) => language === 'yaml' && !text.startsWith('apiVersion'))
  .map(({ text }, index) => [`proxy ${index + 1} in the manual`, parse(text)])

/** The values of different installations. */
const INSTALLATIONS: Readonly<Record<string, object>> = {
  'a trial': {},
  ...Object.fromEntries(proxies),
  'the site in the manual': z.looseObject({}).parse(parse(site?.text ?? '')),
  'the other examples in the manual': Object.assign(
    {},
    ...examples.map(({ text }) => z.looseObject({}).parse(parse(text))),
  ),
  // With helm upgrade --reuse-values, the chart gets none of its newer defaults.
  'a release of an early 0.1.0 with its own values': {
    groupOrder: null,
    userId: null,
    httpRoute: null,
    imagePuller: null,
    commonLabels: null,
    extraObjects: null,
    externalDatabase: { existingSecretKey: null },
    postgres: { existingSecret: null },
    networkPolicy: { sessionEgress: null },
  },
  'one node without any storage': {
    replicas: 1,
    homes: { size: '' },
    jobOutput: { size: '' },
    postgres: { size: '' },
  },
  'a site with everything': {
    replicas: 3,
    image: { repository: 'registry.example.com/atelier', tag: '1.2.3' },
    imagePullSecrets: ['one', 'two'],
    config: {
      auth: {
        method: 'proxied',
        proxied_from: ['10.0.0.5'],
        proxied_secret_file: '/etc/atelier/secrets/proxy-secret',
      },
      limits: { '*': { sessions: 5 }, '@staff': { cpus: 8 } },
      profiles: { large: { cpus: 4, memory_mib: 8192 } },
    },
    secrets: { files: { 'proxy-secret': 'a secret of 16 characters' }, existing: ['more'] },
    clusterKey: { existingSecret: 'my-key' },
    externalDatabase: { existingSecret: 'my-database' },
    sessionPods: {
      images: ['registry.example.com/python:3'],
      namespace: 'sessions',
      plugin: { pods: { '*': { max_cpus: 8 } } },
    },
    homes: { existingClaim: 'homes' },
    jobOutput: { sharedClaim: 'output' },
    ingress: {
      enabled: true,
      host: 'workbench.example.com',
      className: 'nginx',
      tlsSecret: 'site',
      annotations: { 'cert-manager.io/cluster-issuer': 'letsencrypt' },
    },
    networkPolicy: {
      metricsFrom: [{ namespaceSelector: { matchLabels: { name: 'monitoring' } } }],
    },
    serviceMonitor: { enabled: true, labels: { release: 'prometheus' } },
    httpRoute: { enabled: true, parentRefs: [{ name: 'public' }] },
    imagePuller: { enabled: true },
    service: { ipFamilyPolicy: 'PreferDualStack' },
    groupOrder: ['@staff', '@nobody'],
    podAnnotations: { a: 'b' },
    podLabels: { c: 'd' },
    nodeSelector: { pool: 'web' },
    tolerations: [{ key: 'web', operator: 'Exists' }],
    affinity: { podAntiAffinity: {} },
    priorityClassName: 'high',
    extraEnv: [{ name: 'TZ', value: 'Europe/Berlin' }],
    extraVolumes: [{ name: 'more', emptyDir: {} }],
    extraVolumeMounts: [{ name: 'more', mountPath: '/more' }],
  },
  'a site behind Traefik with its own service account': {
    ingress: {
      enabled: true,
      host: 'workbench.example.com',
      controller: 'traefik',
      allowHttp: true,
    },
    serviceAccount: { existingName: 'mine' },
    externalDatabase: { url: 'postgres://atelier:secret@db.example.com/atelier' },
  },
}

/** What the Pod Security standard "restricted" wants of pods and their containers. */
const RESTRICTED_POD = {
  securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
}
const RESTRICTED_CONTAINER = {
  securityContext: {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    readOnlyRootFilesystem: true,
  },
}

t.test('helm finds nothing to improve', (t) => {
  const { code, text } = helm('lint', '--strict', CHART)
  t.equal(code, 0, text)
  t.end()
})

t.test('the chart accepts Kubernetes 1.20, and makes the same kinds of objects for it', (t) => {
  const values = INSTALLATIONS['a site with everything'] ?? {}
  const kindsIn = (version: string) =>
    manifests(values, '--kube-version', version).map((each) => `${each.apiVersion} ${each.kind}`)
  t.strictSame(kindsIn('1.20.0'), kindsIn('1.34.0'))
  t.end()
})

for (const [name, values] of Object.entries(INSTALLATIONS)) {
  t.test(`the objects of ${name}`, (t) => {
    const all = manifests(values)
    const builtIn = all.filter(({ kind }) => !['ServiceMonitor', 'HTTPRoute'].includes(kind))

    for (const [version, check] of CHECKS) {
      const mistakes = builtIn.flatMap((each) =>
        check(each).map((mistake) => `${each.kind} ${each.metadata.name}${mistake}`),
      )
      t.strictSame(mistakes, [], `are valid in Kubernetes ${version}`)
    }

    const names = all.map(({ kind, metadata }) => `${kind} ${metadata.namespace} ${metadata.name}`)
    t.equal(new Set(names).size, names.length, 'have different names')

    for (const pod of all.filter(({ kind }) => kind.endsWith('Set')).map(podOf)) {
      t.match(pod, RESTRICTED_POD, 'pass the Pod Security standard "restricted"')
      for (const container of pod.containers) t.match(container, strictly(RESTRICTED_CONTAINER))
    }

    configOf(t, all)
    pluginConfigOf(all)
    t.end()
  })
}

t.test('an app keeps its script and its fields', (t) => {
  const fields = [{ name: 'size', type: 'number', max: 8 }]
  const notes = {
    command: 'cd "$HOME"\nexec notes \\\n  $(id -u)\n',
    least_memory_mib: 4096,
    fields,
  }
  const { apps } = configOf(t, manifests({ config: { apps: { notes } } }))
  t.strictSame({ ...apps['notes'], ...notes }, apps['notes'])
  t.end()
})

t.test('every table of the configuration can be set, and wins over the chart', (t) => {
  const config = configOf(
    t,
    manifests({
      config: {
        server: { stop_delay_seconds: 9 },
        routing: { public_url: 'https://other.example.com' },
        profiles: { small: { cpus: 0.5 } },
      },
      ingress: { enabled: true, host: 'workbench.example.com' },
    }),
  )
  t.match(config, {
    server: { stop_delay_seconds: 9, host: '0.0.0.0' },
    routing: { public_url: 'https://other.example.com' },
    profiles: { small: { cpus: 0.5 } },
  })
  t.end()
})

t.test('the address of the Ingress is the address of the site', (t) => {
  const urlOf = (ingress: object) =>
    configOf(t, manifests({ ingress: { enabled: true, ...ingress } })).routing.public_url
  t.equal(urlOf({ host: 'a.example.com', allowHttp: true }), 'http://a.example.com')
  t.equal(urlOf({ host: 'a.example.com', tlsSecret: 'x' }), 'https://a.example.com')
  t.equal(urlOf({ allowHttp: true }), undefined)
  t.throws(() => urlOf({ host: 'a.example.com' }), /Without TLS/)
  t.end()
})

t.test('the Ingress also leads to the own addresses of web apps', (t) => {
  const ingress = { enabled: true, host: 'a.example.com', tlsSecret: 'x' }
  const config = { routing: { app_domain: 'apps.example.com' } }
  const hosts = ['a.example.com', '*.apps.example.com']
  t.match(
    named(manifests({ ingress, config }), 'Ingress'),
    strictly({
      spec: { tls: [{ hosts }], rules: hosts.map((host) => ({ host })) },
    }),
  )
  t.end()
})

t.test('only the Launcher can use the API of Kubernetes', (t) => {
  const { containers } = podOf(named(manifests({}), 'StatefulSet'))
  const withAccess = containers.filter(({ volumeMounts }) =>
    JSON.stringify(volumeMounts).includes('serviceaccount'),
  )
  t.strictSame(
    withAccess.map(({ name }) => name),
    ['launcher'],
  )
  t.end()
})

for (const [what, values, place] of [
  ['an unknown setting', { replica: 3 }, "additional properties 'replica' not allowed"],
  ['a wrong type', { replicas: 'two' }, "at '/replicas': got string, want integer"],
  [
    'an unknown key of the configuration',
    { config: { auth: { methode: 'pam' } } },
    "at '/config/auth': additional properties 'methode' not allowed",
  ],
  [
    'an impossible value in the configuration',
    { config: { limits: { ada: { sessions: -1 } } } },
    "at '/config/limits/ada/sessions': minimum: got -1, want 0",
  ],
  [
    'a database in the configuration instead of in its own settings',
    { config: { database: { url: 'postgres://x/y' } } },
    "at '/config': additional properties 'database' not allowed",
  ],
  ['an unknown size', { homes: { size: 'large' } }, "at '/homes/size'"],
] as const) {
  t.test(`helm refuses ${what}, and says where it is`, (t) => {
    const { code, text } = rendered(values)
    t.equal(code, 1)
    t.match(text, place)
    t.end()
  })
}
