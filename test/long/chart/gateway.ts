import type { Test } from 'tap'
import type { Release } from './chart-release.ts'

const GROUP = 'gateway.networking.k8s.io'
/** The kinds that Traefik watches. */
const KINDS = {
  GatewayClass: 'gatewayclasses',
  Gateway: 'gateways',
  HTTPRoute: 'httproutes',
  GRPCRoute: 'grpcroutes',
  TLSRoute: 'tlsroutes',
  ReferenceGrant: 'referencegrants',
  BackendTLSPolicy: 'backendtlspolicies',
}

/**
 * Creates the Gateway `public` for Traefik. The definitions of its kinds are stand-ins that accept all fields, because no
 * package has those of the Gateway API.
 */
export async function createGateway(t: Test, release: Release, port: number): Promise<void> {
  const definitions = Object.entries(KINDS).map(([kind, plural]) => definitionOf(kind, plural))
  const names = definitions.map(({ metadata }) => `crd/${metadata.name}`)
  const remove = () => release.kubectl('delete', '--ignore-not-found', ...names)
  // A test that was killed has left its own.
  await remove()
  t.teardown(remove)
  await release.create(...definitions)
  await release.kubectl('wait', '--for=condition=Established', '--timeout=-1s', ...names)
  const apiVersion = `${GROUP}/v1`
  const listener = {
    name: 'web',
    protocol: 'HTTP',
    port,
    allowedRoutes: { namespaces: { from: 'Same' } },
  }
  await release.create(
    {
      apiVersion,
      kind: 'GatewayClass',
      metadata: { name: 'traefik' },
      spec: { controllerName: 'traefik.io/gateway-controller' },
    },
    {
      apiVersion,
      kind: 'Gateway',
      metadata: { name: 'public' },
      spec: { gatewayClassName: 'traefik', listeners: [listener] },
    },
  )
}

function definitionOf(kind: string, plural: string) {
  const versions = ['v1', 'v1beta1'].map((name) => ({
    name,
    served: true,
    storage: name === 'v1',
    subresources: { status: {} },
    schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
  }))
  const scope = kind === 'GatewayClass' ? 'Cluster' : 'Namespaced'
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${GROUP}`,
      annotations: { 'api-approved.kubernetes.io': 'unapproved, a stand-in for tests' },
    },
    spec: { group: GROUP, scope, names: { kind, plural }, versions },
  }
}
