//go:build extended

package remedies

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"strconv"
	"time"

	"github.com/tenet-go/tenet"
	bft "github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

var (
	onBFT         = service{name: "bft", start: startBFT}
	onPaxosCommit = service{name: "paxos-commit", start: startPaxosCommit}
)

// The remedies for services that can neither repair nor replace a node.
var _ = register(
	remedy{
		name:   "a corrupt log of bft",
		advice: []string{corruptLogAdvice},
		manual: []quote{{failures, "the node counts as faulty for good; copy the state to a new cluster"}},
		on:     []service{onBFT},
		nodes:  4,
		cause:  corruptLog,
		follow: func(w *world) {
			w.write(1)
			w.rt.Sleep(time.Second) // other nodes may have acknowledged it before node 1 has applied it
			state, err := w.node(1).read(w.ctx())
			w.must(err)
			startAnew(w)
			for _, n := range state {
				w.must(w.node(1).write(w.ctx(), n))
			}
		},
		harmless: losePower,
	},
	remedy{
		name:   "a corrupt log of Paxos Commit",
		advice: []string{corruptLogAdvice},
		manual: []quote{{failures, "| Paxos Commit, `benor` | move the service to a new cluster |"}},
		on:     []service{onPaxosCommit},
		cause:  corruptLog,
		follow: func(w *world) {
			w.write(1)
			w.await("no transaction is open", w.resources.idle)
			startAnew(w)
		},
		harmless: losePower,
	},
)

// startAnew replaces the cluster by an empty one on the same machines.
func startAnew(w *world) {
	w.stop(w.founders...)
	w.emptyDisk(w.founders...)
	w.create(w.founders...)
	if w.service.found != nil {
		w.service.found(w)
	}
}

type bftNode struct {
	*bft.Node
	client *bft.Client
	list   *list
}

// keyOf returns the key of a node, or with offset clientKeys that of its client.
func keyOf(id nodeID) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(id)}, ed25519.SeedSize))
}

const clientKeys = 100

func startBFT(_ context.Context, _ *world, c replicated.Config) (node, error) {
	var membership bft.Membership
	for _, id := range c.Peers.IDs() {
		membership.Nodes = append(membership.Nodes, bft.Member{Address: c.Peers[id], Key: keyOf(id).Public().(ed25519.PublicKey)})
		membership.Clients = append(membership.Clients, keyOf(clientKeys+id).Public().(ed25519.PublicKey))
	}
	app := new(list)
	n, err := bft.Start(app, bft.Config{
		Members: membership, Key: keyOf(c.ID), Dir: c.Dir, Folder: c.Folder, Network: c.Network,
		SegmentBytes: c.SegmentBytes, Logger: c.Logger,
	})
	if err != nil {
		return nil, err
	}
	client, err := bft.NewClient(bft.ClientConfig{Members: membership, Key: keyOf(clientKeys + c.ID), Network: c.Network})
	return bftNode{n, client, app}, err
}

func (b bftNode) Shutdown(ctx context.Context) error {
	return errors.Join(b.client.Close(), b.Node.Shutdown(ctx))
}

func (b bftNode) problems(ctx context.Context) []string { return b.Health(ctx).Problems }

func (b bftNode) write(ctx context.Context, n int) error {
	_, err := b.client.Do(ctx, strconv.Itoa(n))
	return err
}

// read returns this node's own state. A query would hide a node that differs.
func (b bftNode) read(context.Context) (numbers []int, err error) {
	err = b.ReadStale(func() { numbers = append(numbers, b.list.numbers...) })
	return numbers, err
}

// commitNode writes with a transaction that has one branch, at its own node.
type commitNode struct {
	*commit.Node
	id        nodeID
	resources *resources
}

func startPaxosCommit(ctx context.Context, w *world, c replicated.Config) (node, error) {
	n, err := tenet.StartCommit(ctx, c, commit.Config{Manager: manager{&w.resources}})
	return commitNode{n, c.ID, &w.resources}, err
}

func (c commitNode) problems(ctx context.Context) []string { return c.Health(ctx).Problems }
func (c commitNode) read(context.Context) ([]int, error)   { return c.resources.read() }

func (c commitNode) write(ctx context.Context, n int) error {
	txn, err := c.Begin(ctx)
	if err != nil {
		return err
	}
	if _, err := txn.Enlist(ctx, c.id, strconv.Itoa(n)); err != nil {
		return err
	}
	return txn.Commit(ctx)
}

// manager is the resource manager of every node. Each number goes to both resources.
type manager struct{ *resources }

func (m manager) Enlist(t twopc.Txn, work string) (string, error) { return "", m.Restore(t, work) }
func (manager) Forget(twopc.Txn)                                  {}

func (m manager) Restore(t twopc.Txn, work string) error {
	n, err := strconv.Atoi(work)
	for _, r := range m.all() {
		r.begin(t.String(), n)
	}
	return err
}

func (m manager) Commit(t twopc.Txn, _ string) (err error) {
	for _, r := range m.all() {
		err = errors.Join(err, r.Commit(context.Background(), t.String()))
	}
	return err
}

func (m manager) Abort(t twopc.Txn) (err error) {
	for _, r := range m.all() {
		err = errors.Join(err, r.Abort(context.Background(), t.String()))
	}
	return err
}
