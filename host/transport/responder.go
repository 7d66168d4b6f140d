package transport

import (
	"context"
	"fmt"
	"net"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Responder is for Tenet's own services. It has what a node tells a client
// about itself in the handshake.
type Responder struct {
	Node   machine.NodeID
	Folder [16]byte
	Origin string
	// ClusterID is "" if the node has none yet. Waiting is "" unless the node is empty, and
	// then has its explanation.
	ClusterID string
	Waiting   string
	// Version is the protocol version of the connection.
	Version uint16
}

// DialResponder is for Tenet's own services. It is [Dial], and also returns which node
// has responded.
func DialResponder(
	ctx context.Context, _ private.Key, network Network, address, cluster, kind string, tls *TLS,
) (net.Conn, Responder, error) {
	if network == nil {
		network = TCP
	}
	if len(cluster) > maxName || len(kind) > maxName {
		return nil, Responder{}, fmt.Errorf("transport: the cluster name and the kind may have at most %d bytes each", maxName)
	}
	raw, err := dialWithin(ctx, network, address)
	if err != nil {
		return nil, Responder{}, fmt.Errorf("transport: connecting to %s: %w", address, err)
	}
	ctx, cancel := sched.Of(network).WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	tls = tls.toward(ctx, network, address)
	conn, theirs, err := greet(ctx, raw, tls, &hello{versions: ours, purpose: forClient, cluster: cluster, kind: kind})
	if err != nil {
		raw.Close() // it is not used
		err = explainHangUp(ctx, network, address, tls.forDialed(raw), err)
		return nil, Responder{}, fmt.Errorf("transport: connecting to %s: %w", address, err)
	}
	return conn, Responder{
		Node:      theirs.from,
		Folder:    theirs.folder,
		Origin:    theirs.origin,
		ClusterID: theirs.clusterID,
		Waiting:   theirs.text,
		Version:   theirs.version,
	}, nil
}

// ClientVersion is for package host. It returns the protocol version of a connection
// while [Handler.Serve] has it, and otherwise 0.
func (t *Transport) ClientVersion(_ private.Key, conn net.Conn) uint16 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.clientVersions[conn]
}

// serveClient passes a client's connection to the handler.
func (t *Transport) serveClient(kind string, conn net.Conn, version uint16) {
	t.mu.Lock()
	t.clientVersions[conn] = version
	t.mu.Unlock()
	defer func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.clientVersions, conn)
	}()
	t.config.Handler.Serve(kind, conn)
}
