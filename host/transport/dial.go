package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
)

// Dial connects to the node at address as a client or tool. It performs the
// usual handshake, so a node of another cluster causes a [RefusedError]. kind
// is passed to [Handler.Serve]. A nil network means [TCP], and a nil tls means
// plaintext. ctx limits only the time to connect.
func Dial(ctx context.Context, network Network, address, cluster, kind string, tls *TLS) (net.Conn, error) {
	conn, _, err := DialResponder(ctx, private.Key{}, network, address, cluster, kind, tls)
	return conn, err
}

// greet does TLS and the handshake on a connection that this end has made. If the other
// end refuses, it returns that response with the error.
func greet(ctx context.Context, raw net.Conn, tls *TLS, ours *hello) (net.Conn, *hello, error) {
	stop := sched.Of(raw).OnDone(ctx, func() {
		raw.SetDeadline(time.Unix(1, 0)) //nolint:errcheck // then reading fails by itself
	})
	defer stop()
	conn, theirs, err := exchange(ctx, raw, tls.forDialed(raw), ours)
	if err != nil {
		if ctx.Err() != nil && !errors.As(err, new(*RefusedError)) {
			err = errors.Join(ctx.Err(), err)
		}
		return nil, theirs, fmt.Errorf("handshake with %v: %w", raw.RemoteAddr(), err)
	}
	if !stop() {
		return nil, nil, fmt.Errorf("handshake with %v: %w", raw.RemoteAddr(), ctx.Err())
	}
	return conn, theirs, nil
}

func exchange(ctx context.Context, raw net.Conn, tls *TLS, ours *hello) (net.Conn, *hello, error) {
	conn, used, err := tls.client(ctx, raw)
	if err != nil {
		return nil, nil, err
	}
	if err := ours.write(conn); err != nil {
		return nil, nil, err
	}
	theirs, err := readHello(conn)
	if errors.Is(err, io.EOF) {
		err = fmt.Errorf("the other end closed the connection: %w", err)
	}
	if err != nil {
		return nil, nil, err
	}
	if used != nil { // in TLS 1.3, only a response shows that the other end has accepted
		tls.accepted.Store(used)
	}
	// Only a node of this cluster is trusted, also with a refusal. A node of
	// another cluster can only report that.
	if refused := tls.require(conn, ours.cluster, nodeRole(theirs.from)); refused != nil && theirs.refusal != OtherCluster {
		return nil, nil, refused
	}
	if theirs.refusal != 0 {
		return nil, theirs, refusalIn(theirs, ours)
	}
	// A response means that the node has accepted this end. Its identity is
	// still checked here, because it may accept everyone.
	switch {
	case theirs.version < ours.versions.least || theirs.version > ours.versions.most:
		return nil, nil, refuse(NoCommonVersion, "the node at the other end chose version %d, but this one supports %v", theirs.version, ours.versions)
	case theirs.cluster != ours.cluster:
		return nil, nil, refuseCluster(theirs.cluster, ours.cluster)
	case ours.purpose != forClient && theirs.origin != ours.origin:
		return nil, nil, refuseOrigin(theirs.from, theirs.origin, ours.from, ours.origin)
	case ours.purpose != forClient && clusterid.Differ(theirs.clusterID, ours.clusterID):
		return nil, nil, refuseClusterID(theirs.from, theirs.clusterID, ours.from, ours.clusterID)
	case ours.purpose != forClient && theirs.from != ours.to:
		return nil, nil, refuse(OtherNode, "reached node %d at this address, expected node %d", theirs.from, ours.to)
	}
	return conn, theirs, nil
}
