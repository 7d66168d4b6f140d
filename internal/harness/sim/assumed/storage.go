package assumed

import (
	"bytes"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Storage has what the log of one group has acknowledged, and what it may have besides.
type Storage struct {
	// Durable has the acknowledged records.
	Durable machine.Durable
	pending []batch
}

type batch struct {
	seq     machine.Seq
	records []machine.Record
}

// Wrote adds a batch that is in flight.
func (s *Storage) Wrote(seq machine.Seq, records []machine.Record) {
	s.pending = append(s.pending, batch{seq, slices.Clone(records)})
}

// Persisted makes all batches up to one durable.
func (s *Storage) Persisted(seq machine.Seq) {
	for len(s.pending) > 0 && s.pending[0].seq <= seq {
		for _, r := range s.pending[0].records {
			add(s.Durable, r)
		}
		s.pending = s.pending[1:]
	}
}

// Synced reports whether no batch is in flight.
func (s *Storage) Synced() bool { return len(s.pending) == 0 }

// Explains reports whether a state is the durable one with a prefix of the pending records.
func (s *Storage) Explains(recovered machine.Durable) bool {
	want, state := recovered.AppendTo(nil), s.Durable.Clone()
	for _, b := range s.pending {
		for _, r := range b.records {
			if bytes.Equal(want, state.AppendTo(nil)) {
				return true
			}
			add(state, r)
		}
	}
	return bytes.Equal(want, state.AppendTo(nil))
}

func add(storage machine.Durable, r machine.Record) {
	if err := storage.Add(r); err != nil {
		panic(err) // the host adds the same record, and panics too
	}
}
