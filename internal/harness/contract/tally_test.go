//go:build extended

package contract_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// tally is a service that counts its commands. It has a bug that breaks a promise,
// unless that is "".
func tally(bug service.Promise) *service.Description {
	return &service.Description{
		Name: "tally", OnLog: true, Membership: service.Agreed, New: newTallyWorkload,
		Start: func(p *service.Process) (service.Node, error) {
			if bug == service.SelfHealing {
				p.Config.ReplaceDead = 0
			}
			if bug == service.OneCluster && int(p.Config.ID) > p.Settings.Int("nodes") { // a new node founds a cluster
				p.Config.Peers = replicated.Peers{p.Config.ID: p.Config.Peers[p.Config.ID]}
			}
			n, err := replicated.Start(context.Background(), &count{p: p, forgets: bug == service.Consistent}, p.Config)
			node := &tallyNode{Node: n, p: p, bug: bug}
			if bug == givesUp && err == nil {
				p.Go(node.watchReadiness)
			}
			return node, err
		},
	}
}

type count struct {
	p       *service.Process
	n       int
	forgets bool
}

func (c *count) Apply(uint64, string) string {
	c.p.Compute()
	if c.n++; c.forgets {
		c.n %= 30
	}
	return strconv.Itoa(c.n)
}

func (c *count) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(c.n)) }

func (c *count) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.n)
	return err
}

type tallyNode struct {
	*replicated.Node
	p   *service.Process
	bug service.Promise
	// calls grows with the bug leaksMemory.
	calls []int
	// open counts the calls in progress, for the bug refusesBursts.
	open int
	// gaveUp is for the bug givesUp.
	gaveUp bool
}

// leaksMemory is a second bug that breaks service.Bounded.
const leaksMemory service.Promise = "memory"

// refusesBursts is a second bug that breaks service.Overload, at full goodput.
const refusesBursts service.Promise = "bursts"

// These bugs show only at the end of a run.
const (
	// joinsEmpty lets a new node return the results of an empty state.
	joinsEmpty service.Promise = "joins"
	// givesUp lets a node report a problem for good, after five minutes without a quorum.
	givesUp service.Promise = "gives up"
)

func (n *tallyNode) watchReadiness() {
	for lastReady := n.p.Now(); n.Err() == nil; n.p.Sleep(10 * time.Second) {
		ctx, cancel := n.p.WithTimeout(context.Background(), time.Second)
		err := n.Ready(ctx)
		cancel()
		if err == nil {
			lastReady = n.p.Now()
		} else if n.p.Since(lastReady) > service.MinuteTimers {
			n.gaveUp = true
		}
	}
}

func (n *tallyNode) Health(ctx context.Context) error {
	if n.gaveUp {
		return errors.New("it has given up")
	}
	if n.bug == service.Honest {
		return nil
	}
	return service.LogHealth(ctx, n.Node)
}

func (n *tallyNode) Shutdown(ctx context.Context) error {
	if n.bug == service.Graceful { // it goes on in the background
		return nil
	}
	return n.Node.Shutdown(ctx)
}

var next = service.NewOp("tally.next", func(ctx context.Context, n *tallyNode, _ service.None) (string, error) {
	switch n.bug {
	case service.Available: // it needs all nodes
		if s, _ := n.Status(); slices.ContainsFunc(s.Peers, func(p replicated.PeerStatus) bool { return !p.Connected }) {
			return "", machine.ErrNotApplied
		}
	case service.OnTime:
		ctx = context.WithoutCancel(ctx)
	case service.Overload: // work goes on after its caller has gone
		n.p.Go(func() { _, _ = n.Do(context.Background(), "next") })
	case refusesBursts: // whatever their deadlines
		if n.open >= 40 {
			return "", machine.ErrNotApplied
		}
		n.open++
		defer func() { n.open-- }()
	case joinsEmpty:
		if n.p.Config.Join && n.Ready(ctx) == nil {
			return "1", nil
		}
	case leaksMemory:
		n.calls = append(n.calls, 1)
	case service.Bounded:
		n.p.Go(func() { <-sched.Wait(n.p.Scheduler, n.Done()) })
	}
	return n.Do(ctx, "next")
})

var change = service.NewOp("tally.change", func(ctx context.Context, n *tallyNode, members []replicated.Member) (service.None, error) {
	if n.bug == service.Operable && slices.Equal(members, n.Members()) {
		return service.None{}, errors.New("a change cannot be repeated")
	}
	return service.None{}, n.Change(ctx, members...)
})

func newTallyWorkload(r *service.Run) *service.Workload {
	floor := 0
	operate := func(ctx context.Context, c *service.Client) error {
		before := floor
		result, err := next.Call(ctx, c, service.None{})
		got, _ := strconv.Atoi(result)
		if floor = max(floor, got); err == nil && got <= before {
			r.Failf(service.Linearizability, "%s counts %d after %d", c.Name, got, before)
		}
		return err
	}
	members := func(c *service.Client) []replicated.Member { return c.Local.(*tallyNode).Members() }
	return &service.Workload{
		Operate: operate,
		Check:   func() { r.Eventually(func() error { return r.Everywhere(operate) }) },
		Probes:  func() []service.Probe { return []service.Probe{{Name: "next", Call: operate}} },
		Change: func(ctx context.Context, c *service.Client, peers replicated.Peers) error {
			var all []replicated.Member
			for _, id := range slices.Sorted(maps.Keys(peers)) {
				all = append(all, replicated.Member{ID: id, Kind: replicated.Voter, Address: peers[id]})
			}
			_, err := change.Call(ctx, c, all)
			return err
		},
		Spare: func(ctx context.Context, c *service.Client, spares []machine.NodeID) error {
			all := slices.Clone(members(c))
			for _, id := range spares {
				all[id-1].Kind = replicated.Learner
			}
			_, err := change.Call(ctx, c, all)
			return err
		},
		Redundant: func(_ context.Context, c *service.Client) error {
			for _, m := range members(c) {
				if m.Kind == replicated.Voter && !slices.Contains(r.Serving(), m.ID) {
					return fmt.Errorf("node %d still votes", m.ID)
				}
			}
			return nil
		},
	}
}
