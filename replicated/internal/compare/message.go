package compare

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
)

// maxParts is how many digests a response has at most, unless it is one to an inquiry.
const maxParts = 16

// message is how nodes announce their versions and compare their results and
// states.
type message struct {
	Announcement
	// serial numbers the sender's messages. A request calls for a response, whose
	// echo is the request's serial. A message that is neither only announces.
	serial, echo uint64
	request      bool
	// A request is for the digests of the results in (from, to]. The response has
	// the part of that range that its sender knows, divided into equal parts.
	from, to uint64
	digests  []uint64
	// loose has the digests of the loose hashes. It may be nil if it would equal digests.
	loose []uint64
	// loaded is the sender's comparer.loaded, if the digests cover results up to there.
	// Otherwise it is 0. Only a message with loose has it.
	loaded uint64
	// vote means that the range is one index at which two nodes are known to differ.
	vote bool
}

// Announcement is what every message reports about its sender.
type Announcement struct {
	// Epoch changes when the application's state is replaced, by a restart or by
	// a snapshot. It is never 0 in a message.
	Epoch uint64
	// Version is that of the application.
	Version uint64
	// Diverged is the index at which a majority has contradicted the sender, or 0.
	Diverged uint64
	// Passed means that the sender starts no digest at this index or before.
	Passed uint64
	// Cold means that the sender is a standby that applies nothing unless it is read.
	Cold  bool
	State StateDigest

	// voters is a hash of the voters that the sender knows.
	voters uint64
	// last is the index of the last result.
	last uint64
}

// Announced is false for a peer from which no message has arrived.
func (a Announcement) Announced() bool { return a.Epoch != 0 }

// StateDigest is the result of hashing the state at an index. While the node is
// hashing, Digest and Problem are empty.
type StateDigest struct {
	Index           uint64
	Digest, Problem string
}

// Hashing reports whether the node has begun to hash, and has not finished.
func (s StateDigest) Hashing() bool { return s.Index != 0 && s.Digest == "" && s.Problem == "" }

// part returns the range of a response's digest.
func (m *message) part(i int) (from, to uint64) {
	size := m.to - m.from
	parts := uint64(len(m.digests))
	from = m.from + size*uint64(i)/parts
	to = m.from + size*uint64(i+1)/parts
	return from, to
}

// pair returns both digests of a part.
func (m *message) pair(i int) resulthash.Pair {
	return resulthash.Pair{Exact: m.digests[i], Loose: m.looseDigests()[i]}
}

// hasLoaded reports whether the sender has read the hash of a result from its disk,
// instead of computing it.
func (m *message) hasLoaded(index uint64) bool { return index <= m.loaded }

func (m *message) looseDigests() []uint64 {
	if m.loose == nil {
		return m.digests
	}
	return m.loose
}

func (m *message) encode() string {
	b := wire.AppendUints(nil,
		m.Epoch, m.Version, m.voters, m.last, m.Diverged, m.Passed, m.State.Index,
		m.serial, m.echo, m.from, m.to)
	b = append(b, wire.Bit(m.Cold), wire.Bit(m.request), wire.Bit(m.vote))
	b = wire.AppendString(b, m.State.Digest)
	b = wire.AppendString(b, m.State.Problem)
	b = wire.AppendUintList(b, m.digests)
	b = wire.AppendUints(b, m.loose...)
	if m.loaded != 0 {
		b = wire.AppendUints(b, m.loaded)
	}
	return string(b)
}

func decode(text string) (message, error) {
	var m message
	r := wire.OfString(text)
	numbers := []*uint64{
		&m.Epoch, &m.Version, &m.voters, &m.last, &m.Diverged, &m.Passed, &m.State.Index,
		&m.serial, &m.echo, &m.from, &m.to,
	}
	for _, number := range numbers {
		*number = r.Uvarint("a number")
	}
	m.Cold = r.Bool("the cold flag")
	m.request = r.Bool("the request flag")
	m.vote = r.Bool("the vote flag")
	m.State.Digest = r.String("the state's digest")
	m.State.Problem = r.String("the problem")
	for range r.AtMost("the number of digests", maxRecalled) {
		m.digests = append(m.digests, r.Uvarint("a digest"))
	}
	if r.More() {
		for range m.digests {
			m.loose = append(m.loose, r.Uvarint("a loose digest"))
		}
	}
	if len(m.loose) > 0 && r.More() {
		m.loaded = r.Uvarint("the last stored result")
	}
	m, err := wire.Finish(r, "replicated: note", m)
	if err != nil {
		return m, err
	}
	// Each digest covers at least one index.
	validRange := m.from <= m.to && uint64(len(m.digests)) <= m.to-m.from
	if !m.Announced() || !validRange {
		return m, fmt.Errorf("replicated: invalid note: epoch %d, %d digests of the range (%d, %d]",
			m.Epoch, len(m.digests), m.from, m.to)
	}
	return m, nil
}
