import { z } from 'zod'
import { configKeys } from '../../src/config/keys.ts'
import { configSchema } from '../../src/config/schema.ts'
import { IDE_NAMES } from '../../src/config/ide-names.ts'

const text = z.string()
const texts = z.record(z.string(), z.string())
/** Something that Kubernetes itself defines and checks. */
const ofKubernetes = z.looseObject({})
const size = z.string().regex(/^(\d+(\.\d+)?(Mi|Gi|Ti|M|G|T))?$/)
const accessMode = z.enum(['ReadWriteOnce', 'ReadWriteMany', 'ReadWriteOncePod'])
/** A file in /etc/atelier/secrets. */
const fileName = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/)

/** The values of the Helm chart, except those that come from Atelier's own configuration. */
const values = z.strictObject({
  replicas: z.int().min(0).max(100),
  image: z.strictObject({
    repository: z.string().min(1),
    tag: text,
    pullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']),
  }),
  imagePullSecrets: z.array(text),
  config: z.looseObject({}),
  secrets: z.strictObject({ files: z.record(fileName, text), existing: z.array(text) }),
  clusterKey: z.strictObject({ existingSecret: text }),
  externalDatabase: z.strictObject({
    url: z.string().regex(/^$|^postgres(ql)?:\/\//),
    existingSecret: text,
  }),
  postgres: z.strictObject({
    image: z.string().min(1),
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
  homes: z.strictObject({
    existingClaim: text,
    size,
    storageClass: text,
    accessModes: z.array(accessMode).min(1),
  }),
  jobOutput: z.strictObject({ size, storageClass: text, sharedClaim: text }),
  service: z.strictObject({
    type: z.enum(['ClusterIP', 'NodePort', 'LoadBalancer']),
    port: z.int().min(1).max(65_535),
    annotations: texts,
  }),
  ingress: z.strictObject({
    enabled: z.boolean(),
    host: z.string().regex(/^[a-z0-9.*-]*$/),
    className: text,
    controller: z.enum(['nginx', 'traefik', '']),
    tlsSecret: text,
    annotations: texts,
  }),
  networkPolicy: z.strictObject({ enabled: z.boolean(), metricsFrom: z.array(ofKubernetes) }),
  serviceMonitor: z.strictObject({ enabled: z.boolean(), labels: texts, interval: text }),
  disruptionBudget: z.strictObject({ enabled: z.boolean() }),
  serviceAccount: z.strictObject({ existingName: text, annotations: texts }),
  resources: z.strictObject({ node: ofKubernetes, launcher: ofKubernetes }),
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
  for (const { table, key, secret } of configKeys()) {
    const keys = objectOf(tables[table])?.properties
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
