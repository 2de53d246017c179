import { errorMessage } from '../../../errors.ts'
import { readPeerTls } from '../../../nodes/peers/peer-tls.ts'
import { failed, ok, skipped, type Check } from '../check.ts'
import { judgedFiles } from './certificate-files.ts'

/** Checks the certificate that this node shows to other nodes. */
export const peerCertificate: Check = {
  name: 'certificate-peers',
  area: 'cluster',
  looksAt: 'the certificate of this node for other nodes',
  async run({ config }) {
    const { peer, node } = config
    if (!config.cluster.enabled) return skipped('This node does not belong to a cluster.')
    try {
      if (readPeerTls(config) === undefined)
        return ok('Nodes use plain HTTP among themselves, without certificates.')
    } catch (error) {
      return failed(
        errorMessage(error),
        'Set all four keys in the configuration, with existing files, or none of them.',
      )
    }
    const { certificate_file: certificate = '', key_file: key = '', ca_file: authorities } = peer
    const host = node.url === undefined ? undefined : new URL(node.url).hostname
    return judgedFiles({ certificate, key, authorities, host }, Date.now())
  },
}
