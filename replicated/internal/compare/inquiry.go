package compare

import (
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// An inquiry requests the hashes of a few results that the requester does not have yet.
// It is a request with one digest, which has no meaning. Releases up to 234cdcbd ignore
// that digest, and respond from their window. Later ones prefer Config.Recall.
//
// Both messages have the flag of a vote, which keeps the response out of the comparison
// of ranges.

// Answer is a node's response to an inquiry. The zero value covers no index.
type Answer struct {
	// Reached is an index up to which the node has applied the log.
	Reached uint64
	// Index is the first that was requested.
	Index uint64
	// Hashes are those of the results after the index From.
	From   uint64
	Hashes []uint64
}

// Covers reports whether the inquiry was for an index.
func (a Answer) Covers(index uint64) bool {
	return a.Index != 0 && a.Index <= index && index < a.Index+maxParts
}

// Hash returns the node's hash of a result, or 0 if it has none.
func (a Answer) Hash(index uint64) uint64 {
	if index <= a.From || index > a.From+uint64(len(a.Hashes)) {
		return 0
	}
	return a.Hashes[index-a.From-1]
}

// inquiry is a call of Inquire that waits.
type inquiry struct {
	index uint64
	// serials has the request to each node.
	serials map[machine.NodeID]uint64
	answers map[machine.NodeID]Answer
}

// Inquire requests the hashes of the results from index on. It returns the answers that
// arrive within an election timeout. The nodes need not be known members. Only one
// goroutine may call it.
func (m *Monitor) Inquire(ids []machine.NodeID, index uint64) map[machine.NodeID]Answer {
	q := &inquiry{index: index, serials: map[machine.NodeID]uint64{}, answers: map[machine.NodeID]Answer{}}
	timeout := m.rt.NewTimer(m.config.ElectionTimeout)
	defer timeout.Stop()

	c := m.lock()
	defer m.mu.Unlock()
	c.inquiry = q
	for _, id := range ids {
		// With at most maxParts indexes, each digest of the response is one hash.
		c.send(id, message{request: true, vote: true, from: index - 1, to: index - 1 + maxParts, digests: []uint64{0}})
		q.serials[id] = c.serial
	}
	for waiting := true; waiting && len(q.answers) < len(ids); {
		changed := m.changed.Next(m.rt)
		m.mu.Unlock()
		select {
		case <-sched.Case(m.rt, changed):
		case <-sched.Case(m.rt, timeout.C):
			waiting = false
		case <-sched.Wait(m.rt, m.config.Stopped):
			waiting = false
		}
		m.mu.Lock()
	}
	c.inquiry = nil
	return q.answers
}

// receiveAnswer records a message if it is the response to the current inquiry.
func (c *comparer) receiveAnswer(from machine.NodeID, m message) {
	q := c.inquiry
	if q == nil || m.echo == 0 || q.serials[from] != m.echo {
		return
	}
	q.answers[from] = Answer{Reached: max(m.last, m.Passed), Index: q.index, From: m.from, Hashes: m.digests}
}

// answerFromRecord responds to an inquiry, unless the record has nothing about it.
func (c *comparer) answerFromRecord(requester machine.NodeID, request message) bool {
	isInquiry := len(request.digests) > 0
	if !isInquiry || c.recall == nil {
		return false
	}
	hashes := c.recall(request.from, maxParts)
	if len(hashes) == 0 {
		return false
	}
	// A single digest would count as a vote, but these need not be the current results.
	digests := make([]uint64, maxParts)
	copy(digests, hashes)
	c.send(requester, message{
		echo: request.serial, vote: true, from: request.from, to: request.from + maxParts, digests: digests,
	})
	return true
}
