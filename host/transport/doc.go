// Package transport carries messages between the nodes of a cluster, over TCP
// with optional mutual TLS.
//
// [Start] listens, and connects to each peer. There are two connections from
// each node to each other node: one for messages, which arrive in the order of
// sending, and one for messages with large attachments ([Transport.SendPart]).
// Each pair of nodes also shares an express connection for heartbeats
// (machine.Express), so these wait neither behind a snapshot nor behind a large
// entry. Messages may be lost, when a connection breaks or a queue is full; they
// are not repeated and not corrupted.
//
// Each connection begins with a handshake: both ends must belong to one
// cluster, speak a common version, and be the nodes that the other end expects.
// If not, the error is a [RefusedError].
//
// With a [Directory], nodes come and go: a node tells its address when it
// connects, so that it can be answered by one that has never heard of it.
//
// Programs that are not nodes connect with [Dial], and are served by
// [Handler.Serve], up to 10,000 connections of each kind.
//
// The files: transport.go has the configuration and the life of a Transport,
// peer.go the connections to a node, accept.go those from it, stream.go what
// both do, directory.go who the peers are.
// queue.go and parts.go hold what waits, express.go lets it be overtaken. frame.go, hello.go and
// refused.go are the format. credentials.go is TLS. Package transporttest
// simulates a network in memory.
package transport
