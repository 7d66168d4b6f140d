package script

import (
	"slices"

	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// watch finds the protocol core of a process.
func (r *run) watch(p *sim.Process, group uint64, durable machine.Durable) sim.Watcher {
	check := r.Service.Watch(p, group, durable)
	return func(in machine.Input, m machine.Machine, out *machine.Output) {
		if core, ok := m.(replog.Node); ok {
			r.cores[p] = core
		}
		check(in, m, out)
	}
}

// reportState reports the abstract state of the cluster: how the nodes that run
// relate to each other. It has no node IDs, terms or indexes, with which every
// longer run would look new.
func (r *run) reportState() {
	var states []replog.State
	var term, committed uint64
	for _, m := range r.w.Machines {
		if core := r.cores[m.Process]; core != nil {
			s := core.State()
			states, term, committed = append(states, s), max(term, s.Term), max(committed, s.Committed)
		}
	}
	var nodes []byte
	for _, s := range states {
		nodes = append(nodes, bits(s.Role == "leader", s.Term < term, s.Last < committed, s.Last > committed, s.LastTerm < s.Term, s.Snapshot.Index > 0))
	}
	slices.Sort(nodes)
	r.report(string(nodes))
}

func bits(conditions ...bool) (b byte) {
	for i, holds := range conditions {
		if holds {
			b |= 1 << i
		}
	}
	return b
}

// report reports a feature, which is new once for each protocol.
func (r *run) report(feature string) {
	r.feedback.Report(feedback.Text(r.w.Setting("log") + feature))
}
