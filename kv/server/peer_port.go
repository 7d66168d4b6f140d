package server

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
)

// The peer port also serves Tenet's own clients and tools, and knows no users. So it must not
// serve them without a certificate while the client port asks for credentials.

var errPeerPortClosed = errors.New("clients need credentials, and the peer port requires no certificates, so it serves only replication, which stays trusted: " +
	"use the client port, or give the peer port TLS and end --allow-plaintext; see docs/etcd/auth.md")

// inMemory is the store as the application of a node, if it has no database.
type inMemory struct {
	withMetadata
	gate
}

// gate has the methods by which package replicated protects the server's data.
type gate struct {
	server     *Server
	isInMemory bool
}

// RefusesClients returns why the peer port serves only peers, or nil.
func (g gate) RefusesClients(private.Key) error {
	s := g.server
	if peers := s.config.Node.TLS; peers != nil && !peers.AllowPlaintext {
		return nil
	}
	if s.config.TLS.CA != "" || auth.IsEnabled(s.meta.Table()) {
		return errPeerPortClosed
	}
	// Without a database, the users are unknown until the log has been replayed.
	if g.isInMemory && !s.hasBeenReady() {
		return fmt.Errorf("%w: the server is starting", transport.Busy)
	}
	return nil
}

// HideSecrets keeps the key that signs tokens out of a backup.
func (g gate) HideSecrets(_ private.Key, hide bool) {
	if hide {
		g.server.meta.Redact(auth.WithoutSecret)
	} else {
		g.server.meta.Redact(nil)
	}
}

func (s *Server) hasBeenReady() bool {
	select {
	case <-s.ready:
		return true
	default:
		return false
	}
}
