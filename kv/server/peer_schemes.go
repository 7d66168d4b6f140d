package server

import (
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
)

// unknownScheme is in the peer URL of a member that has not published one.
const unknownScheme = "tenet"

// assumedScheme returns the scheme that this server expects at a peer's address.
func (s *Server) assumedScheme(address string) string {
	if network, is := s.config.Node.Network.(*peertls.Network); is {
		return network.Scheme(address)
	}
	for _, url := range s.config.PeerURLs {
		own, _, _ := strings.Cut(url, "://")
		if own == "http" || own == "https" {
			return own
		}
	}
	return unknownScheme
}

// followPeerURLs passes the member list to the peer network until the server stops.
func (s *Server) followPeerURLs(network *peertls.Network) {
	// Later starts may have other flags, or none.
	s.storeSchemes(network)
	// While the log is replayed, the list may have http for a peer that has left it.
	for s.Ready(s.running) != nil {
		if !s.pause(s.config.Node.ElectionTimeout) {
			return
		}
	}
	warned := false
	s.followMetadata(s.running, func() {
		own, peers := s.peerURLs()
		if own == nil { // this member was removed
			return
		}
		agrees := network.Follow(own, peers)
		if !agrees && !warned {
			s.config.Node.Logger.Warn("this member's peer URL in the member list has another scheme than --listen-peer-urls: "+
				`restart the member with that scheme, or run "etcdctl member update"`, "listed", own)
		}
		warned = !agrees
		s.storeSchemes(network)
	})
}

// peerURLs returns the URLs of this member and of the others, in the local state.
func (s *Server) peerURLs() (own []string, peers [][]string) {
	// The network would store an assumed scheme as a known one.
	assumeNothing := func(string) string { return unknownScheme }
	for _, m := range s.membersWith(assumeNothing) {
		if m.ID == uint64(s.config.Node.ID) {
			own = m.PeerURLs
		} else {
			peers = append(peers, m.PeerURLs)
		}
	}
	return own, peers
}

// storeSchemes only reports a failure, so that a member can run on a full disk.
func (s *Server) storeSchemes(network *peertls.Network) {
	dir, err := disk.OS(s.config.Node.Dir)
	if err == nil {
		err = network.Store(dir)
	}
	s.node.NoteWrite(private.Key{}, "PEER-SCHEMES", err)
	if err != nil {
		s.config.Node.Logger.Warn("cannot store the schemes of the peer URLs, so the next start may use outdated ones", "error", err)
	}
}
