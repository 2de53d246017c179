export {
  type DatagramCounts,
  type Member,
  type MemberMeta,
  type Membership,
  type MembershipEvents,
  type MemberState,
  type Rejection,
  REJECTIONS,
  type Seeds,
  SingleMembership,
} from './membership.ts'
export { MAX_META_BYTES, MetaTooLargeError } from './messages.ts'
export { gossipKey } from './sealed-datagram.ts'
export { SwimMembership, type SwimMembershipDeps } from './swim-membership.ts'
export { type Clock, DEFAULT_TIMING, type Timing } from './timing.ts'
export { BindError, type Transport, UdpTransport } from './transport.ts'
export { listens, type TcpFallback, tryPort } from './tcp-fallback.ts'
