package processes

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// The Synod's cluster has the acceptors 1, 2 and 3, and the proposers 4 and 5.
// Each decision has its own group.
const acceptorCount, decisionCount = 3, 32

var synod = faultrun.Config{
	Program: processtest.Register("synod", startSynod), Nodes: acceptorCount + 2, Time: 2 * time.Second,
	New: func() faultrun.Workload { return &decisions{} },
}

// synodNode is the application of all groups of a node.
type synodNode struct {
	groups  [decisionCount]*host.Group
	last    atomic.Uint64
	waiting sync.Map // the result channel of each request
}

func startSynod(s *processtest.Settings) (processtest.Node, error) {
	return faultrun.OnHost(s, func(h *host.Host) (faultrun.Handler, error) {
		p, err := paxos.New(paxos.Config{Acceptors: without(4), Proposers: []machine.NodeID{4, 5}, RetryInterval: 50 * time.Millisecond})
		n := &synodNode{}
		for i := 0; i < len(n.groups) && err == nil; i++ {
			if n.groups[i], err = h.Recover(host.GroupConfig{ID: uint64(i + 1), Protocol: p, Codec: paxos.Codec{}}); err == nil {
				err = n.groups[i].Start(n)
			}
		}
		return n.serve, err
	})
}

// serve serves a request: the number of a decision, then a value to propose or
// the word join.
func (n *synodNode) serve(ctx context.Context, request string) (string, error) {
	var which uint
	var value string
	if _, err := fmt.Sscan(request, &which, &value); err != nil || which >= decisionCount {
		return "", fmt.Errorf("%w: %q is not a request", processtest.ErrNoEffect, request)
	}
	var op machine.Op = paxos.Propose{Value: value}
	if value == join {
		op = paxos.Join{New: true}
	}
	id, answer := machine.RequestID(n.last.Add(1)), make(chan machine.Result, 1)
	n.waiting.Store(id, answer)
	n.groups[which].Request(id, op)
	select {
	case r := <-answer:
		if chosen, is := r.(paxos.Chosen); is || value == join { // a second join is refused
			return chosen.Value, nil
		}
		return "", processtest.ErrNoEffect
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (n *synodNode) Reply(id machine.RequestID, r machine.Result) {
	if answer, waits := n.waiting.LoadAndDelete(id); waits {
		answer.(chan machine.Result) <- r
	}
}

func (n *synodNode) Refused(id machine.RequestID, _ machine.Op, _ machine.Machine) { n.Reply(id, nil) }
func (*synodNode) Apply(machine.Command)                                           {}
func (*synodNode) Tell(machine.NodeID, []byte)                                     {}
func (*synodNode) Stepped(machine.Machine)                                         {}

// decisions is the faultrun.Workload of the Synod.
type decisions struct {
	cluster *processtest.Cluster
	told    sync.Map // the first result of each decision
}

func (*decisions) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%d decisions of the Synod agree, and survive a restart of all nodes", decisionCount), nil
}

// Run makes both proposers compete for each decision under faults. Then it
// restarts all nodes and proposes again.
func (d *decisions) Run(ctx context.Context, c *faultrun.Cluster) error {
	d.cluster = c.Cluster
	c.Start(ctx)
	for _, m := range c.Members[:acceptorCount] {
		for which := range decisionCount {
			lists.Await(ctx, c.Cluster, m, fmt.Sprint(which, " ", join))
		}
	}
	decks := c.Decks(
		[]processtest.Fault{processtest.Kill, processtest.PowerFailure, processtest.Pause},
		[]processtest.Fault{processtest.OneWayPartition, processtest.Partition, processtest.SlowLink},
	)
	faults := c.Config.Time
	c.Suffer(ctx, faults, decks, func(context.Context) { d.decide(ctx, "first", faults/decisionCount) })
	processtest.PowerFailure.Do(ctx, c.Cluster, c.Random(99))
	d.decide(ctx, "late", 0)
	return nil
}

// decide sends a different value for each decision to each proposer. All results
// of a decision must be the same value, from the first proposals.
func (d *decisions) decide(ctx context.Context, word string, pause time.Duration) {
	var all sync.WaitGroup
	for which := range decisionCount {
		for _, m := range d.cluster.Members[acceptorCount:] {
			all.Go(func() {
				value := lists.Await(ctx, d.cluster, m, fmt.Sprintf("%d %s-%[1]d-%[3]d", which, word, m.ID))
				if ctx.Err() != nil {
					return
				}
				if before, _ := d.told.LoadOrStore(which, value); before != value {
					d.cluster.Violate("decision %d is %q, and also %q", which, before, value)
				} else if !strings.HasPrefix(value, fmt.Sprintf("first-%d-", which)) {
					d.cluster.Violate("decision %d is %q, which was not among its first proposals", which, value)
				}
			})
		}
		processtest.Sleep(ctx, pause)
	}
	all.Wait()
}
