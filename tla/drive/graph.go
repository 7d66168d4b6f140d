package drive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/value"
)

// maxSuccessors limits the initial states, and the successors of a node.
const maxSuccessors = 100_000

// graph is the state graph as the projection shows it: the subset construction
// over calls and projected states. It is the spec's own graph if a call and the
// projected state after it determine the successor. Nodes are expanded on
// demand, and are stored only between build and the end of the test.
type graph struct {
	program   *eval.Program
	labeler   *eval.Labeler
	evaluator *eval.Evaluator // of Init
	judge     *eval.Evaluator // of constraints, while the others generate states
	stop      atomic.Bool     // interrupts the three
	actions   Actions
	others    map[string]bool // actions that are not in actions

	projected []string // sorted
	start     *call    // its outcomes are the initial states
	nodes     map[value.Value]*node
}

// node has the states that the spec can be in after a path.
type node struct {
	states  value.Value // a set of tuples, in the order of Program.Variables
	calls   []*call     // sorted, if the node is stored
	skipped int         // calls that only some of the states enable

	visited bool     // by the current search
	via     *outcome // by which that search arrived
}

// call is an action with its arguments, in a node.
type call struct {
	label
	from     *node      // nil for graph.start
	outcomes []*outcome // sorted by view
	failures int        // attempts in a row that observed no new outcome
}

// outcome is an edge of the graph.
type outcome struct {
	call     *call
	view     value.Value // the record of the projected variables
	to       *node
	inside   bool // the model's constraints; otherwise the path ends here
	observed bool
}

type label struct {
	action string
	args   value.Value // a tuple
}

func (l label) String() string {
	var args []string
	for _, a := range l.args.Elements() {
		args = append(args, a.String())
	}
	if args == nil {
		return l.action
	}
	return l.action + "(" + strings.Join(args, ", ") + ")"
}

func newGraph(p *eval.Program, actions Actions, seed uint64) (_ *graph, err error) {
	if p.Missing != nil {
		return nil, p.Missing
	}
	g := &graph{program: p, actions: actions, others: map[string]bool{}}
	host := func() eval.Host { return eval.Host{Stop: &g.stop, Random: rand.New(rand.NewPCG(seed, 0))} }
	if g.labeler, err = p.Labeler(host(), slices.Sorted(maps.Keys(actions))); err != nil {
		return nil, err
	}
	g.evaluator, g.judge = p.Evaluator(host()), p.Evaluator(host())
	for _, name := range g.labeler.Others {
		g.others[name] = true
	}
	return g, nil
}

func (g *graph) unmapped() []string { return slices.Sorted(maps.Keys(g.others)) }

// project sets the projected variables, and computes the initial states.
func (g *graph) project(names []string) error {
	variables := strings.Join(g.program.Variables, ", ")
	if len(names) == 0 {
		return fmt.Errorf("the State function returns no variable: return some of %s", variables)
	}
	for _, name := range names {
		if !slices.Contains(g.program.Variables, name) {
			return fmt.Errorf("the State function returns %s, which is not a variable of the spec: use %s", name, variables)
		}
	}
	g.projected = names
	found := successors{graph: g, byLabel: map[label]*targets{}}
	if err := g.evaluator.Initial(func(t eval.State) bool { return found.add(label{}, 0, nil, t) }); err != nil || found.err != nil {
		return errors.Join(err, found.err)
	}
	all := found.byLabel[label{}]
	if all == nil || len(all.inside) == 0 {
		return errors.New("the model has no initial state: check Init and the constraints")
	}
	g.start = g.newCall(nil, label{}, all)
	return nil
}

// successors collects the steps from the states of one node.
type successors struct {
	*graph
	byLabel map[label]*targets
	count   int
	err     error
}

// targets are the successors by one call.
type targets struct {
	byView  map[value.Value][]value.Value
	inside  map[value.Value]bool // views
	sources map[int]bool         // the states that enable the call
}

// add adds a step from s, which is nil for an initial state, to t.
func (x *successors) add(l label, source int, s, t eval.State) bool {
	if x.count++; x.count > maxSuccessors {
		x.err = fmt.Errorf("more than %d initial states, or successors of one state: use smaller constants, or project more variables", maxSuccessors)
		return false
	}
	all := x.byLabel[l]
	if all == nil {
		all = &targets{map[value.Value][]value.Value{}, map[value.Value]bool{}, map[int]bool{}}
		x.byLabel[l] = all
	}
	state := toValues(t)
	fields := make([]value.Field, len(x.projected))
	for i, name := range x.projected {
		fields[i] = value.Field{Name: name, Value: state[slices.Index(x.program.Variables, name)]}
	}
	view := value.Record(fields...)
	all.byView[view], all.sources[source] = append(all.byView[view], value.Tuple(state...)), true
	if x.holds(x.program.Constraints, t, nil) && (s == nil || x.holds(x.program.ActionConstraints, s, t)) {
		all.inside[view] = true
	}
	return x.err == nil
}

func (x *successors) holds(constraints []*eval.Predicate, s, t eval.State) (ok bool) {
	for _, c := range constraints {
		if ok, x.err = x.judge.Holds(c, s, t); !ok || x.err != nil {
			return false
		}
	}
	return true
}

func toValues(data []datum.Datum) []value.Value {
	values := make([]value.Value, len(data))
	for i, d := range data {
		values[i] = datum.ToValue(d)
	}
	return values
}

func (g *graph) newCall(from *node, l label, all *targets) *call {
	c := &call{label: l, from: from}
	for _, view := range slices.SortedFunc(maps.Keys(all.byView), value.Compare) {
		c.outcomes = append(c.outcomes, &outcome{call: c, view: view, to: &node{states: value.Set(all.byView[view]...)}, inside: all.inside[view]})
	}
	return c
}

// calls returns the calls that every state of the node enables. Any other call
// could fail in a correct system.
func (g *graph) calls(n *node) ([]*call, error) {
	if g.nodes[n.states] == n {
		return n.calls, nil
	}
	found := successors{graph: g, byLabel: map[label]*targets{}}
	states := n.states.Elements()
	for i, state := range states {
		var s eval.State
		for _, v := range state.Elements() {
			s = append(s, datum.FromValue(v))
		}
		err := g.labeler.Next(s, func(action string, args []datum.Datum, t eval.State) bool {
			f, mapped := g.actions[action]
			if !mapped {
				g.others[action] = true
			}
			return f == nil || found.add(label{action, value.Tuple(toValues(args)...)}, i, s, t)
		})
		if err != nil || found.err != nil {
			return nil, errors.Join(err, found.err)
		}
	}
	var calls []*call
	n.skipped = 0
	for l, all := range found.byLabel {
		switch {
		case len(all.inside) == 0:
		case len(all.sources) < len(states):
			n.skipped++
		default:
			calls = append(calls, g.newCall(n, l, all))
		}
	}
	slices.SortFunc(calls, func(a, b *call) int { return cmp.Or(cmp.Compare(a.action, b.action), value.Compare(a.args, b.args)) })
	return calls, nil
}

// build stores all nodes. If there are more than limit, it stores none.
func (g *graph) build(ctx context.Context, limit int) (err error) {
	nodes := map[value.Value]*node{}
	for queue := []*call{g.start}; len(queue) > 0; queue = queue[1:] {
		for _, o := range queue[0].outcomes {
			switch known := nodes[o.to.states]; {
			case ctx.Err() != nil:
				return ctx.Err()
			case !o.inside:
			case known != nil:
				o.to = known
			case len(nodes) == limit:
				for _, n := range nodes {
					n.calls = nil
				}
				return nil
			default:
				nodes[o.to.states] = o.to
				if o.to.calls, err = g.calls(o.to); err != nil {
					return err
				}
				queue = append(queue, o.to.calls...)
			}
		}
	}
	g.nodes = nodes
	return nil
}
