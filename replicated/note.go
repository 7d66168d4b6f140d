package replicated

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm"
)

// note is the message by which nodes announce their versions and compare their
// results and states. It travels as the result of an answer with ID 0, which
// nodes of 20c9781 ignore.
type note struct {
	announcement
	// serial numbers the sender's notes. A request asks for a response, whose
	// echo is the request's serial. A note that is neither only announces.
	serial, echo uint64
	request      bool
	// A request asks for the digests of the results in (from, to]. The response
	// has the part of that range that its sender knows, divided into equal parts.
	// A vote is about one index at which two nodes are known to differ.
	from, to uint64
	digests  []uint64
	vote     bool
}

// announcement is what every note reports about its sender.
type announcement struct {
	// epoch changes when the application's state is replaced, by a restart or by
	// a snapshot. It is never 0.
	epoch   uint64
	version uint64
	// voters is a hash of the voters that the sender knows.
	voters uint64
	// last is the index of the last result.
	last uint64
	// diverged is the index at which a majority has contradicted the sender, or 0.
	diverged uint64
	// passed means that the sender starts no digest at this index or before.
	passed uint64
	cold   bool
	state  stateDigest
}

// stateDigest is the result of hashing the state at an index. While the node is
// hashing, digest and problem are empty.
type stateDigest struct {
	index           uint64
	digest, problem string
}

func (s stateDigest) hashing() bool { return s.index != 0 && s.digest == "" && s.problem == "" }

// noteFormat is the sequence number of an answer that carries a note. It stands
// for the encoding and for the hash functions. Notes of other formats are ignored.
const noteFormat = 1

// maxParts is how many digests a response has at most.
const maxParts = 16

func (m note) answer() answer {
	b := wire.AppendUints(nil, m.epoch, m.version, m.voters, m.last, m.diverged, m.passed, m.state.index, m.serial, m.echo, m.from, m.to)
	b = append(b, wire.Bit(m.cold), wire.Bit(m.request), wire.Bit(m.vote))
	b = wire.AppendUintList(wire.AppendString(wire.AppendString(b, m.state.digest), m.state.problem), m.digests)
	return answer{outcome: rsm.Outcome{Seq: noteFormat, Result: string(b)}}
}

func decodeNote(text string) (m note, err error) {
	r := wire.OfString(text)
	for _, field := range []*uint64{&m.epoch, &m.version, &m.voters, &m.last, &m.diverged, &m.passed, &m.state.index, &m.serial, &m.echo, &m.from, &m.to} {
		*field = r.Uvarint("a number")
	}
	m.cold, m.request, m.vote = r.Bool("the cold flag"), r.Bool("the request flag"), r.Bool("the vote flag")
	m.state.digest, m.state.problem = r.String("the state's digest"), r.String("the problem")
	for range r.AtMost("the number of digests", maxParts) {
		m.digests = append(m.digests, r.Uvarint("a digest"))
	}
	if m, err = wire.Finish(r, "replicated: note", m); err == nil && (m.epoch == 0 || m.from > m.to || uint64(len(m.digests)) > m.to-m.from) {
		err = fmt.Errorf("replicated: invalid note: epoch %d, %d digests of the range (%d, %d]", m.epoch, len(m.digests), m.from, m.to)
	}
	return m, err
}
