package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"

	"github.com/tenet-go/tenet/internal/consent"
	"github.com/tenet-go/tenet/internal/sched"
)

// This file has the rules for connections without TLS.

// ErrOpen means that a node would listen beyond loopback with neither TLS nor Insecure.
var ErrOpen = consent.ErrOpen

// checkListener catches what a check of the configured address cannot: a Network may
// listen anywhere.
func (c *Config) checkListener(l net.Listener) error {
	if c.TLS != nil || c.Insecure {
		return nil
	}
	return consent.CheckBound(l.Addr(), consent.Certificates)
}

// toward returns the credentials for the node at an address: none, if it has not moved to
// TLS yet and that is allowed. A failed handshake is no such evidence. It must show, so
// that a wrong certificate is found before plaintext is turned off.
func (c *TLS) toward(ctx context.Context, network Network, address string) *TLS {
	if c != nil && c.AllowPlaintext && !respondsToTLS(ctx, network, address) {
		return nil
	}
	return c
}

// isProbe reports whether a handshake has failed because it was one of respondsToTLS.
func isProbe(err error) bool {
	header, ok := errors.AsType[tls.RecordHeaderError](err)
	return ok && string(header.RecordHeader[:]) == tlsProbe
}

// sniff reports whether an accepted connection begins with a record of TLS. The result
// still has those bytes.
func sniff(raw net.Conn) (_ net.Conn, usesTLS bool, _ error) {
	first := make([]byte, 2)
	if _, err := io.ReadFull(raw, first); err != nil {
		return nil, false, err
	}
	return &sniffed{Conn: raw, first: first}, isTLSRecord(first), nil
}

type sniffed struct {
	net.Conn
	first []byte
}

// Scheduler is for sched.Of.
func (s *sniffed) Scheduler() *sched.Scheduler { return sched.Of(s.Conn) }

func (s *sniffed) Read(b []byte) (int, error) {
	if len(s.first) == 0 {
		return s.Conn.Read(b)
	}
	n := copy(b, s.first)
	s.first = s.first[n:]
	return n, nil
}
