// Package peerversion names the versions of the protocol between nodes from which
// the layers above package transport infer what a peer can do.
//
// The handshake negotiates the version, and transport.PeerStats reports it. It is
// 0 before the first handshake, which says nothing about the peer.
package peerversion

const (
	// AppliedReports is the first version in which a learner tells the leader
	// whether it has applied the log. Release 6 has the version before it.
	AppliedReports = 6
	// Clocks is the first version in which a node tells the leader its time on request.
	Clocks = 6
	// SharedEntries is the first version in which a node can apply an entry that several
	// commands share.
	SharedEntries = 6

	// Latest is the highest version that this build speaks.
	Latest = AppliedReports
)
