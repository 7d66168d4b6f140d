package group_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strconv"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// account is a resource manager: one balance with one lock. Its work is an
// amount. A real one keeps balance and done on a disk, and changes them together.
type account struct {
	balance int
	holder  twopc.Txn
	done    map[twopc.Txn]bool
	changed chan int
}

func (a *account) Enlist(t twopc.Txn, work string) (string, error) {
	amount, err := strconv.Atoi(work)
	switch {
	case err != nil:
		return "", err
	case a.holder != twopc.Txn{}:
		return "", errors.New("the account is locked")
	case a.balance+amount < 0:
		return "", errors.New("not enough money")
	}
	a.holder = t
	return strconv.Itoa(a.balance), nil
}

func (a *account) Restore(t twopc.Txn, _ string) error {
	a.holder = t
	return nil
}

func (a *account) Commit(t twopc.Txn, work string) error {
	if amount, _ := strconv.Atoi(work); !a.done[t] {
		a.balance, a.done[t] = a.balance+amount, true
		a.changed <- a.balance
	}
	return a.Abort(t)
}

func (a *account) Abort(t twopc.Txn) error {
	if a.holder == t {
		a.holder = twopc.Txn{}
	}
	return nil
}

func (a *account) Forget(t twopc.Txn) { delete(a.done, t) }

func transfer(ctx context.Context, node *group.Node, from, to machine.NodeID, amount int) error {
	txn, err := node.Begin(ctx)
	if err != nil {
		return err
	}
	defer txn.Abort()
	if _, err := txn.Enlist(ctx, from, strconv.Itoa(-amount)); err != nil {
		return err
	}
	if _, err := txn.Enlist(ctx, to, strconv.Itoa(amount)); err != nil {
		return err
	}
	return txn.Commit(ctx)
}

// Three nodes have an account each. Disks and network are simulated here: with
// Dir instead of Folder and Network, the same code runs on real ones.
func Example() {
	network := transporttest.NewLocal(1)
	peers := map[machine.NodeID]string{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"}
	nodes, accounts := map[machine.NodeID]*group.Node{}, map[machine.NodeID]*account{}
	for id := range peers {
		h, err := host.Open(host.Config{
			ID: id, Cluster: "bank", Listen: peers[id], Peers: peers,
			Folder: disktest.New(uint64(id)).Folder(), Network: network.Host(fmt.Sprint("node", id)),
		})
		if err != nil {
			log.Panic(err)
		}
		defer func() { _ = h.Close() }() //nolint:gocritic // the nodes run until the example ends
		accounts[id] = &account{balance: 100, done: map[twopc.Txn]bool{}, changed: make(chan int, 1)}
		if nodes[id], err = group.Start(h, group.Config{Manager: accounts[id]}); err != nil {
			log.Panic(err)
		}
	}

	ctx := context.Background()
	fmt.Println(transfer(ctx, nodes[1], 2, 3, 70))
	fmt.Println(<-accounts[2].changed, <-accounts[3].changed)
	fmt.Println(transfer(ctx, nodes[1], 2, 3, 70))
	// Output:
	// <nil>
	// 30 170
	// paxoscommit: 1/1.2 is aborted and not applied: enlist at node 2: not enough money
}
