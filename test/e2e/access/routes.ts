import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type Router from '@koa/router'
import { unstartedNode } from '../../fixtures/unstarted-node.ts'

const GATEWAY = fileURLToPath(new URL('../../../src/gateway', import.meta.url))
/** The body of a regular expression that matches the beginning of a path. */
const PATH_PATTERN = /(?<=\/)\^(?:\(\?:|\()*\\\/(?:\\.|\[(?:\\.|[^\]])*\]|[^/\n])*(?=\/)/g
/** The text of a string that is a path, in a constant or a comparison. */
const PATH_TEXT = /(?<=(?:= |startsWith\()')\/[^'/][^']*(?=')/g

/** Returns a route in a form that is the same for routers, the OpenAPI document and the table. */
export function routeOf(method: string, path: string): string {
  return `${method.toUpperCase()} ${path.replace(/\?.*/, '').replaceAll(/:\w+|\{\w+\}/g, '*')}`
}

/** Returns the routes of all routers of the control plane, and the number of its middleware that is no router. */
export function controlPlane(): { readonly routes: readonly string[]; readonly others: number } {
  const routers = unstartedNode().control.app.middleware.map(
    (each) => (each as { router?: Router }).router,
  )
  const routes = routers
    .flatMap((router) => router?.stack ?? [])
    .flatMap(({ methods, path }) =>
      methods.filter((method) => method !== 'HEAD').map((method) => routeOf(method, String(path))),
    )
  return { routes, others: routers.filter((router) => router === undefined).length }
}

/** Returns the patterns by which the gateway recognizes paths. It has no router, so they come from its source. */
export function gatewayPatterns(): readonly RegExp[] {
  const source = readdirSync(GATEWAY, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => readFileSync(join(GATEWAY, name), 'utf8'))
    .join('\n')
  const texts = (source.match(PATH_TEXT) ?? []).map((path) => `^${path.replaceAll(/\W/g, '\\$&')}`)
  return [...(source.match(PATH_PATTERN) ?? []), ...texts].map((each) => new RegExp(each))
}
