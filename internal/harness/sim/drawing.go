package sim

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A diagram has all of the last windowEvents events of a run, and before them
// the last maxLandmarks faults, crashes and starts.
const (
	windowEvents = 1500
	maxLandmarks = 400
)

// drawing records a run for its diagram. It only reads: it never waits, and
// draws no random number, so it does not change the run.
type drawing struct {
	lanes             []string
	hosts             map[machine.NodeID]string // of the nodes of a scenario
	groups            []string                  // the names of the states
	landmarks, window []*event
	// before has the states at the beginning of the window.
	before  []diagram.State
	omitted int
	stopped bool // at the violation

	// Describing a machine takes time in proportion to its data, so only the states
	// that the diagram shows are described. They are numbered from 1.
	states       int
	wanted       map[int]bool
	beforeWindow map[string]int // the number of each state in before, by name
}

type event struct {
	diagram.Step
	by       *audit // of a step of a machine
	state    int    // the number of its state, or 0 if that needs no description
	received *message
	sent     []message
}

type message struct {
	key, label string
	from, to   int // lanes
}

// Diagram runs a plan, and draws the run up to its violation or its end. It runs the
// plan twice if the system has machines other than replicated logs.
func (s *System) Diagram(p Plan) (*diagram.Diagram, *Result) {
	g, r := s.record(p, nil)
	// Which states are shown is known only at the end, so a second run describes them.
	escaped := r.Violation != nil && r.Violation.Escaped()
	if !escaped && g.states > 0 {
		g, r = s.record(p, g.shownStates())
	}
	d := &diagram.Diagram{
		Title: fmt.Sprintf("%s, seed %d", s.Name, p.Seed), Verdict: diagram.NoViolation, Reason: "All checks of this run have passed.",
		Facts: []diagram.Fact{{Name: "virtual time", Value: r.Elapsed.String()}, {Name: "trace", Value: fmt.Sprintf("%016x", r.Trace)}},
		Steps: []diagram.Step{{Label: "0", Lane: diagram.NoLane, Action: "Initial state"}},
	}
	if v := r.Violation; v != nil {
		why, rest, _ := strings.Cut(v.Message, "\n")
		d.Verdict, d.Reason, d.Excerpt = diagram.Violated, fmt.Sprintf("The property %q is violated: %s", v.Property, why), rest
		if v.Escaped() { // the simulation still owns g
			return d, r
		}
	}
	g.finish(d)
	return d, r
}

// record runs a plan, and describes the states whose numbers are wanted.
func (s *System) record(p Plan, wanted map[int]bool) (*drawing, *Result) {
	g := &drawing{hosts: map[machine.NodeID]string{}, wanted: wanted, beforeWindow: map[string]int{}}
	return g, s.runWith(context.Background(), p, io.Discard, g)
}

// shownStates returns the numbers of the states in the window and at its beginning.
func (g *drawing) shownStates() map[int]bool {
	shown := map[int]bool{}
	for _, number := range g.beforeWindow {
		shown[number] = true
	}
	for _, e := range g.window {
		shown[e.state] = true
	}
	return shown
}

func (g *drawing) finish(d *diagram.Diagram) {
	for _, e := range g.landmarks {
		d.Steps = append(d.Steps, e.Step)
	}
	start := len(d.Steps) - 1
	if g.omitted > 0 {
		start++
		d.Steps = append(d.Steps, diagram.Step{Label: "…", Lane: diagram.NoLane, Action: fmt.Sprintf("%d earlier events are not shown", g.omitted), States: g.before})
		d.Notes = append(d.Notes, fmt.Sprintf("The last %d events are shown, from %s s on. Before them, only faults, crashes and starts are shown (at most %d).",
			len(g.window), g.window[0].Label, maxLandmarks))
	}
	messages := diagram.Messages{Newest: true}
	for _, e := range g.window {
		step := len(d.Steps)
		d.Steps = append(d.Steps, e.Step)
		if m := e.received; m != nil && !messages.End(m.key, step, diagram.Delivered) && g.omitted > 0 {
			messages.Arrows = append(messages.Arrows, diagram.Arrow{From: m.from, To: m.to, Sent: start, Ended: step, Fate: diagram.Delivered, Label: m.label})
		}
		for _, m := range e.sent {
			messages.Send(m.key, step, m.from, m.to, m.label)
		}
	}
	d.Lanes, d.Arrows = g.lanes, messages.Arrows
	d.Notes = append(d.Notes, "Steps are labeled with virtual seconds. Arrows are the messages of protocol cores and datagrams, matched by content. "+
		"Other traffic, such as forwarded commands, is not drawn.")
}

func (g *drawing) lane(name string) int {
	if name == "" {
		return diagram.NoLane
	}
	if !slices.Contains(g.lanes, name) {
		g.lanes = append(g.lanes, name)
	}
	return slices.Index(g.lanes, name)
}

func (w *World) isDrawing() bool { return w.drawing != nil && !w.drawing.stopped }

// now is the label of an event.
func (w *World) now() string { return fmt.Sprintf("%.6f", w.sim.Elapsed().Seconds()) }

// draw adds an event to the lane of a process, or to none if name is "". It
// returns nil unless the run is being drawn.
func (w *World) draw(name string, kind diagram.Kind, action, detail string) *event {
	if !w.isDrawing() {
		return nil
	}
	g := w.drawing
	if len(g.window) == windowEvents {
		g.evict()
	}
	e := &event{Step: diagram.Step{Label: w.now(), Lane: g.lane(name), Kind: kind, Action: action, Detail: detail}}
	g.window = append(g.window, e)
	return e
}

// evict removes the oldest event from the window.
func (g *drawing) evict() {
	e := g.window[0]
	g.window, g.before = g.window[1:], diagram.Merge(g.before, e.States)
	for _, state := range e.States {
		g.beforeWindow[state.Name] = e.state
	}
	if e.Kind == diagram.Fault || e.Kind == diagram.Crash || e.Kind == diagram.Start {
		e.States = nil // the later steps that replace them are omitted
		if g.landmarks = append(g.landmarks, e); len(g.landmarks) <= maxLandmarks {
			return
		}
		g.landmarks = g.landmarks[1:]
	}
	g.omitted++
}

// drawLog adds a line of the log, on the lane of the process that it names.
func (w *World) drawLog(line string) {
	if !w.isDrawing() {
		return
	}
	name, rest, _ := strings.Cut(line, ": ")
	if !slices.Contains(w.hosts, name) {
		name, rest = "", line
	}
	w.draw(name, diagram.Note, "Log", rest)
}

// drawEnd adds the end of the node's process, which ends its groups' states.
func (m *Machine) drawEnd() {
	e := m.world.draw(m.name, diagram.Crash, "Process ends", "")
	if e == nil {
		return
	}
	for _, name := range m.world.drawing.groups {
		if strings.HasPrefix(name, m.name+",") {
			e.States = append(e.States, diagram.State{Name: name, Lines: []string{"down"}})
		}
	}
}

// drawCall adds the beginning or the end of a client's call.
func (p *Process) drawCall(action string, number int, err error) {
	if !p.world.isDrawing() || p.Killed() {
		return
	}
	detail := fmt.Sprint("call ", number)
	if err != nil {
		detail += ": " + err.Error()
	}
	p.world.draw(p.Name, diagram.Client, action, detail)
}

// datagram returns a message between two hosts, which may have ports.
func (g *drawing) datagram(from, to string, b []byte) message {
	from, _, _ = strings.Cut(from, ":")
	to, _, _ = strings.Cut(to, ":")
	return message{from + " " + to + " " + string(b), fmt.Sprint(len(b), " bytes"), g.lane(from), g.lane(to)}
}

func (p *Process) drawSent(to string, datagram []byte) {
	if e := p.world.draw(p.Name, "", "Send", to); e != nil {
		e.sent = []message{p.world.drawing.datagram(p.Name, to, datagram)}
	}
}

func (p *Process) drawReceived(from string, datagram []byte) {
	if e := p.world.draw(p.Name, "", "Receive", from); e != nil {
		e.received = new(p.world.drawing.datagram(from, p.Name, datagram))
	}
}

// sketch draws the steps and messages of a group that is not audited.
type sketch struct {
	tap.Group // gets each event first
	of        *audit
}

func (s sketch) Stepped(in machine.Input, m machine.Machine, out *machine.Output) {
	s.Group.Stepped(in, m, out)
	s.of.drawStep(in, m, out)
}

func (s sketch) Sends(to machine.NodeID, m machine.Message) {
	s.Group.Sends(to, m)
	s.of.drawSend(to, m)
}

// id returns the ID by which the drawing knows the node. A scenario's machines have none.
func (a *audit) id() machine.NodeID { return cmp.Or(a.p.Machine.ID, a.node) }

func (a *audit) message(from, to machine.NodeID, m machine.Message) message {
	g := a.p.world.drawing
	key := m.AppendTo(fmt.Appendf(nil, "%d %d %d ", a.group, from, to))
	return message{string(key), fmt.Sprint(m), g.laneOf(from), g.laneOf(to)}
}

func (g *drawing) laneOf(id machine.NodeID) int {
	return g.lane(cmp.Or(g.hosts[id], fmt.Sprint("node", id)))
}

func (a *audit) drawStep(in machine.Input, m machine.Machine, out *machine.Output) {
	w := a.p.world
	if !w.isDrawing() || a.p.Killed() {
		return
	}
	var received *message
	action, detail := string(out.Action), ""
	switch _, in = machine.Reading(in); in := in.(type) {
	case machine.Receive:
		received = new(a.message(in.From, a.id(), in.Message))
	case *machine.Receive:
		received = new(a.message(in.From, a.id(), in.Message))
	case machine.Request:
		detail = fmt.Sprint(in.Op)
	case *machine.Request:
		detail = fmt.Sprint(in.Op)
	}
	if received != nil {
		if detail = received.label; action == "" {
			action = "Refuse"
		}
	}
	if action == "" {
		return
	}
	e := w.draw(a.p.Name, "", action, detail)
	e.by, e.received = a, received
	name := fmt.Sprintf("%s, group %d", a.p.Name, a.group)
	switch m := m.(type) {
	case replog.Node: // a whole log is too long
		s := m.State()
		e.States = []diagram.State{{Name: name, Lines: []string{
			fmt.Sprintf("%s in term %d, leader %d", s.Role, s.Term, s.Leader), fmt.Sprint("last index ", s.Last), fmt.Sprint("committed ", s.Committed),
		}}}
	case interface{ Describe() []string }:
		w.drawing.states++
		e.state = w.drawing.states
		e.States = []diagram.State{{Name: name}}
		if w.drawing.wanted[e.state] {
			e.States[0].Lines = m.Describe()
		}
	}
	if e.States != nil && !slices.Contains(w.drawing.groups, name) {
		w.drawing.groups = append(w.drawing.groups, name)
	}
}

// drawSend adds a message to the step that has just released it, or else to an
// event of its own.
func (a *audit) drawSend(to machine.NodeID, m machine.Message) {
	w := a.p.world
	if !w.isDrawing() || a.p.Killed() {
		return
	}
	e := w.drawing.window[len(w.drawing.window)-1]
	if e.by != a || e.Label != w.now() {
		e = w.draw(a.p.Name, "", "Send", fmt.Sprint(m))
		e.by = a
	}
	e.sent = append(e.sent, a.message(a.id(), to, m))
}
