import { z } from 'zod'
import { configKeys } from '../../src/config/keys.ts'
import { configSchema } from '../../src/config/schema.ts'
import { IDE_NAMES } from '../../src/config/ide-names.ts'

const text = z.string()
const texts = z.record(z.string(), z.string())
const names = z.array(z.string())
/** Something that Kubernetes itself defines and checks. */
const ofKubernetes = z.looseObject({})
const size = z.string().regex(/^(\d+(\.\d+)?(Mi|Gi|Ti|M|G|T))?$/)
const accessMode = z.enum(['ReadWriteOnce', 'ReadWriteMany', 'ReadWriteOncePod'])
/** An IP address, or a network such as 10.0.0.0/8. */
const network = z.string().regex(/^(\d+(\.\d+){3}|[0-9a-f]*:[0-9a-f:]*)(\/\d{1,3})?$/)
const host = z.string().regex(/^[a-z0-9.*-]*$/)
/** A file in /etc/atelier/secrets. */
const fileName = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/)

/** The values of the Helm chart, except those that come from Atelier's own configuration. */
const values = z.strictObject({
  enabled: z.boolean(),
  replicas: z.int().min(0).max(100),
  image: z.strictObject({
    repository: z.string().min(1),
    tag: text,
    pullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']),
  }),
  imagePullSecrets: z.array(text),
  config: z.looseObject({}),
  groupOrder: z.array(z.string().regex(/^@./)),
  order: z.strictObject({
    credentials: names,
    profiles: names,
    apps: names,
    queues: names,
    gpu_types: names,
  }),
  userId: z.int().min(1000).max(2_147_483_647),
  secrets: z.strictObject({ files: z.record(fileName, text), existing: z.array(text) }),
  clusterKey: z.strictObject({ existingSecret: text }),
  externalDatabase: z.strictObject({
    url: z.string().regex(/^$|^postgres(ql)?:\/\//),
    existingSecret: text,
    existingSecretKey: z.string().regex(/^[A-Za-z0-9._-]+$/),
  }),
  postgres: z.strictObject({
    image: z.string().min(1),
    existingSecret: text,
    size,
    storageClass: text,
    resources: ofKubernetes,
  }),
  sessionPods: z.strictObject({
    images: z.array(z.string().min(1)),
    ides: z.array(z.enum(IDE_NAMES)),
    namespace: text,
    plugin: z.looseObject({}),
  }),
  imagePuller: z.strictObject({
    enabled: z.boolean(),
    extraImages: z.array(z.string().min(1)),
    nodeSelector: texts,
    tolerations: z.array(ofKubernetes),
    resources: ofKubernetes,
  }),
  homes: z.strictObject({
    perUser: z.boolean(),
    existingClaim: text,
    size,
    storageClass: text,
    accessModes: z.array(accessMode).min(1),
  }),
  jobOutput: z.strictObject({ size, storageClass: text, sharedClaim: text }),
  service: z.strictObject({
    type: z.enum(['ClusterIP', 'NodePort', 'LoadBalancer']),
    port: z.int().min(1).max(65_535),
    ipFamilyPolicy: z.enum(['', 'SingleStack', 'PreferDualStack', 'RequireDualStack']),
    annotations: texts,
  }),
  ingress: z.strictObject({
    enabled: z.boolean(),
    host,
    className: text,
    controller: z.enum(['nginx', 'traefik', '']),
    allowHttp: z.boolean(),
    tlsSecret: text,
    annotations: texts,
  }),
  httpRoute: z.strictObject({
    enabled: z.boolean(),
    host,
    parentRefs: z.array(ofKubernetes),
    tls: z.boolean(),
    requestTimeout: z.string().regex(/^(\d{1,5}(h|m|s|ms)){0,4}$/),
    annotations: texts,
  }),
  networkPolicy: z.strictObject({
    enabled: z.boolean(),
    metricsFrom: z.array(ofKubernetes),
    sessionEgress: z.strictObject({
      enabled: z.boolean(),
      databaseAddresses: z.array(network),
      databasePort: z.int().min(2).max(65_534),
      blocked: z.array(network),
      allowed: z.array(ofKubernetes),
    }),
  }),
  serviceMonitor: z.strictObject({ enabled: z.boolean(), labels: texts, interval: text }),
  disruptionBudget: z.strictObject({ enabled: z.boolean() }),
  serviceAccount: z.strictObject({ existingName: text, annotations: texts }),
  resources: z.strictObject({ node: ofKubernetes, launcher: ofKubernetes }),
  commonLabels: texts,
  extraObjects: z.array(z.union([ofKubernetes, text])),
  podAnnotations: texts,
  podLabels: texts,
  nodeSelector: texts,
  tolerations: z.array(ofKubernetes),
  affinity: ofKubernetes,
  priorityClassName: text,
  extraEnv: z.array(ofKubernetes),
  extraVolumes: z.array(ofKubernetes),
  extraVolumeMounts: z.array(ofKubernetes),
  /** Where Helm puts what several charts share. */
  global: z.looseObject({}),
})

type JsonSchema = z.core.JSONSchema.BaseSchema

/** Returns values.schema.json, with which helm refuses mistakes in the values, also in Atelier's own configuration. */
export function chartSchema(): string {
  const schema = jsonSchema(values)
  const config = jsonSchema(configSchema)
  const tables = config.properties ?? {}
  // The chart connects the database itself.
  delete tables['database']
  for (const { table, key, secret, named } of configKeys()) {
    const whole = objectOf(tables[table])
    const keys = (named ? objectOf(whole?.additionalProperties) : whole)?.properties
    if (secret && keys !== undefined) keys[`${key}_file`] = { type: 'string', pattern: '^/' }
  }
  if (schema.properties !== undefined) schema.properties['config'] = config
  return `${JSON.stringify(schema, null, 2)}\n`
}

function jsonSchema(schema: z.ZodType): JsonSchema {
  return z.toJSONSchema(schema, {
    target: 'draft-7',
    io: 'input',
    unrepresentable: 'any',
    override({ jsonSchema: made }) {
      // Users write only the values that they change.
      delete made.required
      delete made.default
      // Go's regular expressions, which helm uses, know no lookahead. Atelier itself checks these values.
      if (made.pattern?.includes('(?!')) delete made.pattern
    },
  }) as JsonSchema
}

function objectOf(schema: z.core.JSONSchema._JSONSchema | undefined): JsonSchema | undefined {
  return typeof schema === 'object' ? schema : undefined
}
