package check

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/tla/eval"
)

// Dump asks a search to write its states, in the formats of TLC's option -dump.
// States and steps that a constraint excludes are left out. A search that ends
// early leaves a well-formed dump of what it has found. With one worker, the
// dump is reproducible.
type Dump struct {
	// To receives the dump; nil is no dump. An error of To ends the search.
	To io.Writer
	// Graph selects the state graph in Graphviz's language DOT, with an edge for
	// each step that Next yields. Otherwise the dump is a list of states.
	Graph bool
	// ActionLabels labels each edge of the graph with the name of its action.
	ActionLabels bool
	// Colorize colors each edge of the graph by its action, and adds a legend.
	Colorize bool
}

const (
	// maxRanked is the number of states that the graph arranges by level. The
	// levels are kept in memory, and Graphviz cannot draw a larger graph anyway.
	maxRanked = 100_000
	// schemeColors is the number of colors in Graphviz's scheme paired12.
	schemeColors = 12
)

// dumper writes a dump for all workers.
type dumper struct {
	Dump
	spec *Spec

	mu      sync.Mutex
	out     *bufio.Writer // keeps its first error
	states  int64
	levels  [][]int64 // the IDs of the states on each level
	colored []string  // actions, in the order of their colors
}

// dumpedState is a state that a worker has generated.
type dumpedState struct {
	id    int64  // its fingerprint, which TLC prints with a sign
	text  string // only if it is fresh
	fresh bool
	level int
}

func newDumper(spec *Spec, d Dump) *dumper {
	w := &dumper{Dump: d, spec: spec, out: bufio.NewWriter(d.To)}
	if !d.Graph {
		return w
	}
	fmt.Fprintln(w.out, "strict digraph DiskGraph {")
	if d.Colorize {
		fmt.Fprintln(w.out, `edge [colorscheme="paired12"]`)
	}
	fmt.Fprint(w.out, "nodesep=0.35;\nsubgraph cluster_graph {\ncolor=\"white\";\n")
	return w
}

// dump writes the state that remember has got last, and the step to it unless it
// is an initial state.
func (w *worker) dump(action int, t eval.State, fresh bool) {
	to := dumpedState{id: int64(w.last), fresh: fresh, level: w.level + 1}
	var err error
	if fresh { // outside of the lock, because printing costs more than all else
		to.text, err = w.s.spec.stateText(t)
	}
	if err == nil {
		err = w.s.dumper.add(int64(w.fromFingerprint), action, to)
	}
	if err != nil {
		w.s.fail(fmt.Errorf("write the dump: %w", err))
	}
}

func (s *Spec) stateText(t eval.State) (text string, err error) {
	defer recovered(&err)
	step := s.step(-1, t)
	return step.text(), nil
}

// add writes a step and its end state. An initial state has no step.
func (d *dumper) add(from int64, action int, to dumpedState) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.Graph && to.level > 1 {
		d.edge(from, d.spec.Actions[action].Name, to.id)
	}
	if to.fresh {
		d.state(to)
	}
	_, err := d.out.Write(nil) // returns the first error, and does not flush
	return err
}

var dotEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

func (d *dumper) state(s dumpedState) {
	d.states++
	if !d.Graph {
		fmt.Fprintf(d.out, "State %d:\n%s\n", d.states, s.text)
		return
	}
	label := dotEscapes.Replace(strings.TrimSuffix(s.text, "\n"))
	if s.level == 1 {
		fmt.Fprintf(d.out, "%d [label=\"%s\",style = filled]\n", s.id, label)
	} else {
		fmt.Fprintf(d.out, "%d [label=\"%s\"];\n", s.id, label)
	}
	if d.states > maxRanked {
		return
	}
	if s.level > len(d.levels) { // the search finishes a level before it begins the next
		d.levels = append(d.levels, nil)
	}
	d.levels[s.level-1] = append(d.levels[s.level-1], s.id)
}

func (d *dumper) edge(from int64, action string, to int64) {
	label, color := "", "black"
	if d.ActionLabels {
		label = dotEscapes.Replace(action)
	}
	if d.Colorize {
		color = fmt.Sprint(d.color(action))
	}
	fmt.Fprintf(d.out, "%d -> %d [label=\"%s\",color=\"%s\",fontcolor=\"%[4]s\"];\n", from, to, label, color)
}

// color returns the number of an action's color. As in TLC, the first one is 2.
func (d *dumper) color(action string) int {
	i := slices.Index(d.colored, action)
	if i < 0 {
		i = len(d.colored)
		d.colored = append(d.colored, action)
	}
	return (i+1)%schemeColors + 1
}

// close ends the dump. No worker may run.
func (d *dumper) close() error {
	if d.Graph {
		d.endGraph()
	}
	if err := d.out.Flush(); err != nil {
		return fmt.Errorf("write the dump: %w", err)
	}
	return nil
}

func (d *dumper) endGraph() {
	for _, level := range d.levels {
		fmt.Fprint(d.out, "{rank = same; ")
		for _, id := range level {
			fmt.Fprintf(d.out, "%d;", id)
		}
		fmt.Fprintln(d.out, "}")
	}
	fmt.Fprintln(d.out, "}")
	if len(d.colored) > 1 {
		fmt.Fprintln(d.out, `subgraph cluster_legend {graph[style=bold];label = "Next State Actions" style="solid"`)
		fmt.Fprintln(d.out, `node [ labeljust="l",colorscheme="paired12",style=filled,shape=record ]`)
		for _, action := range d.colored {
			// The quotes allow an action with the name of a keyword of DOT, such as Node.
			fmt.Fprintf(d.out, "\"%s\" [label=\"%[1]s\",fillcolor=%d]\n", dotEscapes.Replace(action), d.color(action))
		}
		fmt.Fprint(d.out, "}")
	}
	fmt.Fprintln(d.out, "}")
}
