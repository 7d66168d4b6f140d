package eventual_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

type ids = []machine.NodeID

// cluster is nodes whose disks answer at once, and whose packets go through their
// encoding and arrive when a test says so.
type cluster struct {
	*testing.T
	protocol *eventual.Protocol
	nodes    map[machine.NodeID]*eventual.Node
	disks    map[machine.NodeID]*eventual.Storage
	// flying are on their way, and sent are all that ever were.
	flying, sent []letter
	last         machine.RequestID
	answers      map[machine.RequestID]eventual.Answer
}

type letter struct {
	from, to machine.NodeID
	eventual.Packet
}

// inOrder has one partition, which the first nodes of the ring own.
type inOrder struct{ ring.Config }

func (inOrder) Partition(string) int { return 0 }
func (p inOrder) Owners(int) ids     { return p.all()[:p.Replicas] }
func (p inOrder) Fallbacks(int) ids  { return p.all()[p.Replicas:] }
func (p inOrder) Fingerprint() (n uint64) {
	for _, id := range p.all() {
		n = 10*n + uint64(id)
	}
	return n
}

func (p inOrder) all() (all ids) {
	for _, n := range p.Nodes {
		all = append(all, n.ID)
	}
	return all
}

func members(all ...machine.NodeID) (nodes []ring.Node) {
	for _, id := range all {
		nodes = append(nodes, ring.Node{ID: id})
	}
	return nodes
}

// newCluster starts the nodes from 1 on. Without Nodes, all are in the first ring.
// Without Partitions, keys are placed inOrder.
func newCluster(t *testing.T, nodes int, config eventual.Config) *cluster {
	t.Helper()
	if config.Nodes == nil {
		for id := range machine.NodeID(nodes) {
			config.Nodes = append(config.Nodes, ring.Node{ID: id + 1})
		}
	}
	if config.Partitions == 0 {
		config.Partitions, config.Place = 1, func(c ring.Config) (eventual.Placement, error) { return inOrder{c}, nil }
	}
	protocol, err := eventual.NewProtocol(config)
	require.NoError(t, err)
	c := &cluster{
		T: t, protocol: protocol, nodes: map[machine.NodeID]*eventual.Node{}, disks: map[machine.NodeID]*eventual.Storage{},
		answers: map[machine.RequestID]eventual.Answer{},
	}
	for id := machine.NodeID(1); int(id) <= nodes; id++ {
		c.disks[id] = protocol.Empty(id).(*eventual.Storage)
		c.recover(id)
	}
	return c
}

func (c *cluster) recover(id machine.NodeID) {
	var out machine.Output
	c.nodes[id] = c.protocol.Recover(id, c.disks[id], &out).(*eventual.Node)
	c.carryOut(id, &out)
}

// restart starts a node anew, from the summary of its records.
func (c *cluster) restart(id machine.NodeID) {
	before := c.disks[id]
	c.disks[id] = c.protocol.Empty(id).(*eventual.Storage)
	c.write(id, before.Records())
	require.Equal(c, before.AppendTo(nil), c.disks[id].AppendTo(nil))
	c.recover(id)
}

func (c *cluster) write(id machine.NodeID, records []machine.Record) {
	for _, r := range records {
		decoded, err := eventual.Codec{}.DecodeRecord(r.AppendTo(nil))
		require.NoError(c, err)
		require.NoError(c, c.disks[id].Add(decoded))
	}
}

// step gives a node some inputs and a Flush, and returns the action of the last.
func (c *cluster) step(id machine.NodeID, inputs ...machine.Input) (action machine.Action) {
	for i, in := range append(inputs, machine.Flush{}) {
		var out machine.Output
		if c.nodes[id].Step(in, &out); i < len(inputs) {
			action = out.Action
		}
		c.carryOut(id, &out)
	}
	return action
}

func (c *cluster) carryOut(id machine.NodeID, out *machine.Output) {
	if c.write(id, out.Records); len(out.Records) > 0 {
		c.nodes[id].Step(machine.Persisted{Seq: out.Seq}, &machine.Output{})
	}
	for _, s := range out.Sends {
		m, err := eventual.Codec{}.DecodeMessage(s.Message.AppendTo(nil))
		require.NoError(c, err)
		l := letter{id, s.To, m.(eventual.Packet)}
		c.flying, c.sent = append(c.flying, l), append(c.sent, l)
	}
	for _, r := range out.Replies {
		_, again := c.answers[r.ID]
		require.False(c, again, "request %d is answered twice", r.ID)
		c.answers[r.ID] = r.Result.(eventual.Answer)
	}
}

func (c *cluster) ask(id machine.NodeID, op machine.Op) machine.RequestID {
	c.Helper()
	c.last++
	require.NotEmpty(c, c.step(id, machine.Request{ID: c.last, Op: op}), "%v is refused", op)
	return c.last
}

func (c *cluster) arrive(l letter) { c.step(l.to, machine.Receive{From: l.from, Message: l.Packet}) }

// next delivers the oldest packet between two of some nodes, if there is one.
func (c *cluster) next(among ...machine.NodeID) bool {
	i := slices.IndexFunc(c.flying, func(l letter) bool { return slices.Contains(among, l.from) && slices.Contains(among, l.to) })
	if i >= 0 {
		l := c.flying[i]
		c.flying = slices.Delete(c.flying, i, i+1)
		c.arrive(l)
	}
	return i >= 0
}

// deliver delivers packets among some nodes until there are none. Others are lost.
func (c *cluster) deliver(among ...machine.NodeID) {
	for n := 0; c.next(among...); n++ {
		require.Less(c, n, 10_000, "the packets have no end")
	}
	c.flying = nil
}

// do asks the first of some nodes, which reach only each other, and returns its
// answer.
func (c *cluster) do(op machine.Op, among ...machine.NodeID) eventual.Entry {
	c.Helper()
	id := c.ask(among[0], op)
	c.deliver(among...)
	require.Contains(c, c.answers, id, "%v is not answered", op)
	require.False(c, c.answers[id].Failed)
	return c.answers[id].Entry
}

func (c *cluster) put(key, value string, among ...machine.NodeID) {
	c.Helper()
	c.do(eventual.Write{Key: key, Value: value}, among...)
}

func (c *cluster) read(key string, among ...machine.NodeID) []string {
	c.Helper()
	return values(c.do(eventual.Read{Key: key}, among...))
}

// remove deletes what a read finds.
func (c *cluster) remove(key string, among ...machine.NodeID) {
	c.Helper()
	c.do(eventual.Write{Key: key, Delete: true, Context: c.do(eventual.Read{Key: key}, among...).Seen}, among...)
}

func (c *cluster) fire(id, peer machine.NodeID) {
	c.step(id, machine.Fire{Timer: eventual.PeerTimer{Peer: peer}})
}

// compare lets the timer of a node for a peer fire, and all happen that follows.
func (c *cluster) compare(id, peer machine.NodeID) {
	c.fire(id, peer)
	c.deliver(id, peer)
}

// heal lets some nodes compare with each other, three times.
func (c *cluster) heal(among ...machine.NodeID) {
	for range 3 {
		for _, id := range among {
			for _, peer := range among {
				if id != peer {
					c.compare(id, peer)
				}
			}
		}
	}
}

// replay delivers all packets again that were ever sent to a node.
func (c *cluster) replay(to machine.NodeID) {
	for _, l := range slices.Clone(c.sent) {
		if l.to == to {
			c.arrive(l)
		}
	}
	c.flying = nil
}

// has returns the values of a key on the disk of a node.
func (c *cluster) has(id machine.NodeID, key string) []string { return values(c.disks[id].Get(key)) }

// stored counts the entries on the disk of a node.
func (c *cluster) stored(id machine.NodeID) (n int) {
	for p := range c.disks[id].Ring().Partitions {
		n += c.disks[id].Len(p)
	}
	return n
}

// traffic returns the bytes of each packet that is sent while f runs.
func (c *cluster) traffic(f func()) (sizes []int) {
	before := len(c.sent)
	f()
	for _, l := range c.sent[before:] {
		sizes = append(sizes, len(l.AppendTo(nil)))
	}
	return sizes
}

func values(e eventual.Entry) (all []string) {
	for _, s := range e.Siblings {
		all = append(all, s.Value)
	}
	return all
}

func key(i int) string { return fmt.Sprint("key", i) }

// keyIn returns a key in a child of the root of a tree.
func keyIn(child int) string {
	for i := 0; ; i++ {
		if (eventual.Range{}).Child(child).Has(key(i)) {
			return key(i)
		}
	}
}
