package server

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// DefaultEndpoint is where etcd's clients look for a server.
const DefaultEndpoint = "127.0.0.1:2379"

// Config describes one server. Node must be set, the rest may be left out.
type Config struct {
	// Node is the node of the cluster. Whoever it lets connect can read and change
	// everything, so Node.TLS is required if TLS.CA is set.
	Node replicated.Config
	// Endpoints has the address at which clients find each server, including this
	// one. Clients that ask for the members are told them. A server that is alone
	// may leave it out, for DefaultEndpoint.
	Endpoints replicated.Peers
	// Listen is where this server takes clients, "" for its address in Endpoints.
	Listen string
	// Listener is used instead of Listen if it is not nil. A server that has
	// started closes it.
	Listener net.Listener
	// TLS is for the connections of clients. The zero value means plain text.
	TLS TLS
	// Permissions say what each user may do. They need TLS.CA, and should be the
	// same at all servers. nil lets every client do everything.
	Permissions *Permissions
	// Memory, if it is not zero, replaces the limits of the store at all servers
	// when this one has started. A field that is 0 is that of kv.DefaultLimits.
	Memory kv.Limits
	// MaxRequest is the largest size of a request in bytes, up to 16 MiB. 0 is
	// 1.5 MiB, as in etcd.
	MaxRequest int
	// MaxOps is how many conditions or operations a transaction may have, up to
	// kv.MaxOps. 0 is 128, as in etcd.
	MaxOps int
	// Progress is how often idle watchers are told the revision, if they have asked
	// for it. 0 is 10 minutes, as in etcd.
	Progress time.Duration
}

func (c *Config) complete() error {
	var wrong []error
	if len(c.Endpoints) == 0 && len(c.Node.Peers) == 1 {
		c.Endpoints = replicated.Peers{c.Node.ID: cmp.Or(c.Listen, DefaultEndpoint)}
	}
	if c.Node.ID != 0 && c.Endpoints[c.Node.ID] == "" {
		wrong = append(wrong, fmt.Errorf("the endpoints are %q, expected the address at which clients find node %d, which is this one", c.Endpoints, c.Node.ID))
	}
	if c.TLS != (TLS{}) && (c.TLS.Cert == "" || c.TLS.Key == "") {
		wrong = append(wrong, errors.New("TLS for clients needs both a certificate and its key"))
	}
	if c.Permissions != nil && c.TLS.CA == "" {
		wrong = append(wrong, errors.New("permissions need an authority for the certificates of clients, by which users are known"))
	}
	if c.TLS.CA != "" && (c.Node.TLS == nil || c.Node.TLS.CA == "" || c.Node.TLS.Load != nil) {
		wrong = append(wrong, errors.New("clients need certificates, so the port of the peers needs files for TLS too: it gives access to all keys"))
	}
	if c.MaxRequest < 0 || c.MaxRequest > replicated.MaxCommand/2 {
		wrong = append(wrong, fmt.Errorf("the largest request has %d bytes, expected 0 to %d", c.MaxRequest, replicated.MaxCommand/2))
	}
	if c.MaxOps < 0 || c.MaxOps > kv.MaxOps {
		wrong = append(wrong, fmt.Errorf("the largest transaction has %d operations, expected 0 to %d", c.MaxOps, kv.MaxOps))
	}
	if c.Progress != 0 && c.Progress < time.Millisecond {
		wrong = append(wrong, fmt.Errorf("the interval of progress is %v, expected 0 or at least 1ms", c.Progress))
	}
	if len(wrong) > 0 {
		return fmt.Errorf("kv server: configuration: %w", errors.Join(wrong...))
	}
	if c.Memory != (kv.Limits{}) {
		c.Memory = kv.Limits{Total: cmp.Or(c.Memory.Total, kv.DefaultLimits.Total), History: cmp.Or(c.Memory.History, kv.DefaultLimits.History)}
	}
	c.Listen = cmp.Or(c.Listen, c.Endpoints[c.Node.ID])
	c.MaxRequest, c.MaxOps, c.Progress = cmp.Or(c.MaxRequest, 3<<19), cmp.Or(c.MaxOps, 128), cmp.Or(c.Progress, 10*time.Minute)
	c.Node.ElectionTimeout = cmp.Or(c.Node.ElectionTimeout, time.Second)
	c.Node.Logger = cmp.Or(c.Node.Logger, slog.New(slog.DiscardHandler))
	return nil
}
