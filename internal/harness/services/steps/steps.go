// Package steps checks each step of a service's machines under planned faults, for
// Tenet's own tests. A broken rule fails the run at once, whether or not a client
// is harmed.
package steps

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
)

// Rules returns an error if a step breaks a rule. It does not see Recover.
type Rules func(machine.Input, machine.Machine, *machine.Output) error

// Node is what a host has done for one machine since its start.
type Node struct {
	ID      machine.NodeID
	Process *sim.Process
	// Durable has the records that the log has acknowledged.
	Durable machine.Durable
	// Timers has those that are set, except those of Recover.
	Timers map[machine.Timer]bool

	written, persisted machine.Seq
	deferred           []deferred
}

type deferred struct {
	after machine.Seq
	check func() error
}

// Watch returns a sim.Service.Watch that calls start for each machine that starts.
func Watch(w *sim.World, start func(*Node) Rules) func(*sim.Process, uint64, machine.Durable) sim.Watcher {
	return func(p *sim.Process, _ uint64, durable machine.Durable) sim.Watcher {
		n := &Node{ID: p.Machine.ID, Process: p, Durable: durable, Timers: map[machine.Timer]bool{}}
		rules := start(n)
		return func(in machine.Input, m machine.Machine, out *machine.Output) {
			if p.Killed() {
				return
			}
			_, in = machine.Reading(in)
			in = machine.Value(in)
			n.record(in, out)
			if err := errors.Join(rules(in, m, out), n.release()); err != nil {
				w.Failf("each step obeys the protocol", "%s, in the step %q: %v", p.Name, out.Action, err)
			}
		}
	}
}

func (n *Node) record(in machine.Input, out *machine.Output) {
	switch in := in.(type) {
	case machine.Fire:
		delete(n.Timers, in.Timer)
	case machine.Persisted:
		n.persisted = in.Seq
	}
	n.written = max(n.written, out.Seq)
	for _, change := range out.Timers {
		if change.Stop {
			delete(n.Timers, change.Timer)
		} else {
			n.Timers[change.Timer] = true
		}
	}
}

// When calls check at the moment when the host releases an effect with this After.
func (n *Node) When(after machine.Seq, check func() error) {
	n.deferred = append(n.deferred, deferred{after, check})
}

func (n *Node) release() (err error) {
	due := func(d deferred) bool { return n.Persisted(d.after) }
	for _, d := range n.deferred {
		if due(d) && err == nil {
			err = d.check()
		}
	}
	n.deferred = slices.DeleteFunc(n.deferred, due)
	return err
}

// Persisted reports whether a batch is durable.
func (n *Node) Persisted(seq machine.Seq) bool { return seq <= n.persisted }

// Synced reports whether the batches of all steps are durable.
func (n *Node) Synced() bool { return n.Persisted(n.written) }

// Needs returns an error unless a timer is set. work is what depends on it.
func (n *Node) Needs(t machine.Timer, work string) error {
	if n.Timers[t] {
		return nil
	}
	return fmt.Errorf("the timer %q is not set, but %s needs it", t, work)
}

// Sends reports whether a step sends a message of type M to a node.
func Sends[M machine.Message](out *machine.Output, to machine.NodeID) bool {
	return slices.ContainsFunc(out.Sends, func(s machine.Send) bool {
		_, is := s.Message.(M)
		return is && s.To == to
	})
}
