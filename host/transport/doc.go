// Package transport carries messages between the nodes of a cluster, for
// protocol authors; it is part of the runtime in package host. It uses TCP,
// with optional mutual TLS.
//
// [Start] listens and dials each peer. Each node opens a connection to each
// peer for messages, which arrive in order, and a second one when it has a large
// attachment ([Transport.SendPart]). Each pair of nodes also shares an express
// connection for heartbeats (machine.Express), so that these never wait behind a
// snapshot or a large entry. Messages can be lost when a connection breaks or a
// queue is full, but are not duplicated, and checksums detect corruption. A queue
// also drops a response of Tenet's own services if its caller's deadline passes
// before its first byte is sent.
//
// The receiver of messages or parts acknowledges their bytes, and the sender
// limits the bytes in flight to about 100 ms of queueing. So heartbeats also pass
// a bottleneck whose queue all connections share. On a long path, this costs
// throughput: the limit of a new connection takes seconds to grow, and a delayed
// connection pauses for three round trips every 10 s to measure the path.
//
// Between hosts, order holds only within a group. A message above that limit is
// sent in fragments, and the messages of other groups pass between them. So do
// the small calls of the eventual store, which needs no order.
//
// Each connection starts with a handshake that checks the cluster name, the
// protocol version and both node IDs. A mismatch causes a [RefusedError].
// Nodes and clients of releases before release 7 are refused, except behind a
// [Guard].
//
// A peer that hangs up or does not respond may be starting or shutting down. It
// causes a warning in the log after 15 to 30 s, or when it has lost three
// connections in a row within a minute each. Other failures cause one at once.
//
// Three lost connections that carry snapshots cause a warning too. A connected
// peer that falls silent, as after a power loss, counts as failed after 4 s, and
// causes one then.
//
// With a [Directory], the set of nodes can change. A node advertises its
// address when it connects, so even a peer that does not know it can respond.
//
// Clients and tools connect with [Dial], and are served by [Handler.Serve], up
// to 10,000 connections of each kind. Package transporttest simulates a network
// in memory.
package transport
