package grouptest

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

// ledger is the simulated state machine. Its state counts and hashes all commands,
// and is the result of each operation. So a result shows its place in the order.
type ledger struct {
	count   int
	hash    uint32
	history *history // nil at a faulty node
}

func (l *ledger) Query(string) string { return fmt.Sprint(l.count, " ", l.hash) }

func (l *ledger) Apply(index uint64, command string) string {
	l.count, l.hash = l.count+1, crc32.Update(l.hash, crc32.IEEETable, []byte(command))
	if l.history != nil {
		l.history.apply(int(index), command, l.Query(""))
	}
	return l.Query("")
}

// snapshotOf returns a snapshot that takes several chunks in the simulator.
func snapshotOf(state string) string { return strings.Repeat(state+"\n", 200) }

func (l *ledger) Snapshot() io.WriterTo { return strings.NewReader(snapshotOf(l.Query(""))) }

func (l *ledger) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	_, _ = fmt.Sscan(string(b), &l.count, &l.hash) // the next check covers it
	if h := l.history; h != nil && string(b) != snapshotOf(h.state(l.count)) {
		h.world.Failf("snapshots are genuine", "a node restores a snapshot that no correct node took: %.40q", b)
	}
	return nil
}

// history checks the commands that correct nodes apply, and the results that
// clients accept.
type history struct {
	world *sim.World
	// applied are the commands in order, and states the state after each.
	applied, states []string
	// open has the commands that may still be applied, and is false for others.
	open map[string]bool
	// floor is the highest count that a completed operation has returned.
	floor int
}

func newHistory(w *sim.World) *history { return &history{world: w, open: map[string]bool{}} }

// state returns the state after count commands, or "" if there was none.
func (h *history) state(count int) string {
	if count == 0 {
		return new(ledger).Query("")
	} else if count < 0 || count > len(h.states) {
		return ""
	}
	return h.states[count-1]
}

func (h *history) apply(index int, command, state string) {
	if index == len(h.applied)+1 {
		if !h.open[command] {
			h.world.Failf("exactly-once", "%q is applied at index %d, but was applied before, reported as not applied, or never sent", command, index)
		}
		h.open[command], h.applied, h.states = false, append(h.applied, command), append(h.states, state)
	}
	if h.state(index) != state {
		h.world.Failf("agreement", "a node has the state %q at index %d, and another has %q", state, index, h.state(index))
	}
}

// operate makes one call, and checks that it is linearizable in the order of
// applied: its result has all that completed before it began.
func (h *history) operate(ctx context.Context, p *sim.Process, client *group.Client) error {
	floor, command, do := h.floor, "", client.Query
	if p.Rand().IntN(3) > 0 {
		floor, command, do = floor+1, fmt.Sprint("command ", len(h.open)), client.Do
		h.open[command] = true
	}
	result, err := do(ctx, command)
	count, notApplied := -1, errors.Is(err, group.ErrNotApplied)
	_, _ = fmt.Sscan(result, &count) // otherwise count stays invalid
	switch {
	case err != nil && (notApplied == errors.Is(err, group.ErrUnknown) || command == "" && !notApplied):
		h.world.Failf("the error contract", "an error must be either ErrNotApplied or, for a command, ErrUnknown: %v", err)
	case notApplied && command != "":
		if !h.open[command] {
			h.world.Failf(`"not applied" is true`, "%q was applied, and then returns: %v", command, err)
		}
		h.open[command] = false
	case err != nil:
	case count < floor || result != h.state(count) || command != "" && h.applied[count-1] != command:
		h.world.Failf("linearizability", "the operation %q returns %q, expected its own state among the %d, at %d or later", command, result, len(h.states), floor)
	default:
		h.floor = max(h.floor, count)
	}
	return err
}
