package kvtest

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

type (
	// Log is a message with the commands of the log, from the first one on.
	Log struct{ Commands []string }
	// Snapshot is a state with the index up to which it has applied the log. It is
	// a message, a record, and by its pointer the storage of a node.
	Snapshot struct {
		Index int
		Data  string
	}
)

func (m Log) String() string {
	return fmt.Sprintf("log of %d commands (%08x)", len(m.Commands), crc32.ChecksumIEEE(m.AppendTo(nil)))
}

func (s Snapshot) String() string {
	return fmt.Sprintf("snapshot at %d (%08x)", s.Index, crc32.ChecksumIEEE([]byte(s.Data)))
}

// The first bytes of messages.
const tagLog, tagSnapshot = 'l', 's'

// AppendTo appends the canonical encoding.
func (m Log) AppendTo(to []byte) []byte { return appendTexts(append(to, tagLog), m.Commands...) }

// AppendTo appends the canonical encoding.
func (s Snapshot) AppendTo(to []byte) []byte {
	return wire.AppendString(binary.AppendUvarint(append(to, tagSnapshot), uint64(s.Index)), s.Data)
}

// Add implements machine.Durable.
func (s *Snapshot) Add(r machine.Record) error {
	next, ok := r.(Snapshot)
	if !ok {
		return fmt.Errorf("kvtest: the record is %v, expected a snapshot", r)
	}
	*s = next
	return nil
}

// Clone implements machine.Durable.
func (s Snapshot) Clone() machine.Durable { return &s }

func appendTexts(to []byte, all ...string) []byte { return wire.AppendStrings(to, all) }

// Codec decodes messages and records.
type Codec struct{}

// DecodeMessage implements machine.Codec.
func (Codec) DecodeMessage(encoded []byte) (machine.Message, error) {
	r := wire.NewReader(encoded)
	var m machine.Message
	switch tag := r.Byte("kind of message"); tag {
	case tagLog:
		commands := make([]string, r.Count("number of commands"))
		for i := range commands {
			commands[i] = r.String("command")
		}
		m = Log{commands}
	case tagSnapshot:
		m = Snapshot{int(r.Uvarint("index")), r.String("data")}
	default:
		r.Fail("the message begins with %q, expected %q or %q", tag, tagLog, tagSnapshot)
	}
	return m, r.End()
}

// DecodeRecord implements machine.Codec.
func (c Codec) DecodeRecord(encoded []byte) (machine.Record, error) { return c.DecodeMessage(encoded) }

// wish is a request to take an action.
type wish struct {
	action machine.Action
	// name is that of a command, and at an index of the log or a revision.
	name string
	at   int
}

func (w wish) String() string {
	if w.name != "" {
		return w.name
	}
	return fmt.Sprintf("%s at %d", strings.ToLower(string(w.action)), w.at)
}

func (w wish) AppendTo(to []byte) []byte { return wire.AppendString(to, w.String()) }

// told is the result of a wish.
type told struct {
	outcome kv.Outcome
	// revision is that of the answer, or of the compaction that has passed a watcher.
	revision uint64
	// pairs are all that are there, after a command and for a read.
	pairs   []kv.Pair
	changes []kv.Change
}

var outcomes = map[kv.Outcome]string{
	kv.Done: "done", kv.Otherwise: "otherwise", kv.Compacted: "compacted", kv.Future: "future", kv.NoLease: "no lease", kv.LeaseExists: "lease exists",
}

func (t told) String() string {
	if t.changes != nil {
		return fmt.Sprintf("changes %v", t.changes)
	}
	return fmt.Sprintf("%s at revision %d %v", outcomes[t.outcome], t.revision, t.pairs)
}

func (t told) AppendTo(to []byte) []byte {
	results := []kv.Result{{Pairs: t.pairs}}
	for _, c := range t.changes {
		results = append(results, kv.Result{Count: c.Revision, Pairs: c.Pairs})
	}
	return wire.AppendString(to, kv.Answer{Outcome: t.outcome, Revision: t.revision, Results: results}.Encode())
}

// repeat is the timer after which the log is sent again.
type repeat struct{}

func (repeat) String() string            { return "repeat" }
func (repeat) AppendTo(to []byte) []byte { return append(to, 'r') }
