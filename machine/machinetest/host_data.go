package machinetest

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// role is what a token stands for.
type role uint8

const (
	recordRole role = iota
	compactionRole
	messageRole
	commandRole
	replyRole
	requestRole
	timerRole
)

var roleNames = [...]string{"record", "compaction record", "message", "command", "reply", "request", "timer"}

// token is all the data that the probe exchanges with a host. The monitor
// looks up what it means.
type token struct {
	role   role
	number uint64
}

// trailer ends each encoding, with bytes that break a storage made for text.
const trailer = "\n\x00\xff"

func (t token) AppendTo(b []byte) []byte {
	b = append(b, byte(t.role))
	b = binary.BigEndian.AppendUint64(b, t.number)
	return append(b, trailer...)
}

func (t token) String() string { return fmt.Sprintf("%s %d", roleNames[t.role], t.number) }

// compaction is a record at which a host may rewrite its log.
type compaction struct{ token }

// Compacts implements machine.Compaction.
func (compaction) Compacts() {}

// probeCodec is the machine.Codec of the probe.
type probeCodec struct{}

func (probeCodec) DecodeMessage(b []byte) (machine.Message, error) {
	if t, ok := decodeToken(b, messageRole); ok {
		return t, nil
	}
	return nil, fmt.Errorf("machinetest: not a message of the probe: %d bytes, starting with %.16x", len(b), b)
}

func (probeCodec) DecodeRecord(b []byte) (machine.Record, error) {
	if t, ok := decodeToken(b, recordRole); ok {
		return t, nil
	}
	if t, ok := decodeToken(b, compactionRole); ok {
		return compaction{t}, nil
	}
	return nil, fmt.Errorf("machinetest: not a record of the probe: %d bytes, starting with %.16x", len(b), b)
}

func decodeToken(b []byte, r role) (token, bool) {
	const trailerAt = 1 + 8 // after the role and the number
	if len(b) < trailerAt || role(b[0]) != r || string(b[trailerAt:]) != trailer {
		return token{}, false
	}
	return token{r, binary.BigEndian.Uint64(b[1:])}, true
}

// probeStorage is the machine.Durable of the probe. It keeps the number of
// every record, so that recovery shows which one is missing.
type probeStorage struct{ numbers []uint64 }

func (s *probeStorage) Add(r machine.Record) error {
	switch r := r.(type) {
	case token:
		s.numbers = append(s.numbers, r.number)
	case compaction:
		s.numbers = append(s.numbers, r.number)
	default:
		return fmt.Errorf("machinetest: %v is not a record of the probe: decode records with HostEnv.Codec", r)
	}
	return nil
}

func (s *probeStorage) Clone() machine.Durable { return &probeStorage{slices.Clone(s.numbers)} }

func (s *probeStorage) AppendTo(b []byte) []byte {
	for _, number := range s.numbers {
		b = binary.AppendUvarint(b, number)
	}
	return b
}

// Records implements machine.Summarized.
func (s *probeStorage) Records() []machine.Record {
	var records []machine.Record
	for _, number := range s.numbers {
		records = append(records, token{recordRole, number})
	}
	return records
}
