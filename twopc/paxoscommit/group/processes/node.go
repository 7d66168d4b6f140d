package processes

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// program is what the processes run.
var program = processtest.Register("paxoscommit", func(s *processtest.Settings) (processtest.Node, error) {
	return start(s, func(l *ledger) group.Manager { return l })
})

// start starts a node. manager returns what stands between it and its ledger.
func start(s *processtest.Settings, manager func(*ledger) group.Manager) (processtest.Node, error) {
	h, err := host.Open(host.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		SegmentBytes: 64 << 10, // so that the log is summarized
	})
	if err != nil {
		return nil, err
	}
	n := &node{Host: h}
	if n.ledger, err = openLedger(s.Folder); err == nil {
		n.node, err = group.Start(h, group.Config{Manager: manager(n.ledger), TransactionTimeout: 400 * time.Millisecond, TakeoverTimeout: 100 * time.Millisecond})
	}
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return n, nil
}

// node is a node in its process.
type node struct {
	*host.Host
	node   *group.Node
	ledger *ledger
}

// The requests. All others are the number of a transfer.
const (
	ready = "ready"
	// list asks for the ledger, and fails while the node keeps anything of a
	// transaction.
	list = "list"
)

// Ask implements processtest.Node.
func (n *node) Ask(ctx context.Context, request string) (string, error) {
	switch request {
	case ready:
		return "", nil
	case list:
		if kept, err := n.node.Kept(ctx); err != nil {
			return "", err
		} else if kept > 0 {
			return "", fmt.Errorf("it keeps %d things of transactions", kept)
		}
		return n.ledger.list()
	}
	err := n.transfer(ctx, request)
	if errors.Is(err, twopc.ErrNotApplied) {
		err = fmt.Errorf("%w: %w", processtest.ErrNoEffect, err)
	}
	return "", err
}

func (n *node) transfer(ctx context.Context, work string) error {
	number, err := strconv.Atoi(work)
	if err != nil {
		return err
	}
	txn, err := n.node.Begin(ctx)
	if err != nil {
		return err
	}
	for _, id := range participants(number) {
		if _, err := txn.Enlist(ctx, id, work); err != nil {
			return err
		}
	}
	return txn.Commit(ctx)
}

// Close implements processtest.Node.
func (n *node) Close(context.Context) error {
	n.node.Close()
	return errors.Join(n.ledger.file.Close(), n.Host.Close())
}
