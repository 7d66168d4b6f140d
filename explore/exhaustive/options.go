package exhaustive

import (
	"errors"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Options say how to search. The zero value searches everything, on all
// processors, with as much memory as it needs.
type Options struct {
	// Workers is how many goroutines search, 0 for as many as there are
	// processors. The result does not depend on it.
	Workers int
	// MaxDepth is the last level that is reached, 0 for no limit. The initial
	// state is level 1.
	MaxDepth int
	// MaxWorlds ends the search at the first depth with at least that many
	// distinct states in total. 0 means no limit.
	MaxWorlds uint64
	// MaxGraph bounds the number of states in the graph that is held in memory
	// to check a property of the kind Eventually, 0 for DefaultMaxGraph. The
	// graph may have ten times as many edges. A larger graph is an error.
	MaxGraph int
	// Memory bounds the bytes that fingerprints and frontier take, 0 for no
	// bound on the fingerprints and 8 MB for the frontier. What does not fit is
	// written to files. Sites, their edges and the steps that Spec has checked
	// do not count: they are few compared with the states, and always in
	// memory.
	Memory int64
	// Dir is the directory for spill files, or "" for os.TempDir.
	Dir string
	// Spec checks the steps of the system, mapped by its Abstraction. With nil,
	// refinement is not checked.
	Spec explore.Spec
	// Symmetry, if not nil, searches one state of each class of states that
	// differ by a permutation of nodes.
	Symmetry *Symmetry
	// Reduce selects reductions for a system that is explore.System.Reducible.
	// A reduced search uses one goroutine, ignores Memory, and cannot be
	// combined with MaxDepth, Spec, Symmetry or Eventually properties. The run
	// to a violation need not be a shortest one. Result.Distinct counts the
	// states that its last pass has stored, and Result.Depth is 0.
	Reduce Reductions
	// Progress, if not nil, is called with the progress of the search, by one
	// goroutine at a time.
	Progress func(Progress)
	// Interval is the time between two calls of Progress, 0 for one second.
	Interval time.Duration
}

// DefaultMaxGraph is the default of Options.MaxGraph.
const DefaultMaxGraph = 5_000_000

// frontierMemory is what the frontier takes if Options.Memory is 0.
const frontierMemory = 8 << 20

// Progress is how far a search has come.
type Progress struct {
	// Phase is "search", or the name of the property of the kind Eventually
	// that is being checked.
	Phase     string
	Level     int
	Generated uint64
	Distinct  uint64
	// Frontier counts the states of the level that are yet to be expanded.
	Frontier uint64
	// Rate is the number of states generated per second since the previous
	// call.
	Rate    float64
	Elapsed time.Duration
}

// Result is what a search found.
type Result struct {
	// Generated counts the initial state and all transitions that were not
	// refused, including those that lead back to their own state.
	Generated uint64
	// Distinct counts the states, up to symmetry if there is one.
	Distinct uint64
	// Depth counts the levels: one more than the number of events that lead to
	// the farthest state.
	Depth int
	// Complete reports whether all states were reached. If not, Limit or
	// Violation says why.
	Complete bool
	// Limit is what ended the search, such as "depth 20", "" if nothing did.
	Limit string
	// Violation is the shortest run that violates a property, nil if there is
	// none.
	Violation *explore.Violation
	// Unreached are the properties of the kind Reachable that hold in none of
	// the states searched.
	Unreached []string
	// Unchecked are the properties of the kind Eventually that were not
	// checked, because the search was not complete or found a violation of
	// another one.
	Unchecked []string
	// Collision bounds the probability that two of the states have the same
	// fingerprint, so that one of them was not searched.
	Collision float64
	// Actions counts the transitions by the rule that fired.
	Actions map[machine.Action]uint64
	// Refinement is what Options.Spec was asked, nil without it.
	Refinement *Refinement
	// Sites counts the different states of single nodes, each together with its
	// inbox.
	Sites int
	// Spilled counts the fingerprints that were written to files.
	Spilled uint64
	Elapsed time.Duration
}

// Refinement says how the search was compared with the specification.
type Refinement struct {
	// States counts the distinct states of the spec that the global states map
	// to.
	States uint64
	// Edges counts the distinct (state, action, state) that were checked and
	// accepted.
	Edges uint64
	// Steps counts the transitions, and Stutters those of them that leave the
	// state unchanged.
	Steps, Stutters uint64
	// Hits counts the distinct checked edges by action.
	Hits map[machine.Action]uint64
	// Collision bounds the probability that two edges have the same
	// fingerprint, so that one of them was not checked.
	Collision float64
}

// StutterShare is the share of the transitions that leave the state of the
// specification unchanged.
func (r *Refinement) StutterShare() float64 {
	if r.Steps == 0 {
		return 0
	}
	return float64(r.Stutters) / float64(r.Steps)
}

// collision bounds the probability that two of n fingerprints of 64 bits are
// equal.
func collision(n uint64) float64 {
	return min(1, float64(n)*float64(n)/(1<<32)/(1<<33))
}

// validate returns an error that lists everything that is wrong with the
// options.
func (o *Options) validate(sys *explore.System) error {
	var wrong []error
	demand := func(ok bool, what string) {
		if !ok {
			wrong = append(wrong, errors.New("exhaustive: "+what))
		}
	}
	demand(sys.Protocol != nil, "the system has no protocol")
	demand(len(sys.Nodes) > 0, "the system has no nodes")
	demand(sys.Ghost != nil, "the system has no ghost; explore.NoGhost{} remembers nothing")
	demand(o.Workers >= 0, "Workers is negative")
	demand(o.MaxDepth >= 0, "MaxDepth is negative")
	demand(o.MaxGraph >= 0, "MaxGraph is negative")
	demand(o.Memory >= 0, "Memory is negative")
	demand(o.Interval >= 0, "Interval is negative")
	demand(o.Spec == nil || sys.Abstraction != nil, "there is a Spec, but the system has no Abstraction to show it")
	if o.Reduce != 0 {
		demand(sys.Reducible != nil || sys.Network != explore.Unreliable, "the system is not declared Reducible; search it without reductions")
		demand(sys.Network == explore.Unreliable, "reductions need the unreliable network")
		demand(o.MaxDepth == 0, "a reduced search has no levels, so its depth cannot be limited")
		demand(o.Spec == nil && o.Symmetry == nil, "Reduce cannot be combined with Spec or Symmetry")
	}
	for _, p := range sys.Properties {
		demand(p.Holds != nil, "property "+p.Name+" has no Holds")
		demand(o.Symmetry == nil || p.Kind != explore.Eventually,
			"property "+p.Name+" is a liveness property, which cannot be combined with Symmetry")
		demand(o.Reduce == 0 || p.Kind != explore.Eventually, "property "+p.Name+" is a liveness property, which reductions do not preserve")
	}
	seen := map[machine.NodeID]bool{}
	for _, id := range sys.Nodes {
		demand(!seen[id], "the system has a node twice")
		seen[id] = true
	}
	return errors.Join(wrong...)
}
