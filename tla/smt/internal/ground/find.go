// Package ground proves, without an SMT solver, that an SMT-LIB script over
// uninterpreted sorts and functions is unsatisfiable. [Find] searches for the
// quantifier instances that a proof needs, and [Check] verifies them. Package
// checker defines the certificate; nothing in this package is trusted.
//
// The search is model-based instantiation. A SAT solver satisfies the instances
// found so far. The literals that justify its assignment describe a finite
// structure, in which all other atoms are false and functions have a default
// value. The search adds instances that this structure violates, and repeats.
// It creates terms only when no other instance is violated: the shallowest
// first, with a preference for those of the script's last assertion.
package ground

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/smt/internal/checker"
	"github.com/tenet-go/tenet/tla/smt/internal/sat"
)

// The errors with which a search ends without a proof.
var (
	ErrSatisfiable = errors.New("the formulas have a model")
	ErrGaveUp      = errors.New("found neither a proof nor a model within the work limit")
)

// maxWork bounds one search, in steps of evaluation and propagation. Tests
// lower it.
var maxWork = 500_000_000

// Check returns nil only if certificate proves that script is unsatisfiable.
func Check(script, certificate string) error { return checker.Check(script, certificate) }

// Find returns a certificate that Check accepts, or a *Model, ErrGaveUp, the
// error of ctx, or a syntax error. The result depends only on the script.
func Find(ctx context.Context, script string) (certificate string, err error) {
	parsed, err := checker.Parse(script)
	if err != nil {
		return "", err
	}
	s := newSearch(parsed)
	if err := s.run(ctx); err != nil {
		return "", err
	}
	if certificate, err = s.minimize(ctx); err != nil {
		return "", err
	}
	if err := Check(script, certificate); err != nil {
		return "", fmt.Errorf("%w: %w", ErrGaveUp, err)
	}
	return certificate, nil
}

type ref = checker.Ref

// A step asserts a formula by name, or Skolemizes or instantiates q.
type step struct {
	name   string
	q      ref
	skolem bool
	terms  []ref // for the variables of q
	result ref   // the formula that the step makes true
	clause int   // index in Problem.Clauses
}

// A note holds what the search knows about a node.
type note struct {
	origin    *step // the step that created it
	depth     int   // of nested function and Skolem terms
	witness   *step
	instances []*step
}

type search struct {
	*checker.Problem
	script   *checker.Script
	solver   sat.Solver
	loaded   []int32 // the solver's index of each clause
	steps    []*step
	notes    []note // by node
	done     map[string]bool
	orders   []order
	builtin  map[ref]bool // axioms that each model satisfies by construction
	canceled atomic.Bool
}

func newSearch(script *checker.Script) *search {
	s := &search{Problem: checker.NewProblem(script), script: script, done: map[string]bool{}, builtin: map[ref]bool{}}
	s.annotate(nil)
	for _, name := range script.Names {
		s.record(&step{name: name, result: s.Assert(name)})
	}
	s.findOrders()
	return s
}

// annotate adds a note for each node that has none.
func (s *search) annotate(origin *step) {
	for _, n := range s.Nodes[len(s.notes):] {
		depth := 0
		if n.Symbol != nil && n.Op == checker.Variable && origin != nil {
			depth = s.depthAbove(s.Nodes[origin.q].Args)
		} else if n.Symbol != nil && n.Sort != checker.Bool {
			depth = s.depthAbove(n.Args)
		}
		s.notes = append(s.notes, note{origin: origin, depth: depth})
	}
}

// depthAbove returns the depth of a term with these arguments.
func (s *search) depthAbove(args []ref) (depth int) {
	for _, a := range args {
		depth = max(depth, s.notes[a].depth+1)
	}
	return depth
}

func (s *search) record(st *step) {
	st.clause = len(s.Clauses) - 1
	s.steps = append(s.steps, st)
	s.annotate(st)
}

// The kinds of clauses that a search adds.
const (
	expansion = iota
	transitivity
	congruence
)

func key(kind byte, first ref, rest []ref) string {
	b := binary.AppendUvarint([]byte{kind}, uint64(first))
	for _, r := range rest {
		b = binary.AppendUvarint(b, uint64(r))
	}
	return string(b)
}

// once reports whether it is called with these arguments for the first time.
func (s *search) once(kind byte, first ref, rest ...ref) bool {
	k := key(kind, first, rest)
	seen := s.done[k]
	s.done[k] = true
	return !seen
}

// expand instantiates q with terms, or Skolemizes it if there are none.
func (s *search) expand(q ref, terms ...ref) {
	if !s.once(expansion, q, terms...) {
		return
	}
	st := &step{q: q, terms: terms, skolem: terms == nil}
	if st.skolem {
		st.result, st.terms = s.Skolemize(q)
		s.notes[q].witness = st
	} else {
		st.result = s.Instantiate(q, terms)
		s.notes[q].instances = append(s.notes[q].instances, st)
	}
	s.record(st)
}

func (s *search) working() bool { return s.solver.Work <= maxWork && !s.canceled.Load() }

// run returns nil once the solver has refuted the steps.
func (s *search) run(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { s.canceled.Store(true) })()
	for ctx.Err() == nil && s.working() {
		s.annotate(nil)
		s.solver.Grow(ref(len(s.Nodes)))
		for _, c := range s.Clauses[len(s.loaded):] {
			s.loaded = append(s.loaded, s.solver.Add(c))
		}
		if found, refuted := s.solver.Solve(s.solver.Work + maxWork/100); refuted {
			return nil
		} else if !found {
			continue
		}
		m := newModel(s)
		if len(s.Clauses) == len(s.loaded) {
			m.instantiate()
		}
		if len(s.Clauses) == len(s.loaded) && s.working() {
			return &Model{m}
		}
		// Atoms that the model did not need fall back to false. Orders stay.
		s.solver.Reset(func(v ref) bool {
			if int(v) >= len(m.relevant) || m.relevant[v] {
				return false
			}
			n := s.Nodes[v]
			return n.Op == checker.Equal || n.Op == checker.Function && m.tables[n.ID].rank == nil
		})
	}
	return cmp.Or(ctx.Err(), ErrGaveUp)
}
