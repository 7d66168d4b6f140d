package coordinator

import (
	"fmt"
	"maps"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// ledger is the state that the log's records add up to. It is deterministic, and
// the same for a local and a replicated log.
type ledger struct {
	id    string // of the log; its first incarnation chooses it
	clock uint64 // counts the records
	// incarnations are of kindOpen or kindFence, and decisions are of kindCommit,
	// kindAbort or kindForce.
	incarnations, decisions map[string]entry
}

// entry is a record that still matters.
type entry struct {
	record
	changed uint64 // by the ledger's clock
}

func newLedger() *ledger {
	return &ledger{incarnations: map[string]entry{}, decisions: map[string]entry{}}
}

func (l *ledger) clone() *ledger {
	return &ledger{l.id, l.clock, maps.Clone(l.incarnations), maps.Clone(l.decisions)}
}

// applyAll returns a byte for each record: 1 if it was accepted, and otherwise 0.
func (l *ledger) applyAll(rs batch) string {
	accepted := make([]byte, len(rs))
	for i, r := range rs {
		accepted[i] = wire.Bit(l.apply(r))
	}
	return string(accepted)
}

// apply reports whether a record is accepted. Any record may be repeated.
func (l *ledger) apply(r record) bool {
	l.clock++
	switch r.kind {
	case kindOpen:
		return l.open(r)
	case kindHeartbeat:
		return l.touch(r.id, kindOpen)
	case kindFence:
		l.touch(r.id, kindFence)
	case kindRetire:
		delete(l.incarnations, r.id)
	case kindCommit:
		l.touch(parentOf(r.id), kindOpen) // it is also a heartbeat
		return l.decide(r)
	case kindAbort, kindForce, kindEnd, kindExpire:
		return l.decide(r)
	}
	return true
}

func (l *ledger) open(r record) bool {
	if known, ok := l.incarnations[r.id]; ok {
		return known.kind == kindOpen
	}
	if l.id != "" && l.id != logOf(r.id) {
		return false
	}
	l.id = logOf(r.id)
	for id, earlier := range l.incarnations {
		if earlier.node == r.node {
			l.touch(id, kindFence)
		}
	}
	l.incarnations[r.id] = entry{r, l.clock}
	return true
}

// touch updates an incarnation if it is open, and reports whether it was.
func (l *ledger) touch(id string, to kind) bool {
	e := l.incarnations[id]
	if e.kind != kindOpen {
		return false
	}
	e.kind, e.changed = to, l.clock
	l.incarnations[id] = e
	return true
}

// decide applies a record about a transaction.
func (l *ledger) decide(r record) bool {
	after, accepted := decision.Apply(l.decisions[r.id].kind.asRecord(), r.kind.asRecord(), l.incarnationOf(r.id))
	switch {
	case after == decision.NoRecord:
		delete(l.decisions, r.id)
	case accepted && after == r.kind.asRecord():
		l.decisions[r.id] = entry{r, l.clock}
	}
	return accepted
}

// incarnationOf returns the state of a transaction's incarnation.
func (l *ledger) incarnationOf(txn string) decision.Incarnation {
	switch in, known := l.incarnations[parentOf(txn)]; {
	case !known:
		return decision.Missing
	case in.kind == kindOpen:
		return decision.Open
	}
	return decision.Fenced
}

func (l *ledger) String() string { return fmt.Sprintf("log %s at %d", l.id, l.clock) }

func (l *ledger) AppendTo(b []byte) []byte {
	b = wire.AppendUint(wire.AppendString(append(b, tagLedger), l.id), l.clock)
	for _, entries := range []map[string]entry{l.incarnations, l.decisions} {
		for _, id := range sortedKeys(entries) {
			b = wire.AppendUint(entries[id].AppendTo(b), entries[id].changed)
		}
	}
	return b
}

func decodeLedger(b []byte) (*ledger, error) {
	in, l := wire.NewReader(b), newLedger()
	readTag(in, tagLedger)
	l.id, l.clock = in.String("log ID"), in.Uvarint("clock")
	for in.More() && !in.Failed() {
		switch e := (entry{readRecord(in), in.Uvarint("time")}); e.kind {
		case kindOpen, kindFence:
			l.incarnations[e.id] = e
		case kindCommit, kindAbort, kindForce:
			l.decisions[e.id] = e
		default:
			in.Fail("a record of kind %d", e.kind)
		}
	}
	return wire.Finish(in, "log snapshot", l)
}
