package register

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated"
)

type workload struct {
	*service.Run
	models   [roles]*model
	founders []machine.NodeID
	// invited has the nodes at which the operator calls Join.
	invited map[machine.NodeID]bool
	// active has the time at which each node's client last began or ended a call.
	active map[machine.NodeID]time.Duration
	// abandoned says that only the steady register is still in use.
	abandoned bool
}

func newWorkload(r *service.Run) *service.Workload {
	w := &workload{Run: r, invited: map[machine.NodeID]bool{}, active: map[machine.NodeID]time.Duration{}}
	for id := machine.NodeID(1); int(id) <= r.Int("nodes"); id++ {
		w.founders, w.invited[id] = append(w.founders, id), true
	}
	for role := range roles {
		w.models[role] = newModel(r, role, w.founders)
	}
	return &service.Workload{
		Operate: w.contended(w.operate), Attend: w.attend, Observe: w.observe, Check: w.check, Finish: w.finish, Summary: w.summary,
		Probes: w.probes, Fill: w.fill, Fetch: w.models[steady].read, Administer: w.administer, Change: w.change, Members: w.members,
	}
}

func (w *workload) observe(_ machine.NodeID, event any) {
	a := event.(attempt)
	w.models[a.Role].attempted(a)
}

// attend joins the registers, once the node is invited, and then may be a mover.
func (w *workload) attend(c *service.Client) {
	for _, m := range w.models {
		for c.Stopping.Err() == nil && (!w.invited[c.ID] || m.join(c.Stopping, c) != nil) {
			c.Linger(c.Stopping, 200*time.Millisecond)
		}
	}
	for w.Bool("movers") && c.Stopping.Err() == nil {
		if c.Linger(c.Stopping, 40*time.Millisecond); !w.Calm() {
			ctx, cancel := c.WithTimeout(c.Stopping, 2*w.Election())
			_ = w.administer(ctx, c) // the model has checked the result
			cancel()
		}
	}
}

// contended adds to a timeout how many other nodes have made calls meanwhile.
func (w *workload) contended(call service.Call) service.Call {
	return func(ctx context.Context, c *service.Client) error {
		begun := w.Elapsed()
		w.active[c.ID] = begun
		err := call(ctx, c)
		w.active[c.ID] = w.Elapsed()
		if !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		rivals := slices.DeleteFunc(w.Serving(), func(id machine.NodeID) bool { return id == c.ID || w.active[id] < begun })
		return fmt.Errorf("%w (amid calls at %d other nodes, with a latency of %v)", err, len(rivals), w.Duration("latency"))
	}
}

// original reports whether the members are the founders. Only the steady register
// follows a change, so the others are of use only until then.
func (w *workload) original() bool { return !w.abandoned && slices.Equal(w.Members(), w.founders) }

// operate uses the steady register, and often another one at the same time.
func (w *workload) operate(ctx context.Context, c *service.Client) (err error) {
	if !w.original() || c.Rand().IntN(2) == 0 {
		return w.use(ctx, c, w.models[steady])
	}
	c.Together(2, func(i int) {
		if i == 0 {
			err = w.use(ctx, c, w.models[steady])
		} else {
			_ = w.useOther(ctx, c) // it may be elsewhere, or deleted
		}
	})
	return err
}

func (w *workload) useOther(ctx context.Context, c *service.Client) error {
	ctx, cancel := c.WithTimeout(ctx, 2*w.Election()) // it may need nodes that are down
	defer cancel()
	switch kind := c.Rand().IntN(40); {
	case kind == 0 && len(w.models[doomed].joined) >= len(w.founders): // a later Join may find no trace of it
		return w.models[doomed].delete(ctx, c)
	case kind < 12:
		return w.use(ctx, c, w.models[doomed])
	case kind < 22:
		return w.models[roaming].roam(ctx, c)
	}
	return w.use(ctx, c, w.models[roaming])
}

func (w *workload) use(ctx context.Context, c *service.Client, m *model) error {
	switch kind := c.Rand().IntN(16); {
	case kind < 4:
		return m.read(ctx, c)
	case kind < 6:
		_, err := m.members(ctx, c)
		return err
	case kind < 8:
		return m.update(ctx, c, change{Decline: true})
	case kind == 8: // around the limit, if there is one
		size := cmp.Or(w.Int("max-value"), 128<<c.Rand().IntN(7))
		return m.update(ctx, c, change{Padding: size - overhead(version{len(m.updates), 1}) + c.Rand().IntN(2)})
	}
	return m.update(ctx, c, change{})
}

func (w *workload) probes() []service.Probe {
	m := w.models[steady]
	write := func(ctx context.Context, c *service.Client) error { return m.update(ctx, c, change{}) }
	return []service.Probe{
		{Name: "Update", Leaderless: true, Weight: 2, Call: w.contended(write)},
		{Name: "Read", Leaderless: true, Call: w.contended(m.read)},
	}
}

// fill stores one value, which is all that a register holds.
func (w *workload) fill(ctx context.Context, c *service.Client, _, size int) error {
	return w.models[steady].update(ctx, c, change{Padding: min(size, cmp.Or(w.Int("max-value")/2, size))})
}

func (w *workload) administer(ctx context.Context, c *service.Client) error {
	if !w.original() {
		return errors.New("the roaming register is out of use")
	}
	return w.models[roaming].roam(ctx, c)
}

func (w *workload) change(ctx context.Context, c *service.Client, members replicated.Peers) error {
	ids := slices.Sorted(maps.Keys(members))
	for _, id := range ids {
		w.invited[id] = true
	}
	return w.contended(func(ctx context.Context, c *service.Client) error {
		return w.models[steady].move(ctx, c, must(quorum.Majority(ids...)), members)
	})(ctx, c)
}

func (w *workload) members(ctx context.Context, c *service.Client) (ids []machine.NodeID, err error) {
	err = w.contended(func(ctx context.Context, c *service.Client) (err error) {
		ids, err = w.models[steady].members(ctx, c)
		return err
	})(ctx, c)
	return ids, err
}

// complete reports whether all founders, and no other nodes, serve.
func (w *workload) complete() bool { return w.original() && slices.Equal(w.Serving(), w.founders) }

// check reads and updates the registers at each node.
func (w *workload) check() {
	if w.Bool("movers") && len(w.models[steady].chain) == 1 {
		w.Failf(service.Liveness, "no update has taken effect during the run, so its history shows nothing")
	}
	if w.abandoned = !w.original(); w.abandoned {
		w.Eventually(func() error { return w.Everywhere(abandon) })
	}
	w.Eventually(w.models[steady].serves)
	if m := w.models[roaming]; w.complete() {
		w.Eventually(func() error {
			if err := m.gather(); err != nil {
				return err
			}
			return m.serves()
		})
	}
}

// abandon stops the registers that have not followed a change of the members. They may
// have lost their quorums, and would then retry their last requests for good.
func abandon(ctx context.Context, c *service.Client) error {
	_, roamingErr := shutDown.Call(ctx, c, roaming)
	_, doomedErr := shutDown.Call(ctx, c, doomed)
	return cmp.Or(roamingErr, doomedErr)
}

func (m *model) serves() error {
	return m.Everywhere(func(ctx context.Context, c *service.Client) error {
		if err := m.read(ctx, c); err != nil {
			return err
		}
		return m.update(ctx, c, change{})
	})
}

// finish deletes the registers.
func (w *workload) finish() {
	w.Eventually(func() error { return w.Everywhere(w.models[steady].present) })
	for _, m := range w.models {
		if m.role == steady || w.complete() {
			early := m.deletions > 0
			w.Eventually(func() error {
				return w.Everywhere(func(ctx context.Context, c *service.Client) error { return m.remove(ctx, c, early) })
			})
		}
	}
}

// present checks Join and Removed at a node that has the register.
func (m *model) present(ctx context.Context, c *service.Client) error {
	if _, err := join.Call(ctx, c, m.role); !errors.Is(err, group.ErrJoined) {
		return errors.Join(errors.New("a second Join must return ErrJoined"), err)
	}
	ctx, cancel := c.WithTimeout(ctx, 20*time.Millisecond)
	defer cancel()
	if _, err := removed.Call(ctx, c, m.role); err == nil {
		m.Failf(service.APIContract, "Removed returns at %s, which has the register", c.Name)
	}
	return nil
}

// remove deletes the register, and waits until a node has removed it. After an early
// deletion, the node may have restarted without any trace of it.
func (m *model) remove(ctx context.Context, c *service.Client, early bool) error {
	if err := m.delete(ctx, c); err != nil && (!early || !errors.Is(err, group.ErrNotJoined)) {
		return err
	}
	if err := m.read(ctx, c); !errors.Is(err, group.ErrDeleted) && (!early || !errors.Is(err, group.ErrNotJoined)) {
		return err
	}
	_, err := removed.Call(ctx, c, m.role)
	return err
}

func (w *workload) summary() (string, map[string]any) {
	operations, unknown, moves := 0, 0, 0
	for _, m := range w.models {
		operations, unknown = operations+m.operations, unknown+m.unknown
		for _, call := range m.moves[1:] {
			if call.done {
				moves++
			}
		}
	}
	return fmt.Sprintf("%s operations on %d registers of %d nodes are linearizable (%d with unknown outcome); %d concurrent calls of Move; all nodes recovered",
		digits.Grouped(operations), roles, len(w.founders), unknown, moves), map[string]any{"operations": operations, "unknown": unknown}
}
