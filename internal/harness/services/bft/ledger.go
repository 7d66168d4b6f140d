package bft

import (
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/rsm"
)

// operation is a command or a query. The zero operation is an empty text.
type operation struct {
	// id is unique among commands.
	id int
	// size and resultSize are the least lengths of the text and its result.
	size, resultSize int
	// stored is how many bytes it adds to the snapshot.
	stored int
}

func pad(s string, size int) string { return s + strings.Repeat(" ", max(size-len(s), 0)) }

func (o operation) text() string {
	if o == (operation{}) {
		return ""
	}
	return pad(fmt.Sprint(o.id, o.resultSize, o.stored), o.size)
}

func parseOperation(text string) (o operation) {
	_, _ = fmt.Sscan(text, &o.id, &o.resultSize, &o.stored) // the workload notices a command that it has not sent
	return o
}

// state counts and hashes all commands. It is the result of each operation, so a
// result shows its place in the order.
type state struct {
	Count  int
	Hash   uint32
	Stored int
}

func (s state) after(command string) state {
	return state{s.Count + 1, crc32.Update(s.Hash, crc32.IEEETable, []byte(command)), s.Stored + parseOperation(command).stored}
}

func (s state) String() string { return fmt.Sprint(s.Count, s.Hash, s.Stored) }

func parseState(text string) (s state) {
	_, _ = fmt.Sscan(text, &s.Count, &s.Hash, &s.Stored) // the caller compares the whole text
	return s
}

// snapshot takes several chunks in the simulator.
func (s state) snapshot() string { return pad(strings.Repeat(s.String()+"\n", 200), s.Stored) }

// The events of a ledger.
type (
	applied struct {
		Index, Command int
		State          state
	}
	restored struct {
		State  state
		Intact bool
	}
)

// ledger is the state machine.
type ledger struct {
	process *service.Process
	state   state
	views   atomic.Int32 // snapshots that are not released
}

func (l *ledger) ApplicationName() string { return "ledger" + l.process.Config.Application }

func (l *ledger) Query(text string) string {
	return pad(l.state.String(), parseOperation(text).resultSize)
}

func (l *ledger) Apply(index uint64, command string) string {
	l.process.Compute()
	l.state = l.state.after(command)
	l.process.Report(applied{int(index), parseOperation(command).id, l.state})
	return l.Query(command)
}

func (l *ledger) Snapshot() io.WriterTo {
	l.views.Add(1)
	return view{strings.NewReader(l.state.snapshot()), l}
}

type view struct {
	io.WriterTo
	of *ledger
}

func (v view) Close() error {
	v.of.views.Add(-1)
	return nil
}

func (l *ledger) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	l.state = parseState(string(b))
	l.process.Report(restored{l.state, l.state.Stored <= len(b) && string(b) == l.state.snapshot()})
	return nil
}

// batcher is a ledger that is an rsm.Batcher.
type batcher struct{ *ledger }

func (b batcher) ApplyBatch(calls []rsm.Call) error {
	for i, c := range calls {
		calls[i].Result = b.Apply(c.Index, c.Command)
	}
	return nil
}
