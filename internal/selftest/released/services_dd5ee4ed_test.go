//go:build extended

package released

// This file also runs at the releases since dd5ee4ed. It must use only the API of
// that commit.

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

// replacedStore is the fixture of a kv/cluster with names and placed shards, whose
// second node has lost its disk and was replaced. The former member has written
// strong, causal and eventual keys.
var replacedStore = fixture{name: "named-replaced", start: startNamedPlacedStore, log: replicated.Raft}

func startNamedPlacedStore(e *env) service {
	stores := startFounders(e, func(slot machine.NodeID) (*cluster.Store, error) {
		c := cluster.Config{Config: e.namedConfig(slot), Splits: []string{"m"}, ReplicationFactor: 3, ShardBytes: -1}
		return cluster.Start(e.ctx(), c)
	})
	if !e.restarted {
		e.token = new(kv.Session).Token()
	}
	s := storeService(e, stores)
	dumpKeys := s.dump
	s.dump = func() {
		dumpKeys()
		e.agree(func(i int) string { return describeMembers(stores[i].Shards().Nodes()[0]) })
	}
	return s
}

// openReplacedStore returns the transcript of replacedStore.
func (e *env) openReplacedStore() string {
	e.unpack(e.path(e.name + ".zip"))
	return e.transcript(func(replicated.Status) {})
}

// A deposit is the command type of the build that has written results.zip.
type deposit struct{ Amount int }

// An account is a journal whose commands have the type C.
type account[C any] struct {
	journal
	describe func(C) string
}

func (a *account[C]) Apply(_ uint64, command string) string {
	return replicated.Typed[C, string]{}.Apply(command, func(c C) (string, error) {
		a.text += a.describe(c) + ";"
		return a.text, nil
	})
}

func describeDeposit(d deposit) string { return fmt.Sprint(d.Amount) }

// runAccount starts a build of the account on a cluster of one node, and applies
// commands. It returns the state, or why the node does not serve.
func runAccount[C any](e *env, describe func(C) string, commands ...string) (text string, err error) {
	c := e.config(1)
	c.Peers = replicated.Peers{1: peers[1]}
	app := &account[C]{describe: describe}
	n, err := replicated.Start(e.ctx(), app, c)
	if err != nil {
		return "", err
	}
	for _, command := range commands {
		must(n.Do(e.ctx(), command))
	}
	err = n.Read(e.ctx(), func() { text = app.text })
	return text, errors.Join(err, n.Err(), n.Close(e.ctx()))
}

// The cluster names of detached.zip.
const originalCluster, stagingCluster = "production", "staging"

// stagingConfig is that of a copy of node 1, which runs at the address of node 2.
func (e *env) stagingConfig() replicated.Config {
	c := e.config(1)
	c.Cluster = stagingCluster
	c.Peers = replicated.Peers{1: peers[2]}
	c.Network = e.network.Host("node2")
	return c
}

// openClone opens the data directory of slot 2, which is a copy of that of node 1.
// It runs on another machine, with the original's Peers.
func (e *env) openClone() (*host.Host, error) {
	c := e.config(2)
	return host.Open(host.Config{
		ID: 1, Cluster: "released", Dir: c.Dir, Listen: ":7000", Peers: peers, Dynamic: true,
		Network: c.Network, SegmentBytes: c.SegmentBytes,
	})
}

// A receiptResource gives each prepared branch a receipt, and adds the receipt with
// which recovery commits a branch to that branch's state.
type receiptResource struct{ resource }

func (r receiptResource) Receipt(string) string {
	if r.second {
		return "the second receipt"
	}
	return "the first receipt"
}

func (r receiptResource) CommitWithReceipt(_ context.Context, id, receipt string) error {
	return r.finish(id, "committed with "+receipt)
}

func (e *env) receiptsConfig(all *branches) coordinator.Config {
	return e.localCoordinatorConfig(receiptResource{resource{all, false}}, receiptResource{resource{all, true}})
}
