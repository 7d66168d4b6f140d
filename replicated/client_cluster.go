package replicated

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// This file has the rules by which a client notices that another cluster has
// taken the place of its own. A restored cluster has another origin, which is
// in every hello. A cluster that was founded again on empty disks has the same
// origin, but other data directories.

// SameCluster returns a context that ends when the client finds that its cluster
// was replaced, with the cause [ErrReplaced], or when the client is closed. Use
// it for state that only the current cluster knows, such as a lease or a
// revision. The client finds that out when it connects, so only during a call if
// it is from [NewClient].
//
// After a restore or a recovery, calls fail with ErrReplaced. A cluster that was
// founded again on empty disks serves the client, and the next call of
// SameCluster returns a context for that cluster. Nodes of release 81f45b62 and
// earlier do not report such a founding.
func (c *Client) SameCluster() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cluster.ctx
}

// knownCluster is what a client knows about the cluster that it calls.
type knownCluster struct {
	founders founders
	ctx      context.Context
	end      context.CancelCauseFunc
}

func newKnownCluster(client context.Context) knownCluster {
	ctx, end := context.WithCancelCause(client)
	return knownCluster{founders: founders{}, ctx: ctx, end: end}
}

// forgetCluster ends the context of SameCluster, and begins another. mu is held.
func (c *Client) forgetCluster() {
	c.cluster.end(ErrReplaced)
	c.cluster = newKnownCluster(c.ctx)
}

// meetFounders compares the founders that a node reports with the known ones.
func (c *Client) meetFounders(reported founders) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cluster.founders.contradicts(reported) {
		c.forgetCluster()
	}
	maps.Copy(c.cluster.founders, reported)
}

// belongs reports whether a node's data have the same origin as those of the
// first node. Other nodes do not know the client's session, or have given its
// number to another client.
func (c *Client) belongs(origin string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.origin == nil {
		c.origin = &origin
	}
	return *c.origin == origin
}

// errOtherOrigin is the rejection by one node. It is not ErrReplaced, because
// the client's cluster may still run at other addresses.
var errOtherOrigin = errors.New("the node belongs to a restored or recovered cluster")

// restoredTimeout is how long a client that has met a restored cluster keeps
// looking for its own.
const restoredTimeout = 10 * time.Second

// meetRestored records that a search has met a node of another origin. It returns
// an error that matches ErrReplaced if the search should end. A restored cluster
// may have fewer nodes, so the client cannot wait until all addresses refuse it.
func (c *Client) meetRestored(allRefuse bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.restoredAt.IsZero() {
		c.restoredAt = c.rt.Now()
	}
	if !allRefuse && c.rt.Since(c.restoredAt) < restoredTimeout {
		return nil
	}
	c.forgetCluster()
	if allRefuse {
		return ErrReplaced
	}
	return maybeReplacedError{}
}

// founders has the IDs of the data directories of a cluster's initial members.
// A node knows only those that it has met or heard of.
type founders map[machine.NodeID]string

// contradicts reports whether two lists are of different clusters: some node
// has another directory, and none has the same. A node that only one list has
// is no evidence.
func (f founders) contradicts(other founders) bool {
	differs := false
	for id, directory := range f {
		switch theirs, listed := other[id]; {
		case !listed:
		case theirs == directory:
			return false
		default:
			differs = true
		}
	}
	return differs
}

// founders returns the initial members that this node knows.
func (n *Node) founders() founders {
	initial := n.host.Identity().Nodes
	known := n.host.Internal(private.Key{}).DirectoryIDs()
	maps.DeleteFunc(known, func(id machine.NodeID, _ string) bool { return !slices.Contains(initial, id) })
	return known
}

// foundersMark is the Seq of an answer that announces founders.
const foundersMark = 0x666f756e64

// announcement returns the message that carries f to a client. Released clients
// ignore an answer to a request that they did not make.
func (f founders) announcement() answer {
	var b []byte
	for _, id := range slices.Sorted(maps.Keys(f)) {
		b = wire.AppendUint(b, id)
		b = wire.AppendString(b, f[id])
	}
	return answer{outcome: rsm.Outcome{Seq: foundersMark, Result: string(b)}}
}

// founders returns the founders that an answer announces, or nil.
func (a answer) founders() founders {
	if a.id != 0 || a.outcome.Seq != foundersMark {
		return nil
	}
	f := founders{}
	r := wire.OfString(a.outcome.Result)
	for r.More() && !r.Failed() {
		id := r.Node()
		f[id] = r.String("a data directory")
	}
	if r.End() != nil {
		return nil
	}
	return f
}
