package decision

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

type workload struct {
	*service.Run
	protocol            Protocol
	standing, temporary []*record
}

// record is what the clients know of a decision.
type record struct {
	id int
	// proposals counts the calls that may have had an effect, by value.
	proposals map[string]int
	decided   bool
	result    string
}

func newRecord(id int) *record { return &record{id: id, proposals: map[string]int{}} }

// New is Description.New.
func (p Protocol) New(r *service.Run) *service.Workload {
	w := &workload{Run: r, protocol: p}
	for id := range r.Int("decisions") {
		w.standing = append(w.standing, newRecord(id))
	}
	return &service.Workload{Operate: w.operate, Check: w.check, Summary: w.summary, Probes: w.probes}
}

func (w *workload) probes() []service.Probe {
	return []service.Probe{{Name: "a new decision", Call: w.decideNew, Leaderless: true, Weight: 5, Needs: func(c *service.Client) []service.Quorum {
		_, voters := w.protocol.Roles(w.Members(), int(c.ID)-1)
		return []service.Quorum{service.Majority(voters)}
	}}}
}

// proposes reports whether a client may propose. So may one that is no member, whose
// node must not decide anything else.
func (w *workload) proposes(c *service.Client, d *record) bool {
	proposers, _ := w.protocol.Roles(w.Members(), d.id)
	return slices.Contains(proposers, c.ID) || !slices.Contains(w.Members(), c.ID)
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	d := w.standing[int(w.Elapsed()/w.Duration("period"))%len(w.standing)]
	if c.Rand().IntN(8) == 0 || !w.proposes(c, d) {
		return w.decideNew(ctx, c)
	}
	return w.contest(ctx, c, d)
}

// decideNew makes a decision of which the client's node is a proposer.
func (w *workload) decideNew(ctx context.Context, c *service.Client) error {
	nodes := w.Int("nodes")
	d := newRecord((len(w.standing)+len(w.temporary))*nodes + (int(c.ID)-1)%nodes)
	w.temporary = append(w.temporary, d)
	return w.contest(ctx, c, d)
}

// contest proposes at a client, and at some other nodes at the same time.
func (w *workload) contest(ctx context.Context, c *service.Client, d *record) error {
	over, end := context.WithCancel(context.Background())
	defer end()
	for _, id := range slices.DeleteFunc(w.Members(), func(id machine.NodeID) bool { return id == c.ID }) {
		other := w.Client(id)
		if other == nil || other.Stopping.Err() != nil {
			continue
		}
		w.while(other, d, func(err error) {
			if err == nil && w.proposes(other, d) && other.Rand().IntN(3) > 0 {
				brief, cancel := other.WithTimeout(over, time.Second)
				defer cancel()
				_ = w.propose(brief, other, d)
			}
			other.Await(over.Done(), c.Ended)
		})
	}
	var failed error
	opened := make(chan struct{})
	w.while(c, d, func(err error) {
		failed = err
		close(opened)
		c.Await(over.Done(), nil)
	})
	if c.Await(opened, ctx.Done()); failed != nil {
		return failed
	}
	return w.propose(ctx, c, d)
}

// while keeps a decision open at a client's node during f, which gets the error of
// opening it. It does not wait, since Open and Close have no deadline.
func (w *workload) while(c *service.Client, d *record, f func(error)) {
	if d.id < len(w.standing) {
		c.Go(func() { f(nil) })
		return
	}
	c.Go(func() {
		_, err := openInstance.Call(c.Stopping, c, d.id)
		f(err)
		_, _ = closeInstance.Call(c.Stopping, c, d.id) // the node may be stopping
	})
}

// propose proposes a random value, but not one that is known to be decided.
func (w *workload) propose(ctx context.Context, c *service.Client, d *record) error {
	values := slices.DeleteFunc(slices.Clone(w.protocol.Values), func(v string) bool { return d.decided && v == d.result })
	value := values[c.Rand().IntN(len(values))]
	d.proposals[value]++
	result, err := Propose.Call(ctx, c, Proposal{d.id, value})
	switch {
	case w.NotApplied("Propose", err):
		if d.proposals[value]--; d.decided && d.proposals[d.result] == 0 {
			w.Failf(service.NotAppliedIsTrue, "decision %d is %q, but its only proposal returns: %v", d.id, d.result, err)
		}
	case err != nil:
	case d.decided && result != d.result:
		w.Failf("agreement", "decision %d is %q, and also %q at %s", d.id, d.result, result, c.Name)
	case d.proposals[result] == 0:
		w.Failf("validity", "decision %d is %q at %s, which no node proposed", d.id, result, c.Name)
	default:
		d.decided, d.result = true, result
	}
	return err
}

// check makes a new decision at each node, and then learns each standing one there.
func (w *workload) check() {
	w.Eventually(func() error { return w.Everywhere(w.decideNew) })
	for _, d := range w.standing {
		w.Eventually(func() error {
			return w.Everywhere(func(ctx context.Context, c *service.Client) error {
				if !w.proposes(c, d) {
					return nil
				}
				return w.propose(ctx, c, d)
			})
		})
	}
}

func (w *workload) summary() (string, map[string]any) {
	decided := slices.DeleteFunc(slices.Concat(w.standing, w.temporary), func(d *record) bool { return !d.decided })
	return fmt.Sprintf("%d %s agree, and each is a proposed value", len(decided), w.protocol.Noun), nil
}
