// Package paxoscommit describes package twopc/paxoscommit/group to the drivers, for
// Tenet's own tests. It checks atomicity, the calls of the resource managers, the
// timeouts, and that each transaction is decided and forgotten.
//
// Its step rules check quorums, promises, durability and timers.
package paxoscommit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// Description is Paxos Commit.
var Description = &service.Description{
	Name: "paxoscommit",
	Settings: []service.Setting{
		service.Tuning("max-acceptors", "7 3 3 1"),
		service.Choice("manager", "memory database"), // a database keeps its branches when the node ends
	},
	Start:    func(p *service.Process) (service.Node, error) { return start(p, configuredAcceptors(p.Settings)) },
	Mistakes: []func(*service.Process){func(p *service.Process) { p.Settings["max-acceptors"] = "2" }},
	New:      newWorkload,
	Errors:   []error{twopc.ErrCommitted, twopc.ErrAborted, errRestarted},
	Events:   []any{managerCall{}, branchQuery{}, nodeStarted{}, nodeShutDown{}, violation("")},
	API:      []any{(*group.Node)(nil), (*group.Txn)(nil)},
}

// acceptors returns the acceptors of a run.
func acceptors(s service.Settings) (ids []machine.NodeID) {
	nodes := s.Int("nodes")
	for i := range min(nodes, cmp.Or(s.Int("max-acceptors"), nodes)) {
		ids = append(ids, machine.NodeID(i+1))
	}
	return ids
}

// configuredAcceptors returns Config.Acceptors.
func configuredAcceptors(s service.Settings) []machine.NodeID {
	if s.Int("max-acceptors") == 0 {
		return nil
	}
	return acceptors(s)
}

// The events of a node, besides the calls of its manager.
type (
	nodeStarted  struct{}
	nodeShutDown struct{} // without an error
	violation    string
)

type node struct {
	*group.Node
	manager *manager
	txns    sync.Map // the *group.Txn of each twopc.Txn
}

func start(p *service.Process, acceptors []machine.NodeID) (service.Node, error) {
	h, err := host.Open(p.HostConfig())
	if err != nil {
		return nil, err
	}
	p.Report(nodeStarted{})
	n := &node{manager: &manager{Process: p, holders: map[string]twopc.Txn{}, locks: map[twopc.Txn]string{}}}
	var m group.Manager = n.manager
	if p.Settings.Setting("manager") == "database" {
		m = durableManager{n.manager}
	}
	election := p.Settings.Duration("election-timeout")
	n.Node, err = group.Start(h, group.Config{Manager: m, Acceptors: acceptors, TransactionTimeout: 5 * election, TakeoverTimeout: election / 2})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	n.manager.started.Store(true)
	return n, nil
}

func (n *node) Health(ctx context.Context) error {
	return service.Healthy(n.Node.Health(ctx))
}

func (n *node) Shutdown(ctx context.Context) error {
	err := n.Node.Shutdown(ctx)
	n.manager.closed.Store(true)
	if _, late := n.Begin(ctx); !errors.Is(late, twopc.ErrNotApplied) || n.Err() == nil {
		n.manager.Report(violation(fmt.Sprintf("after Shutdown, Begin returns %v, and Err %v", late, n.Err())))
	}
	n.Close() // must return, and not call the manager
	if err == nil {
		n.manager.Report(nodeShutDown{})
	}
	if errors.Is(err, errDown) { // as documented; checkOrphans still demands that the branch ends
		return nil
	}
	return err
}

// errRestarted means that a real process has lost a transaction's handle.
var errRestarted = errors.New("the coordinator has restarted")

// step is a call of a method of a transaction. At and Work are for Enlist.
type step struct {
	Txn  twopc.Txn
	At   machine.NodeID
	Work string
}

func newStep(name string, run func(context.Context, *group.Txn, step) (string, error)) service.Op[step, string] {
	return service.NewOp(name, func(ctx context.Context, n *node, s step) (string, error) {
		txn, found := n.txns.Load(s.Txn)
		if !found {
			return "", errRestarted
		}
		return run(ctx, txn.(*group.Txn), s)
	})
}

var (
	begin = service.NewOp("paxoscommit.Begin", func(ctx context.Context, n *node, _ service.None) (twopc.Txn, error) {
		txn, err := n.Begin(ctx)
		if err != nil {
			return twopc.Txn{}, err
		}
		n.txns.Store(txn.ID(), txn)
		return txn.ID(), nil
	})
	enlist = newStep("paxoscommit.Enlist", func(ctx context.Context, txn *group.Txn, s step) (string, error) {
		return txn.Enlist(ctx, s.At, s.Work)
	})
	commit = newStep("paxoscommit.Commit", func(ctx context.Context, txn *group.Txn, _ step) (string, error) {
		return "", txn.Commit(ctx)
	})
	abort = newStep("paxoscommit.Abort", func(_ context.Context, txn *group.Txn, _ step) (string, error) {
		txn.Abort()
		return "", nil
	})
	resolve = service.NewOp("paxoscommit.Resolve", func(ctx context.Context, n *node, id twopc.Txn) (service.None, error) {
		return service.None{}, n.Resolve(ctx, id)
	})
	kept = service.NewOp("paxoscommit.Kept", func(ctx context.Context, n *node, _ service.None) (int, error) { return n.Kept(ctx) })
)
