package ledger

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/machine"
)

// listLength is how many consecutive commands share a list.
const listLength = 100

// Record begins a history of the model "list", which other tools can check. A command
// appends its ID to a list, and a read returns those IDs of the newest list that its
// replica had applied. No call may be in progress.
func (w *Workload) Record() *history.Recorder {
	w.recorder, w.unrecorded = history.NewRecorder(), w.commands
	return w.recorder
}

func (w *Workload) recordCommand(id int) (end func(error)) {
	if w.recorder == nil {
		return func(error) {}
	}
	c := w.recorder.Client()
	c.Invoke("append", history.Int(int64(id/listLength)), history.Int(int64(id)))
	return func(err error) {
		switch {
		case err == nil:
			c.OK(history.Nil)
		case errors.Is(err, machine.ErrNotApplied):
			c.Fail(history.Nil)
		default:
			c.Info()
		}
	}
}

func (w *Workload) recordRead() (end func(state, error)) {
	if w.recorder == nil {
		return func(state, error) {}
	}
	c, list, l := w.recorder.Client(), w.commands/listLength, w.ledgers[0]
	c.Invoke("read", history.Int(int64(list)), history.Nil)
	return func(s state, err error) {
		if err != nil {
			c.Fail(history.Nil)
			return
		}
		var seen []int
		for id := max(list*listLength, w.unrecorded+1); id/listLength == list; id++ {
			if position := l.positions[id]; position != 0 && position <= s.position() {
				seen = append(seen, position)
			}
		}
		slices.Sort(seen)
		ids := make([]history.Value, len(seen))
		for i, position := range seen {
			ids[i] = history.Int(int64(l.entries[position].id))
		}
		c.OK(history.List(ids...))
	}
}
