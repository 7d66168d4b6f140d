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
			return &tallyNode{Node: n, p: p, bug: bug}, err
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
}

// leaksMemory is a second bug that breaks service.Bounded.
const leaksMemory service.Promise = "memory"

// refusesBursts is a second bug that breaks service.Overload, at full goodput.
const refusesBursts service.Promise = "bursts"

func (n *tallyNode) Health(ctx context.Context) error {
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
