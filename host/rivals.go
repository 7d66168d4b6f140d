package host

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// After its first start, a Dynamic host uses Config.Peers only for addresses.
// An unknown node in Peers may be about to join. It may also belong to a second
// cluster, formed because this node first started with different Peers. The
// host detects that by requesting the node's initial members.

// ErrTwoClusters means that the nodes in Config.Peers have formed a cluster
// that counts this node as a member, but this node's data directory belongs to
// another cluster.
var ErrTwoClusters = errors.New("two clusters have the same name")

// rivalInterval is the time between two requests, and the timeout of each.
const rivalInterval = time.Second

// strangers returns the nodes of peers that are neither initial members nor known.
func strangers(id Identity, peers, known map[machine.NodeID]string) []machine.NodeID {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(peers)), func(peer machine.NodeID) bool {
		return peer == id.Node || slices.Contains(id.Nodes, peer) || known[peer] != ""
	})
}

// judgeRivals looks for strangers that count this node among other initial members
// than its own. If they are a majority of those, both clusters can accept
// writes, which is an error. Fewer only get a warning: a new node that was
// started without Join must not stop a healthy cluster. address is this node's.
func judgeRivals(id Identity, address string, welcomes map[machine.NodeID]*welcome) (warning string, _ error) {
	for _, peer := range slices.Sorted(maps.Keys(welcomes)) {
		w := welcomes[peer]
		if w.Origin != id.Origin || slices.Equal(w.Nodes, id.Nodes) || !slices.Contains(w.Nodes, id.Node) {
			continue
		}
		if w.Folders[id.Node] != "" && w.Addresses[id.Node] != address {
			continue // that cluster has met its own node of this ID elsewhere: Peers is stale
		}
		rivals := slices.DeleteFunc(slices.Clone(w.Nodes), func(n machine.NodeID) bool {
			return welcomes[n] == nil || welcomes[n].Origin != w.Origin || !slices.Equal(welcomes[n].Nodes, w.Nodes)
		})
		if len(rivals) == 0 {
			continue
		}
		warning = fmt.Sprintf("the data directory of node %d was created with the initial members %v, but those of nodes %v with %v: "+
			"empty the data directories of the nodes that have the wrong members, and start new nodes of an existing cluster with Join", id.Node, id.Nodes, rivals, w.Nodes)
		if 2*len(rivals) > len(w.Nodes) {
			return warning, fmt.Errorf("host: %w: %s", ErrTwoClusters, warning)
		}
	}
	return warning, nil
}

// checkRivals queries the strangers once, and reports whether there are any.
func (h *Host) checkRivals(ctx context.Context) (bool, error) {
	unknown := strangers(h.identity, h.config.Peers, h.known.all())
	ctx, cancel := h.rt.WithTimeout(ctx, rivalInterval)
	defer cancel()
	welcomes, _ := askEach(ctx, &h.config, unknown) // those that do not run are no rivals
	warning, err := judgeRivals(h.identity, h.config.Peers[h.config.ID], welcomes)
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	if warning != a.rivals && warning != "" && err == nil {
		h.config.Logger.Warn(warning)
	}
	a.rivals = warning
	return len(unknown) > 0, err
}

// watchRivals repeats checkRivals until all of Config.Peers are known, and stops
// the host if it fails.
func (h *Host) watchRivals() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	h.rt.Go(func() {
		defer cancel()
		select {
		case <-sched.Case(h.rt, h.done):
		case <-sched.Wait(h.rt, ctx.Done()):
		}
	})
	for more := true; more; {
		select {
		case <-sched.Case(h.rt, ctx.Done()):
			return
		case <-sched.Wait(h.rt, h.rt.After(rivalInterval)):
		}
		var err error
		if more, err = h.checkRivals(ctx); err != nil {
			h.fail(err)
			return
		}
	}
}
