package named

import (
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// recordBytes is about the size of the largest record.
const recordBytes = 64 << 10

// marks is a node's durable state besides its counters and its roster.
type marks struct {
	report
	// final is an epoch that all members have closed. The node has all cells of
	// earlier epochs, and they never change.
	final uint64
	// horizon is the time up to which expired counters are deleted and ignored.
	horizon int64
	// stale means that the disk is an old copy from a closed epoch.
	stale bool
}

// changes is a record of counters.
type changes []packed

func (c changes) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagChanges), c) }
func (c changes) String() string           { return fmt.Sprintf("changes %q", []packed(c)) }

// checkpoint is a record of the rest. It follows the counters for which it vouches.
type checkpoint struct {
	marks
	roster roster
}

func (c checkpoint) AppendTo(b []byte) []byte {
	b = wire.AppendUints(append(b, tagCheckpoint), c.epoch, c.closed, c.final, uint64(c.horizon))
	return wire.AppendList(wire.AppendBool(b, c.stale), c.roster)
}

func (c checkpoint) String() string { return fmt.Sprintf("checkpoint %+v %v", c.marks, c.roster) }

func readCheckpoint(r *wire.Reader) checkpoint {
	return checkpoint{marks{readReport(r), r.Uvarint("an epoch"), readTime(r), r.Bool("staleness")}, readList(r, readMember)}
}

// records returns the counters that have changed after seq.
func (t *table) records(seq uint64) (records []machine.Record) {
	for seq < t.head {
		var entries []packed
		entries, seq = t.after(seq, recordBytes)
		records = append(records, changes(entries))
	}
	return records
}

// storage is a machine.Summarized.
type storage struct {
	last     checkpoint
	counters table
}

func (s *storage) Add(r machine.Record) error {
	switch r := r.(type) {
	case changes:
		for _, p := range r {
			s.counters.put(p)
		}
	case checkpoint:
		s.last = r
		s.counters.expire(r.horizon)
	default:
		return fmt.Errorf("counters: unknown record %v", r)
	}
	return nil
}

func (s *storage) Records() []machine.Record { return append(s.counters.records(0), s.last) }
func (s *storage) Clone() machine.Durable    { return &storage{s.last, s.counters.clone()} }

func (s *storage) AppendTo(b []byte) []byte {
	entries, _ := s.counters.after(0, math.MaxInt)
	slices.Sort(entries)
	return wire.AppendList(s.last.AppendTo(b), entries)
}

// persist writes what has changed. A crash keeps any prefix of the records. So
// the epoch goes before the counters that were written in it, and the rest of the
// checkpoint goes after those that it depends on.
func (n *Node) persist(out *machine.Output) {
	records := n.counters.records(n.written)
	if early := n.saved; len(records) > 0 && early.epoch != n.epoch {
		early.epoch = n.epoch
		records = slices.Insert(records, 0, machine.Record(early))
	}
	if n.saved.marks != n.marks || !slices.Equal(n.saved.roster, n.roster) {
		n.saved = checkpoint{n.marks, n.roster}
		records = append(records, n.saved)
	}
	if n.written = n.counters.head; len(records) > 0 {
		out.Persist(n.journal.Next(), records...)
	}
}
