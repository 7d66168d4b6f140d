//go:build extended

package remedies

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

// A remedy is one row of the table.
type remedy struct {
	name string
	// advice has a part of each message that cause must provoke, copied from one
	// string in the source. It may have formatting verbs, such as %d.
	advice []string
	// manual has the sentences of the operator's pages that follow obeys.
	manual []quote
	// on lists the services to try.
	on []service

	// nodes is the number of initial nodes, or 0 for three.
	nodes int
	// realFiles gives each machine a directory of the operating system, in place
	// of a simulated disk. Time and network stay simulated.
	realFiles bool
	// unseeded keeps the story on Go's scheduler, so that no seed repeats it. TLS and a
	// stalled disk need that, as real files do: they wait outside the simulator.
	unseeded bool
	// prepare, if set, runs before the first start.
	prepare func(*world)

	// cause brings about the condition, in a cluster that has acknowledged writes.
	cause func(*world)
	// follow does what the advice says, and nothing else.
	follow func(*world)
	// harmless causes the nearest condition that must not get the advice, lets it
	// last, and ends it. A row without advice needs none.
	harmless func(*world)
}

// A quote is a part of a page below docs. Line breaks count as spaces.
type quote struct{ page, text string }

var table []remedy

// register adds rows to the table. Its result lets a file call it at the top level.
func register(rows ...remedy) bool {
	table = append(table, rows...)
	return true
}

func TestRemedies(t *testing.T) {
	for _, r := range table {
		t.Run(r.name, func(t *testing.T) {
			require.NotEmpty(t, r.on, "the row names no service")
			for _, s := range r.on {
				t.Run(s.name+"/followed", func(t *testing.T) { r.run(t, s, r.followed) })
				if len(r.advice) > 0 {
					t.Run(s.name+"/harmless", func(t *testing.T) { r.run(t, s, r.withheld) })
				}
			}
		})
	}
}

// run plays a story in a new cluster.
func (r remedy) run(t *testing.T, s service, story func(*world)) {
	t.Parallel()
	if r.realFiles || r.unseeded {
		r.runUnseeded(t, s, story)
		return
	}
	r.simulate(t, s, sample.Seed(t), story)
}

func (r remedy) play(w *world, story func(*world)) {
	if r.prepare != nil {
		r.prepare(w)
	}
	w.create(w.founders...)
	if w.service.found != nil {
		w.service.found(w)
	}
	w.write(w.founders...)
	// Some services acknowledge a write that only one disk has, and some before all nodes
	// have met. Only a peer that has met a node can tell that its disk has changed.
	w.checkHealth()
	story(w)
}

func (r remedy) followed(w *world) {
	r.cause(w)
	for _, advice := range r.advice {
		w.awaitAdvice(advice)
	}
	r.follow(w)
	w.checkArrival()
}

func (r remedy) withheld(w *world) {
	require.NotNil(w.t, r.harmless, "the row has advice, but no harmless condition")
	r.harmless(w)
	w.checkArrival()
	for _, advice := range r.advice {
		require.Empty(w.t, w.said.find(advice), "a harmless condition got the advice")
	}
}

// checkArrival is the end of every story. The cluster consists of the nodes that
// the story has started and not stopped.
func (w *world) checkArrival() {
	w.t.Helper()
	w.pass(timersRunOut())
	w.write(w.running()...)
	// The steps below could complete a remedy that has left something undone.
	w.checkHealth()

	for _, id := range w.running() {
		w.restart(id)
		w.write(id)
	}
	if w.service.change != nil {
		w.write(w.add())
	}
	w.checkHealth()
}

func (w *world) checkHealth() {
	w.t.Helper()
	w.await("all nodes have the same state, with every acknowledged write", w.compareStates)
	w.await("no node reports a problem", w.noProblems)
}

// timersRunOut returns how long a cluster is left alone after a remedy. The
// longest timer is ReplaceDead, and only a run with TENET_FULL=1 waits for it.
func timersRunOut() time.Duration {
	if sample.Full() {
		return 6 * time.Minute
	}
	return 20 * time.Second
}

// compareStates returns nil if the nodes agree, and lack no acknowledged write.
func (w *world) compareStates(ctx context.Context) error {
	var first []int
	for i, id := range w.running() {
		state, err := w.node(id).read(ctx)
		if err != nil {
			return errorf(id, "read: %w", err)
		}
		for _, n := range w.acknowledged {
			if !slices.Contains(state, n) {
				return errorf(id, "the acknowledged write %d is missing from %v", n, state)
			}
		}
		if i == 0 {
			first = state
		}
		if !slices.Equal(first, state) {
			return errorf(id, "the state is %v, but another node has %v", state, first)
		}
	}
	return nil
}

func (w *world) noProblems(ctx context.Context) error {
	for _, id := range w.running() {
		if problems := w.node(id).problems(ctx); len(problems) > 0 {
			return errorf(id, "%q", problems)
		}
	}
	return nil
}
