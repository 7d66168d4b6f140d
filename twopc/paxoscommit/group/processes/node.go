package processes

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// program is what the processes run.
var program = processtest.Register("paxoscommit", func(s *processtest.Settings) (processtest.Node, error) {
	return start(s, func(l *ledger) group.Manager { return l })
})

// start starts a node. manager returns the resource manager for its ledger.
func start(s *processtest.Settings, manager func(*ledger) group.Manager) (_ processtest.Node, err error) {
	n := &node{}
	n.Node, err = faultrun.OnHost(s, func(h *host.Host) (_ faultrun.Handler, err error) {
		if n.ledger, err = openLedger(s.Folder); err == nil {
			n.node, err = group.Start(h, group.Config{Manager: manager(n.ledger), TransactionTimeout: 400 * time.Millisecond, TakeoverTimeout: 100 * time.Millisecond})
		}
		return n.serve, err
	})
	return n, err
}

type node struct {
	processtest.Node
	node   *group.Node
	ledger *ledger
}

// The requests. All others are the number of a transfer.
const (
	ready = "ready"
	// list returns the ledger. It fails while the node has transaction state.
	list = "list"
)

func (n *node) serve(ctx context.Context, request string) (string, error) {
	switch request {
	case ready:
		return "", nil
	case list:
		if kept, err := n.node.Kept(ctx); err != nil {
			return "", err
		} else if kept > 0 {
			return "", fmt.Errorf("%d items of transaction state remain", kept)
		}
		return n.ledger.list()
	}
	err := n.transfer(ctx, request)
	if errors.Is(err, twopc.ErrNotApplied) {
		err = faultrun.NoEffect(err)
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
func (n *node) Close(ctx context.Context) error {
	n.node.Close()
	return errors.Join(n.ledger.file.Close(), n.Node.Close(ctx))
}
