package evidencetest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
)

// reductions are all together, and with TENET_FULL also each one alone.
func reductions() []exhaustive.Reductions {
	all := []exhaustive.Reductions{exhaustive.AllReductions}
	for r := exhaustive.Subsumption; sample.Full() && r < exhaustive.AllReductions; r <<= 1 {
		all = append(all, r)
	}
	return all
}

// Reduces compares reduced searches of a small system with a naive search. Each
// reachable state must have a substitute among the states that a reduced search
// reaches: up to symmetry, one with the same node states and client model, in
// which properties can read all the same envelopes, and every step has a
// counterpart. So a message that was dropped as dead has no effect in any later
// state.
//
// It returns false, and checks nothing, if the system has more than limit
// states.
func Reduces(t require.TestingT, system *explore.System, limit int) bool {
	s := system.Remembering()
	orbits := orbits(t, s, limit)
	if orbits == nil {
		return false
	}
	can := map[*explore.World][]string{}
	for _, r := range reductions() {
		// Unlike a property, a monitor sees only the last pass.
		reached, recording := &recorder{s, map[string]*explore.World{}}, *system
		recording.Monitor = reached
		result, err := exhaustive.CheckMonitor(context.Background(), &recording, exhaustive.Options{Reduce: r})
		require.NoError(t, err)
		require.True(t, result.Complete)
		byControl := map[string][]map[string]bool{}
		for _, w := range reached.worlds {
			byControl[control(w)] = append(byControl[control(w)], abilities(s, w))
		}
		for _, orbit := range orbits {
			covered := slices.ContainsFunc(orbit, func(w *explore.World) bool {
				if can[w] == nil {
					can[w] = slices.Collect(maps.Keys(abilities(s, w)))
				}
				return slices.ContainsFunc(byControl[control(w)], func(other map[string]bool) bool {
					return !slices.ContainsFunc(can[w], func(ability string) bool { return !other[ability] })
				})
			})
			require.True(t, covered, "reductions %04b reach no state that covers a reachable state", r)
		}
	}
	return true
}

// recorder is a monitor that collects the worlds that a search reaches.
type recorder struct {
	system *explore.System
	worlds map[string]*explore.World
}

func (r *recorder) Remembering() explore.Monitor { return r }

func (r *recorder) Start(w *explore.World) (explore.MonitorState, error) {
	r.worlds[string(w.AppendTo(nil))] = w
	return w, nil
}

func (r *recorder) Step(before explore.MonitorState, step *explore.Step) (explore.MonitorState, error) {
	next, _ := r.system.Try(before.(*explore.World), step.Event)
	return r.Start(next.World)
}

// orbits returns each reachable world followed by its permutations, which are
// made by permuting the events of a run to it. It returns nil beyond the limit.
func orbits(t require.TestingT, s *explore.System, limit int) [][]*explore.World {
	var permutations []exhaustive.Permutation
	for _, set := range s.Reducible.Symmetric {
		permutations = append(permutations, exhaustive.Permutations(set...)...)
	}
	initial, _ := s.Initial()
	all := [][]*explore.World{slices.Repeat([]*explore.World{initial}, 1+len(permutations))}
	seen := map[string]bool{string(initial.AppendTo(nil)): true}
	for i := 0; i < len(all); i++ {
		if len(all) > limit {
			return nil
		}
		for _, next := range s.Transitions(all[i][0]) {
			key := string(next.World.AppendTo(nil))
			if seen[key] {
				continue
			}
			seen[key] = true
			orbit := []*explore.World{next.World}
			for k, p := range permutations {
				e := next.Event
				e.Node, e.Envelope.From, e.Envelope.To = p.Of(e.Node), p.Of(e.Envelope.From), p.Of(e.Envelope.To)
				image, err := s.Do(all[i][k+1], e)
				require.NoError(t, err)
				orbit = append(orbit, image.World)
			}
			all = append(all, orbit)
		}
	}
	return all
}

// control encodes a world without its messages.
func control(w *explore.World) string {
	bare := explore.World{Inboxes: make([]explore.Inbox, len(w.Nodes)), Ghost: w.Ghost, Crashes: w.Crashes}
	for _, n := range w.Nodes {
		core := *n
		core.Unsynced = slices.Clone(n.Unsynced)
		for i := range core.Unsynced {
			core.Unsynced[i].Sends = nil
		}
		bare.Nodes = append(bare.Nodes, &core)
	}
	return string(bare.AppendTo(nil))
}

// abilities returns what properties can read of the messages of a world, the
// controls of it and its successors, and what the steps to them send.
func abilities(s *explore.System, w *explore.World) map[string]bool {
	all := map[string]bool{control(w): true}
	for at, inbox := range w.Inboxes {
		for i := 0; i < inbox.Len() && s.Reducible.Observed != nil; i++ {
			if seen := s.Reducible.Observed(w.Nodes[at], inbox.At(i)); seen != "" {
				all[fmt.Sprint(at, " has ", seen)] = true
			}
		}
	}
	for _, next := range s.Transitions(w) {
		after := control(next.World)
		all[after] = true
		for _, e := range next.Sends {
			all[after+string(e.AppendTo(nil))] = true
		}
	}
	return all
}

// ReducedVerdicts requires that reductions change no verdict: neither on an
// injected bug, nor on a quick model. It passes if both searches find a
// violation, so it also compares them on code with an injected bug. Without
// TENET_FULL it takes a quarter of the injected bugs, and only the models of
// the flag -models.
func ReducedVerdicts(t *testing.T, p *evidence.Protocol) {
	collectLess(t)
	var flags []string
	for i, b := range p.Planted {
		if sample.Has(i) {
			flags = append(flags, "--planted="+b.Name)
		}
	}
	for _, m := range p.Models {
		if chosen(t, p, &m) && (sample.Full() || *models != "") {
			flags = append(flags, "--model="+m.Name)
		}
	}
	for _, flag := range flags {
		t.Run(flag[2:], func(t *testing.T) {
			s, err := p.System(flag)
			require.NoError(t, err)
			if slices.ContainsFunc(s.Properties, func(p explore.Property) bool { return p.Kind == explore.Eventually }) {
				t.Skip("reductions do not preserve liveness")
			}
			full, err := exhaustive.Check(t.Context(), s, exhaustive.Options{Workers: 1, MaxWorlds: most})
			require.NoError(t, err)
			if full.Limit != "" {
				t.Skip("the unreduced search has no verdict")
			}
			for _, r := range reductions() {
				reduced, err := exhaustive.Check(t.Context(), s, exhaustive.Options{Reduce: r, MaxWorlds: 10 * most})
				require.NoError(t, err)
				require.Equal(t, full.Violation == nil, reduced.Violation == nil, "reductions %04b: %v, expected %v", r, reduced.Violation, full.Violation)
				if full.Violation == nil {
					require.True(t, reduced.Complete)
					require.Equal(t, full.Unreached, reduced.Unreached)
				}
			}
		})
	}
}
