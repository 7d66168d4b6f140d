package exhaustive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
)

// CheckMonitor searches the states of a system like [Check], but checks
// System.Monitor and the contract of machines instead of properties. It uses
// one goroutine, keeps everything in memory, and ignores Options.Spec.
//
// The state of the monitor depends on the path to a global state, and does not
// multiply the global states: each global state keeps the monitor state of the
// first path that reaches it, and every transition of the global state is
// checked from that monitor state. Other paths to the state are checked up to
// it, but not continued.
func CheckMonitor(ctx context.Context, sys *explore.System, o Options) (result *Result, err error) {
	bare := *sys
	bare.Properties, o.Spec, o.Workers = nil, nil, 1
	if sys.Monitor == nil {
		return nil, errors.New("exhaustive: the system has no Monitor")
	}
	if err := o.validate(&bare); err != nil {
		return nil, err
	}
	if o.Symmetry != nil {
		if err := o.Symmetry.validate(&bare); err != nil {
			return nil, err
		}
	}
	s := newSearch(&bare, o)
	defer s.close()
	defer recovered(&err)
	if err := s.begin(); err != nil || s.result.Violation != nil {
		return s.result, err
	}
	if o.Reduce != 0 {
		err = s.reduce(ctx, sys.Monitor.Remembering())
	} else {
		err = (&monitoring{tracer: newTracer(ctx, s), monitor: sys.Monitor.Remembering(), seen: map[uint64]struct{}{}}).search()
	}
	s.result.Collision, s.result.Elapsed = collision(s.result.Distinct), time.Since(s.start)
	return s.result, err
}

// monitoring is a search that carries the states of a monitor. It does not
// replace worlds by their canonical forms, so these states need no symmetry.
type monitoring struct {
	*tracer
	monitor explore.Monitor
	seen    map[uint64]struct{}
}

// trail is a path from the initial world, last step first.
type trail struct {
	before *trail
	step   *step
}

// monitored is a world of the frontier.
type monitored struct {
	ids   []uint32
	state explore.MonitorState
	trail *trail
}

func (m *monitoring) search() error {
	r := m.s.result
	first, why := m.monitor.Start(m.s.initial)
	if why != nil {
		return m.reject(nil, explore.Rules, why)
	}
	fp := m.x.fingerprint(m.ids)
	if m.canonical != nil {
		fp = m.canonical.of(m.ids, fp)
	}
	m.seen[fp] = struct{}{}
	for level := []monitored{{ids: m.ids, state: first}}; len(level) > 0; m.s.level++ {
		r.Depth = m.s.level + 1
		if r.Limit = m.s.limit(); r.Limit != "" {
			return nil
		}
		var next []monitored
		for i := range level {
			if m.ctx.Err() != nil {
				r.Limit = fmt.Sprintf("canceled: %v", context.Cause(m.ctx))
				return nil
			}
			if err := m.expand(&level[i], &next); err != nil || r.Violation != nil {
				return err
			}
		}
		level = next
	}
	r.Complete = true
	return nil
}

// expand checks the transitions of a world, and adds unseen worlds to next.
func (m *monitoring) expand(w *monitored, next *[]monitored) error {
	found := m.successors(w.ids, m.x.fingerprint(w.ids))
	for i := range found {
		n := &found[i]
		t := n.edge.step
		m.s.result.Generated++
		if t.step.Err != nil {
			return m.reject(&trail{w.trail, t}, explore.Contract, t.step.Err)
		}
		state, why := m.monitor.Step(w.state, t.step)
		if why != nil {
			return m.reject(&trail{w.trail, t}, explore.Rules, why)
		}
		key := m.key(w.ids, n)
		if _, seen := m.seen[key]; seen {
			continue
		}
		m.seen[key] = struct{}{}
		m.s.result.Distinct++
		ids := make([]uint32, len(w.ids))
		m.x.apply(ids, w.ids, n)
		*next = append(*next, monitored{ids, state, &trail{w.trail, t}})
	}
	return nil
}

// reject replays a trail in the system itself, and reports it as a violation.
func (m *monitoring) reject(last *trail, property string, why error) error {
	var steps []*step
	for t := last; t != nil; t = t.before {
		steps = append(steps, t.step)
	}
	for _, t := range slices.Backward(steps) {
		if err := m.step(func(n *successor) bool { return n.edge.step == t }); err != nil {
			return err
		}
	}
	m.s.result.Violation = &explore.Violation{Property: property, Why: why, Run: m.run, Loop: -1}
	return nil
}
