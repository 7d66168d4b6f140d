package shared

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm"
)

// Run is a shared entry that a replica is about to get, or has just applied.
type Run struct {
	Index uint64
	// Commands share no memory, so an application that keeps one does not keep its
	// neighbors. They may be replaced by copies.
	Commands []string
	// Results has those of the commands that were executed so far, as the application
	// has returned them. It stays empty for a retry.
	Results []string
}

// Table has the runs among the entries that are being applied. The text of a command
// cannot show that it is a run, because any bytes are a valid command.
//
// It is not safe for concurrent use. A nil Table has no runs.
type Table struct {
	runs []Run // in the order of the log
	// texts is the memory of the runs' slices, and calls is scratch space of ApplyBatch.
	texts []string
	calls []rsm.Call
}

// Add records that the entry at an index is a run with this Data, and returns the number
// of its commands. Indexes must increase.
func (t *Table) Add(index uint64, joined string) (commands int, ok bool) {
	// Earlier runs keep the old array if this one is replaced.
	t.texts = slices.Grow(t.texts, 2*MaxCommands)
	free := t.texts[len(t.texts):]
	parts, ok := Split(free, joined)
	if !ok {
		clear(parts)
		return 0, false
	}
	count := len(parts)
	// A long entry has memory of its own, so its only command needs no copy.
	if count > 1 || len(joined) < wire.LongString {
		for i, part := range parts {
			parts[i] = strings.Clone(part)
		}
	}
	t.texts = t.texts[:len(t.texts)+2*count]
	t.runs = append(t.runs, Run{Index: index, Commands: parts, Results: parts[count : count : 2*count]})
	return count, true
}

// Find returns the run at an index, or nil. It is valid until the next Add or Clear.
func (t *Table) Find(index uint64) *Run {
	if t == nil || len(t.runs) == 0 {
		return nil
	}
	at, found := slices.BinarySearchFunc(t.runs, index, func(r Run, index uint64) int {
		return cmp.Compare(r.Index, index)
	})
	if !found {
		return nil
	}
	return &t.runs[at]
}

// Clear forgets all runs.
func (t *Table) Clear() {
	clear(t.runs)
	clear(t.texts)
	t.runs = t.runs[:0]
	t.texts = t.texts[:0]
	t.calls = t.calls[:0] // ApplyBatch has cleared them
}

// Apply passes a command to an application, or each command of a run.
func (t *Table) Apply(app rsm.Applier, index uint64, command string) string {
	run := t.Find(index)
	if run == nil {
		return app.Apply(index, command)
	}
	for _, command := range run.Commands {
		run.Results = append(run.Results, app.Apply(index, command))
	}
	return Join(run.Results)
}

// ApplyBatch is Apply for a batch. The application gets all commands in one call.
func (t *Table) ApplyBatch(app rsm.Batcher, batch []rsm.Call) error {
	if t == nil || len(t.runs) == 0 {
		return app.ApplyBatch(batch)
	}
	calls := t.divide(batch)
	defer clear(calls)
	if err := app.ApplyBatch(calls); err != nil {
		return err
	}
	t.join(batch, calls)
	return nil
}

// divide returns one call for each command of a batch.
func (t *Table) divide(batch []rsm.Call) []rsm.Call {
	t.calls = t.calls[:0]
	for _, call := range batch {
		run := t.Find(call.Index)
		if run == nil {
			t.calls = append(t.calls, call)
			continue
		}
		for _, command := range run.Commands {
			t.calls = append(t.calls, rsm.Call{Index: call.Index, Command: command})
		}
	}
	return t.calls
}

// join sets the results of a batch from those of the calls that divide has returned.
func (t *Table) join(batch, calls []rsm.Call) {
	for i := range batch {
		run := t.Find(batch[i].Index)
		if run == nil {
			batch[i].Result = calls[0].Result
			calls = calls[1:]
			continue
		}
		for _, call := range calls[:len(run.Commands)] {
			run.Results = append(run.Results, call.Result)
		}
		batch[i].Result = Join(run.Results)
		calls = calls[len(run.Commands):]
	}
}
