import { fileRoutes } from '../../api/files/files.ts'
import { transferRoutes } from '../../api/files/transfers.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

/** The files of users. */
export function wireFiles({
  homes,
  audit,
  clientOf,
}: Shared<'homes' | 'audit' | 'clientOf'>): Subject {
  const { fileServers, tasks } = homes
  return {
    routes(api) {
      fileRoutes(api, { fileServers, audit, clientOf })
      transferRoutes(api, { fileServers, audit, clientOf })
    },
    tasks,
  }
}
