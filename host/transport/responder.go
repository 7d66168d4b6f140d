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
	conn, theirs, err := greet(ctx, raw, tls, &hello{versions: ours, purpose: forClient, cluster: cluster, kind: kind})
	if err != nil {
		raw.Close() // it is not used
		err = explainHangUp(ctx, network, address, tls.forDialed(raw), err)
		return nil, Responder{}, fmt.Errorf("transport: connecting to %s: %w", address, err)
	}
	return conn, Responder{Node: theirs.from, Folder: theirs.folder, Origin: theirs.origin}, nil
}
