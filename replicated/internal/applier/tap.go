package applier

import (
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/rsm"
)

// Report tells a simulation of a call of the replica. Making an event may allocate,
// so the path of a command first checks that there is a listener.
func (a *Applier) Report(event any) {
	if a.config.Listener != nil {
		a.config.Listener.Note(event)
	}
}

// reportBatch reports the entries that the replica is about to get.
func (a *Applier) reportBatch(batch []rsm.Logged) {
	if a.config.Listener == nil {
		return
	}
	entries := make([]tap.Entry, len(batch))
	for i, e := range batch {
		entries[i] = tap.Entry{Index: e.Index, Data: e.Data}
	}
	a.Report(tap.Applying{Entries: entries})
}

// pass lets the replica skip an internal entry.
func (a *Applier) pass(index uint64) {
	a.Report(tap.Applying{Entries: []tap.Entry{{Index: index, IsInternal: true}}})
	a.Replica.Pass(index)
	a.Report(tap.Applied{})
}
