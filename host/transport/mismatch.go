package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// These errors report that only one end of a connection uses TLS.
var (
	errUsesTLS    = errors.New("the other end uses TLS, but this end does not")
	errExpectsTLS = errors.New("it may expect TLS, because it responds to a TLS record")
)

const (
	// tlsProbe is the header of a TLS record that is too long, to which a TLS
	// server responds with an alert. It is shorter than the head of a hello, so a
	// node without TLS sees only a connection that has ended early.
	tlsProbe = "\x16\x03\x01\xff\xff"
	// probeTimeout bounds a probe, which takes two round trips.
	probeTimeout = time.Second
)

// isTLSRecord reports whether b, of at least two bytes, begins like an alert or
// a handshake record of TLS.
func isTLSRecord(b []byte) bool {
	const alert, handshake, majorVersion = 21, 22, 3
	return (b[0] == alert || b[0] == handshake) && b[1] == majorVersion
}

// explainHangUp adds a hint to the error of a handshake without TLS, if the other
// end has hung up and is a TLS server. The hang-up alone is no evidence, because
// a node that shuts down does the same.
func explainHangUp(ctx context.Context, network Network, address string, tls *TLS, err error) error {
	if tls == nil && errors.Is(err, io.EOF) && respondsToTLS(ctx, network, address) {
		return fmt.Errorf("%w; %w", err, errExpectsTLS)
	}
	return err
}

func respondsToTLS(ctx context.Context, network Network, address string) bool {
	rt := sched.Of(network)
	ctx, cancel := rt.WithTimeout(ctx, probeTimeout)
	defer cancel()
	conn, err := network.Dial(ctx, address)
	if err != nil {
		return false
	}
	defer conn.Close()
	stop := rt.OnDone(ctx, func() {
		conn.SetDeadline(time.Unix(1, 0)) //nolint:errcheck // then reading fails by itself
	})
	defer stop()
	if _, err := io.WriteString(conn, tlsProbe); err != nil {
		return false
	}
	if end, ok := conn.(interface{ CloseWrite() error }); ok {
		_ = end.CloseWrite() // so that a node without TLS does not wait for more
	}
	var response [2]byte
	_, err = io.ReadFull(conn, response[:])
	return err == nil && isTLSRecord(response[:])
}
