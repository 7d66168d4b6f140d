package weak

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

var (
	markRing    = sched.NewMark("eventual: a node adopts a ring")
	markHandoff = sched.NewMark("eventual: an owner confirms a handoff")
	markJoined  = sched.NewMark("eventual: a node has received a partition")
)

// result is the writes of a key that a request has made, replaced or read in a ring.
type result struct {
	key     string
	dots    eventual.Dots
	version uint64
	writes  bool
}

func (r result) in(s *eventual.Storage) bool { return r.dots.Without(s.Get(r.key).Seen).Empty() }

func dotsOf(e eventual.Entry) (dots eventual.Dots) {
	for _, s := range e.Siblings {
		dots = dots.Union(eventual.DotsOf(s.Dot))
	}
	return dots
}

// eventualRules checks the steps of a node against the disks of all nodes.
type eventualRules struct {
	*steps.Node
	cluster  *eventualCluster
	disk     *eventual.Storage
	requests map[machine.RequestID]result
	// serves has the partitions that it served after the last step.
	serves []bool
	// sources has the nodes that have sent it data for each partition that it joins.
	sources map[transfer][]machine.NodeID
	batches int // since the last comparison with the disk
}

// transfer is a partition in a ring.
type transfer struct {
	version   uint64
	partition int
}

func (c *eventualCluster) watch(n *steps.Node) steps.Rules {
	disk := n.Durable.(*eventual.Storage)
	c.disks[n.ID] = disk
	for _, peer := range disk.Ring().Nodes {
		n.Timers[eventual.PeerTimer{Peer: peer.ID}] = true
	}
	r := &eventualRules{Node: n, cluster: c, disk: disk, requests: map[machine.RequestID]result{}, sources: map[transfer][]machine.NodeID{}}
	for p := range disk.Ring().Partitions {
		r.serves = append(r.serves, slices.Contains(disk.Placement().Owners(p), n.ID) && !disk.Waiting(p))
	}
	return r.step
}

func (r *eventualRules) step(in machine.Input, m machine.Machine, out *machine.Output) (err error) {
	n := m.(*eventual.Node)
	switch in := in.(type) {
	case machine.Request:
		r.begin(in, n.Data())
	case machine.Receive:
		r.receive(in.From, in.Message.(eventual.Packet))
	case machine.Flush:
		r.checkEffects(out)
		return cmp.Or(r.checkRecords(n, out), r.checkMemory(n, out), r.checkTimers(n))
	}
	switch out.Action {
	case "":
		return nil
	case eventual.ActionHandleDone:
		r.Process.Reach(markHandoff)
		for p := range r.serves {
			err = cmp.Or(err, r.cluster.checkCopies(n.Data(), p, n.Move(p).Handed))
		}
	}
	return cmp.Or(err, r.checkPartitions(n))
}

func (r *eventualRules) receive(from machine.NodeID, packet eventual.Packet) {
	for _, m := range packet.Messages {
		var sweep eventual.Sweep
		switch m := m.(type) {
		case eventual.Page:
			sweep = m.Sweep
		case eventual.Sums:
			sweep = m.Sweep
		}
		if t := (transfer{packet.Epoch.Version, sweep.Partition}); (sweep.Purpose >= eventual.Join || sweep.Salvages()) && !slices.Contains(r.sources[t], from) {
			r.sources[t] = append(r.sources[t], from)
		}
	}
}

func (r *eventualRules) begin(q machine.Request, data *eventual.Storage) {
	switch op := q.Op.(type) {
	case eventual.Read:
		r.requests[q.ID] = result{key: op.Key, version: data.Ring().Version}
	case eventual.Write:
		dots := op.Context
		if count := data.Count(data.Placement().Partition(op.Key)); !op.Delete && count > 0 {
			dots = dots.Union(eventual.DotsOf(clock.Dot{Node: uint64(r.ID), Count: count}))
		}
		r.requests[q.ID] = result{op.Key, dots, data.Ring().Version, true}
	}
}

// checkEffects checks that messages and responses leave only once they are durable.
func (r *eventualRules) checkEffects(out *machine.Output) {
	for _, s := range out.Sends {
		r.When(s.After, func() error { return r.checkPacket(s.Message.(eventual.Packet)) })
	}
	for _, reply := range out.Replies {
		request, known := r.requests[reply.ID]
		delete(r.requests, reply.ID)
		if answer := reply.Result.(eventual.Answer); known && !answer.Failed {
			request.dots = request.dots.Union(dotsOf(answer.Entry))
			r.When(reply.After, func() error { return r.cluster.checkQuorum(request) })
		}
	}
}

// checkPacket checks that no peer learns of a ring or a dot that a crash can take back.
func (r *eventualRules) checkPacket(packet eventual.Packet) error {
	if packet.Epoch.Version > r.disk.Ring().Version {
		return fmt.Errorf("it sends a packet of %v before that is durable", packet.Epoch)
	}
	for _, m := range packet.Messages {
		var p int
		var dots eventual.Dots
		switch m := m.(type) {
		case eventual.Put:
			p, dots = r.disk.Placement().Partition(m.Entry.Key), m.Entry.Seen
		case eventual.Got:
			p, dots = r.disk.Placement().Partition(m.Entry.Key), m.Entry.Seen
		case eventual.Root:
			p, dots = m.Partition, m.Covered
		case eventual.Page:
			p, dots = m.Sweep.Partition, m.Covered
		}
		if next := (clock.Dot{Node: uint64(r.ID), Count: r.disk.Count(p) + 1}); dots.Has(next) {
			return fmt.Errorf("it sends %.100v before its write %v is durable", m, next)
		}
	}
	return nil
}

// outdated reports whether a node has a later ring, to which data may have moved.
func (c *eventualCluster) outdated(version uint64) bool {
	for _, disk := range c.disks {
		if disk.Ring().Version > version {
			return true
		}
	}
	return false
}

// checkQuorum checks that the result of a request is durable on a quorum.
func (c *eventualCluster) checkQuorum(r result) error {
	if r.writes && c.overlap() {
		c.acknowledged = append(c.acknowledged, r)
	}
	copies := 0
	for id, disk := range c.disks {
		owners := disk.Placement().Owners(disk.Placement().Partition(r.key))
		if (c.config.Sloppy || slices.Contains(owners, id)) && r.in(disk) {
			copies++
		}
	}
	if copies < c.quorum && !c.outdated(r.version) {
		return fmt.Errorf("a request succeeds when the writes %v of key %s are durable on %d nodes, expected %d", r.dots, r.key, copies, c.quorum)
	}
	return nil
}

// checkPartitions checks that a node begins to serve a partition only with all
// writes that earlier rings have acknowledged.
func (r *eventualRules) checkPartitions(n *eventual.Node) error {
	data, holds := n.Data(), false
	version := data.Ring().Version
	if version == 0 {
		return nil
	}
	for p, served := range r.serves {
		holds = holds || n.Holds(p)
		r.serves[p] = n.Serves(p)
		if served || !r.serves[p] {
			continue
		}
		r.Process.Reach(markJoined)
		if sources := r.sources[transfer{version, p}]; r.cluster.overlap() && len(sources)+r.cluster.quorum <= r.cluster.replicas {
			return fmt.Errorf("it serves partition %d in ring %d with the data of %v, which a quorum may lack", p, version, sources)
		}
		for _, w := range r.cluster.acknowledged {
			if w.version < version && data.Placement().Partition(w.key) == p && !w.in(data) {
				return fmt.Errorf("it serves key %s in ring %d without the writes %v, which ring %d has acknowledged", w.key, version, w.dots, w.version)
			}
		}
	}
	if !holds {
		r.cluster.handed[r.ID] = version
	}
	return nil
}

// checkRecords checks what a node knows of the copies of each partition that it changes or drops.
func (r *eventualRules) checkRecords(n *eventual.Node, out *machine.Output) (err error) {
	for _, record := range out.Records {
		switch record := record.(type) {
		case eventual.Adopted:
			r.Process.Reach(markRing)
		case eventual.Update:
			err = cmp.Or(err, r.cluster.checkCopies(n.Data(), record.Partition, n.Move(record.Partition).Handed))
		case eventual.Dropped:
			err = cmp.Or(err, r.cluster.checkCopies(r.disk, record.Partition, r.disk.Placement().Owners(record.Partition)))
		}
	}
	return err
}

// checkCopies checks that the owners whose handoffs count have stored all of a partition.
func (c *eventualCluster) checkCopies(data *eventual.Storage, partition int, owners []machine.NodeID) error {
	if len(owners) == 0 || c.outdated(data.Ring().Version) {
		return nil
	}
	for _, e := range data.Entries(partition) {
		held := result{key: e.Key, dots: data.Get(e.Key).Seen}
		for _, id := range owners {
			if disk := c.disks[id]; disk == nil || !held.in(disk) {
				return fmt.Errorf("it counts the writes %v of key %s as handed off, but node %d has not stored them", held.dots, e.Key, id)
			}
		}
	}
	return nil
}

// comparedBatches is the number of batches between two checks of a node's whole state.
const comparedBatches = 32

// checkMemory checks that the log has all that the node has in memory.
func (r *eventualRules) checkMemory(n *eventual.Node, out *machine.Output) error {
	if len(out.Records) > 0 {
		r.batches++
	}
	if r.batches < comparedBatches || !r.Synced() {
		return nil
	}
	r.batches = 0
	if !bytes.Equal(n.Data().AppendTo(nil), r.disk.AppendTo(nil)) {
		state, logged := difference.Printed(n.Data(), r.disk)
		return fmt.Errorf("its state is %s, but its log has %s", state, logged)
	}
	return nil
}

func (r *eventualRules) checkTimers(n *eventual.Node) (err error) {
	if len(n.Requests()) > 0 {
		err = r.Needs(eventual.ResendTimer{}, "a pending request")
	}
	for _, peer := range n.Data().Ring().Nodes {
		if peer.ID != r.ID {
			err = cmp.Or(err, r.Needs(eventual.PeerTimer{Peer: peer.ID}, "anti-entropy"))
		}
	}
	return err
}
