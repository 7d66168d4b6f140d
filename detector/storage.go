package detector

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Life is the record that a process writes when it starts. Number is the
// restart counter, which increases with every start.
type Life struct{ Number uint32 }

func (r Life) String() string { return fmt.Sprintf("life %d", r.Number) }

// AppendTo appends the canonical encoding to b.
func (r Life) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(r.Number)) }

// Storage is a member's durable state: its restart counter.
type Storage struct{ life uint32 }

// Life returns the restart counter, or 0 before the first start.
func (s *Storage) Life() uint32 { return s.life }

// Add implements machine.Durable.
func (s *Storage) Add(r machine.Record) error {
	life, ok := r.(Life)
	if !ok || life.Number <= s.life {
		return fmt.Errorf("detector: %v follows life %d, expected a higher restart counter", r, s.life)
	}
	s.life = life.Number
	return nil
}

// Clone implements machine.Durable.
func (s *Storage) Clone() machine.Durable { c := *s; return &c }

// AppendTo appends the canonical encoding to b.
func (s *Storage) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(s.life)) }

// Records implements machine.Summarized.
func (s *Storage) Records() []machine.Record {
	if s.life == 0 {
		return nil
	}
	return []machine.Record{Life{s.life}}
}
