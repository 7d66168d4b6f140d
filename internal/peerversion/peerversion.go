// Package peerversion names the versions of the protocol between nodes from which
// the layers above package transport infer what a peer can do.
//
// The handshake negotiates the version, and transport.PeerStats reports it. It is
// 0 before the first handshake, which says nothing about the peer.
package peerversion

// Latest is the highest version that this build speaks.
const Latest = 6
