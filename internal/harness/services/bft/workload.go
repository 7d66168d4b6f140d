package bft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type workload struct {
	history
	// public is the membership of a third party, which verifies proofs.
	public group.Membership
	// accused has the nodes against which each correct node has had a proof.
	accused map[machine.NodeID][]machine.NodeID
}

func newWorkload(r *service.Run) *workload {
	if r.Settings[ClusterSetting] != FixedCluster {
		r.Settings[ClusterSetting] = fmt.Sprint(1 + r.Rand().IntN(1<<30))
	}
	peers := replicated.Peers{}
	for id := range machine.NodeID(r.Int("nodes")) {
		peers[id+1] = fmt.Sprint("unused:", id+1)
	}
	return &workload{
		history: history{Run: r, correct: lastCorrect(r.Settings), states: []state{{}}, commands: map[int]*command{}},
		public:  membership(r.Settings, peers), accused: map[machine.NodeID][]machine.NodeID{},
	}
}

func (w *workload) hooks() *service.Workload {
	return &service.Workload{
		Operate: w.operate, Attend: w.glance, Observe: w.observe, Check: w.check, Finish: w.finish, Summary: w.summary,
		Probes: w.probes, Fill: w.fill, Fetch: w.fetch,
		NeverIdle: lies(w.Settings) != 0,
	}
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	var lifetime time.Duration
	if c.Rand().IntN(24) == 0 {
		lifetime = 4 * time.Second >> c.Rand().IntN(10)
	}
	err := w.random(ctx, c, lifetime)
	w.glance(c)
	return err
}

func (w *workload) random(ctx context.Context, c *service.Client, lifetime time.Duration) error {
	var o operation
	if c.Rand().IntN(16) == 0 {
		o.size, o.resultSize = c.Rand().IntN(4<<10), c.Rand().IntN(2<<10)
	}
	if c.Rand().IntN(3) == 0 {
		return w.query(ctx, c, o, lifetime)
	}
	return w.do(ctx, c, o, lifetime)
}

// atCorrectNode reports whether a client is in the process of a correct node.
func (w *workload) atCorrectNode(c *service.Client) bool { return c.ID != 0 && c.ID <= w.correct }

// glance inspects the node of a client, if there is one that runs.
func (w *workload) glance(c *service.Client) {
	if w.atCorrectNode(c) {
		_, _ = w.inspect(c.Stopping, c)
	}
}

// inspect checks the state, the status and the proofs of a correct node.
func (w *workload) inspect(ctx context.Context, c *service.Client) (inspection, error) {
	before := w.accused[c.ID]
	i, err := inspect.Call(ctx, c, service.None{})
	if err != nil {
		return i, err
	}
	if !w.genuine(i.State) {
		w.Failf("agreement", "ReadStale at %s sees the state %q, which was never committed", c.Name, i.State)
	}
	if i.ID != c.ID || i.Truncated > i.Checkpoint {
		w.Fail(service.Honest, "the status is true", fmt.Sprintf("%s has the status %+v", c.Name, i.Status))
	}
	for _, id := range before {
		if !slices.ContainsFunc(i.Proofs, func(p group.Proof) bool { return p.Node == id }) {
			w.Failf("proofs are kept", "%s has lost its proof against node %d", c.Name, id)
		}
	}
	for _, p := range i.Proofs {
		if !slices.Contains(w.accused[c.ID], p.Node) {
			w.accused[c.ID] = append(w.accused[c.ID], p.Node)
		} else if !w.Calm() { // signatures are costly, so the next look is at the end
			continue
		}
		if verified, err := w.public.VerifyProof(p.Data); err != nil || verified.Node != p.Node || verified.View != p.View || p.Node <= w.correct {
			w.Failf("only faulty nodes are accused", "%s has a proof against node %d, whose verification returns: %v", c.Name, p.Node, err)
		}
	}
	return i, nil
}

func (w *workload) probes() []service.Probe {
	return []service.Probe{
		{Name: "Do", Needs: w.quorum, Call: func(ctx context.Context, c *service.Client) error { return w.do(ctx, c, operation{}, 0) }},
		{Name: "ReadStale", Needs: w.quorum, Call: w.catchUp},
	}
}

// quorum returns 2f+1 correct nodes.
func (w *workload) quorum(*service.Client) []service.Quorum {
	n := w.Int("nodes")
	return []service.Quorum{{Nodes: w.Members()[:w.correct], Count: n - (n-1)/3}}
}

// catchUp waits until a client's own node has what calls have returned so far. The
// other nodes can serve the client without it, so only this shows that it works.
func (w *workload) catchUp(ctx context.Context, c *service.Client) error {
	if c.ID == 0 {
		return nil
	}
	if !w.atCorrectNode(c) { // its state proves nothing, but it does not serve if its peers refuse it
		_, err := ready.Call(ctx, c, service.None{})
		return err
	}
	for floor := w.floor; ; c.Linger(ctx, 200*time.Millisecond) {
		i, err := w.inspect(ctx, c)
		if err != nil || i.State.Count >= floor {
			return err
		}
		if ctx.Err() != nil {
			return fmt.Errorf("the node has applied %d commands of %d: %w", i.State.Count, floor, ctx.Err())
		}
	}
}

func (w *workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	for size = min(size, group.MaxCommand); w.states[len(w.states)-1].Stored < bytes; {
		errs := make([]error, max(64<<10/size, 1))
		c.Together(len(errs), func(i int) { errs[i] = w.do(ctx, c, operation{size: size, stored: size}, 0) })
		if err := cmp.Or(errs...); err != nil {
			return err
		}
	}
	return nil
}

func (w *workload) fetch(ctx context.Context, c *service.Client) error {
	return w.query(ctx, c, operation{resultSize: group.MaxResult}, 0)
}

// check waits until the correct nodes have applied all commands, have emptied their
// pools, and have truncated their logs.
func (w *workload) check() {
	var height uint64
	w.awaitAll(func(i inspection) error {
		if height = max(height, i.Height); i.State.Count != len(w.states)-1 {
			return fmt.Errorf("it has applied %d commands of %d", i.State.Count, len(w.states)-1)
		}
		return nil
	})
	interval := uint64(cmp.Or(w.public.CheckpointBlocks, 1024))
	w.awaitAll(func(i inspection) error {
		if i.Pending > 0 || i.View <= height || i.Height < height || i.Truncated < height-height%interval {
			return fmt.Errorf("it has not come to rest at height %d", height)
		}
		return nil
	})
}

func (w *workload) awaitAll(settled func(inspection) error) {
	w.Eventually(func() error {
		return w.Everywhere(func(ctx context.Context, c *service.Client) error {
			if !w.atCorrectNode(c) {
				return nil
			}
			i, err := w.inspect(ctx, c)
			if err = cmp.Or(err, settled(i)); err != nil {
				return fmt.Errorf("%w: %+v", err, i.Status)
			}
			return nil
		})
	})
}

// extremes are calls at and beyond the limits. They fit neither in one batch nor in
// one response.
var extremes = []operation{
	{size: group.MaxCommand}, {size: group.MaxCommand + 1}, {size: group.MaxCommand / 2},
	{resultSize: group.MaxResult}, {resultSize: group.MaxResult + 1}, {resultSize: group.MaxResult / 2}, {}, {}, {},
}

// finish makes the extreme calls at once. They come last, because each later snapshot
// would hold their results.
func (w *workload) finish() {
	if !w.Bool("extremes") {
		return
	}
	w.Eventually(func() error {
		return w.In(w.Client(1), w.Patience/2, func(ctx context.Context, c *service.Client) (err error) {
			c.Together(len(extremes), func(i int) {
				if failure := w.do(ctx, c, extremes[i], 0); !extremes[i].excessive() {
					err = errors.Join(err, failure)
				}
			})
			return err
		})
	})
}

func (w *workload) summary() (string, map[string]any) {
	return fmt.Sprintf("%s operations on %d nodes are linearizable (%d with unknown outcome); %d of the nodes lied, and %d have a verified proof of that; all nodes recovered",
			digits.Grouped(w.operations), w.Int("nodes"), w.unknown, w.Int("nodes")-int(w.correct), len(w.accused)),
		map[string]any{"operations": w.operations, "unknown": w.unknown}
}
