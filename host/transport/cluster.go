package transport

import (
	"cmp"
	"net"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// This file has what a handshake says about the cluster of a node, beyond its name.

// identified is a Handler whose cluster may have an ID.
type identified interface {
	// ClusterID returns the ID, or "". It never changes once it is set.
	ClusterID() string
}

// waiter is a Handler whose node may be empty. Such a node has no connections to peers.
type waiter interface {
	// Waiting returns why the node has no cluster, or nil once it has one.
	Waiting() error
	// HasCluster returns a channel that is closed when Waiting returns nil.
	HasCluster() <-chan struct{}
	// ServesWhileWaiting reports whether a client of some kind may connect meanwhile.
	ServesWhileWaiting(kind string, isRelease7 bool) bool
}

func (t *Transport) clusterID() string {
	if h, ok := t.config.Handler.(identified); ok {
		return h.ClusterID()
	}
	return ""
}

// waiting returns why the node has no cluster, or nil.
func (t *Transport) waiting() error {
	if h, ok := t.config.Handler.(waiter); ok {
		return h.Waiting()
	}
	return nil
}

// refuseWhileWaiting returns why an empty node refuses the sender of a hello, or nil.
func (t *Transport) refuseWhileWaiting(theirs *hello) *RefusedError {
	why := t.waiting()
	if why == nil {
		return nil
	}
	if theirs.purpose != forClient {
		// The peer logs this, also while the last nodes of a new cluster are storing it.
		return refuse(NoCluster, "its own log and status say what it waits for")
	}
	if t.config.Handler.(waiter).ServesWhileWaiting(theirs.kind, theirs.isRelease7()) {
		return nil
	}
	return refuse(NoCluster, "%v", why)
}

// awaitCluster returns nil when the node may dial its peers. It fails if the transport is closed
// first.
func (t *Transport) awaitCluster() error {
	if t.waiting() == nil {
		return nil
	}
	select {
	case <-sched.Case(t.rt, t.config.Handler.(waiter).HasCluster()):
		return nil
	case <-sched.Wait(t.rt, t.closing.Done()):
		return net.ErrClosed
	}
}

// describeCluster completes the response to a hello. A client that an empty node accepts
// gets the reason as the text.
func (t *Transport) describeCluster(response, request *hello) {
	// This is read first. A node that has no reason to wait has its ID already.
	if why := t.waiting(); why != nil {
		response.text = why.Error()
	}
	response.clusterID = t.clusterID()
	response.origin = t.config.Origin
	if request.purpose == forClient && request.isRelease7() {
		response.origin = clusterid.OriginForRelease7(response.origin, response.clusterID)
	}
}

func (h *hello) isRelease7() bool { return h.versions.most < peerversion.Final }

// refuseClusterID is for two nodes whose cluster IDs differ.
func refuseClusterID(a machine.NodeID, idOfA string, b machine.NodeID, idOfB string) *RefusedError {
	return refuse(OtherClusterID, `the cluster ID is %.40s at node %d, but %.40s at node %d. See "Another cluster" in docs/operate/failures.md`,
		cmp.Or(idOfA, "none"), a, cmp.Or(idOfB, "none"), b)
}
