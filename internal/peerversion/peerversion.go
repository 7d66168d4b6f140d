// Package peerversion names the versions of the protocol between nodes from which
// the layers above package transport infer what a peer can do.
//
// The handshake negotiates the version, and transport.PeerStats reports it. It is
// 0 before the first handshake, which says nothing about the peer.
package peerversion

const (
	// Notifications is the first version in which each notification of package
	// replicated has a tag of its own. Release 7 has the version before it.
	Notifications = 7

	// Final is the lowest version of a peer, once the upgrade from release 7 is final.
	Final = Notifications

	// Latest is the highest version that this build speaks.
	Latest = Notifications
)
