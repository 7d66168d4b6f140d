package compare

import (
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// An inquiry requests the hashes of results that the requester does not have yet. It is
// a request with one digest, which has no meaning. A node responds with up to
// maxRecalled hashes from Config.Recall, or else with maxParts from its window.
//
// Both messages have the flag of a vote, which keeps the response out of the comparison
// of ranges.

const maxRecalled = 4096

func (m *message) isInquiry() bool { return m.request && len(m.digests) > 0 }

// Answer is a node's response to an inquiry. The zero value covers no index.
type Answer struct {
	// Reached is an index up to which the node has applied the log.
	Reached uint64
	// Index is the first that was requested.
	Index uint64
	// Hashes are those of the results after the index From. They may be loose ones.
	From   uint64
	Hashes []uint64
}

// Covers reports whether the node has responded about an index.
func (a Answer) Covers(index uint64) bool {
	if a.Index == 0 || index < a.Index {
		return false
	}
	return index < a.Index+maxParts || index <= a.From+uint64(len(a.Hashes))
}

// End returns the last index of Hashes, without the padding of a single hash.
func (a Answer) End() uint64 {
	end := a.From + uint64(len(a.Hashes))
	if len(a.Hashes) > 0 && end > a.Reached && a.Hash(end) == 0 {
		return end - 1
	}
	return end
}

// Full reports whether the node's record may go on. It is false for the short answers
// from a window, which are not worth a round trip each.
func (a Answer) Full() bool { return len(a.Hashes) == maxRecalled }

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
// arrive within an election timeout. The nodes need not be known members.
func (m *Monitor) Inquire(ids []machine.NodeID, index uint64) map[machine.NodeID]Answer {
	return m.finishInquiry(m.beginInquiry(ids, index, true), false)
}

// InquireCurrent is Inquire for the results that have led to the nodes' current states.
// Those differ from the recorded ones after a change of the build.
func (m *Monitor) InquireCurrent(ids []machine.NodeID, index uint64) map[machine.NodeID]Answer {
	return m.finishInquiry(m.beginInquiry(ids, index, false), false)
}

// InquireMembers is Inquire, but does not wait for members that have left.
func (m *Monitor) InquireMembers(ids []machine.NodeID, index uint64) map[machine.NodeID]Answer {
	return m.finishInquiry(m.beginInquiry(ids, index, true), true)
}

// InquireLeader is InquireMembers for one node.
func (m *Monitor) InquireLeader(leader machine.NodeID, index uint64) (_ Answer, responded bool) {
	answer, responded := m.InquireMembers([]machine.NodeID{leader}, index)[leader]
	return answer, responded
}

// finishInquiry waits for the answers. With mayLeave, it does not wait for nodes that have left.
func (m *Monitor) finishInquiry(q *inquiry, mayLeave bool) map[machine.NodeID]Answer {
	m.awaitAnswers(q, mayLeave)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.comparer.inquiries = slices.DeleteFunc(m.comparer.inquiries, func(other *inquiry) bool { return other == q })
	return q.answers
}

func (m *Monitor) beginInquiry(ids []machine.NodeID, index uint64, recorded bool) *inquiry {
	q := &inquiry{index: index, serials: map[machine.NodeID]uint64{}, answers: map[machine.NodeID]Answer{}}
	c := m.lock()
	defer m.mu.Unlock()
	c.inquiries = append(c.inquiries, q)
	// With at most maxParts indexes, each digest from a window is one hash.
	request := message{request: true, vote: true, from: index - 1, to: index - 1 + maxParts}
	if recorded {
		request.digests = []uint64{0}
	}
	for _, id := range ids {
		c.send(id, request)
		q.serials[id] = c.serial
	}
	return q
}

func (m *Monitor) awaitAnswers(q *inquiry, mayLeave bool) {
	timeout := m.rt.NewTimer(m.config.ElectionTimeout)
	defer timeout.Stop()
	for {
		m.mu.Lock()
		silent := q.silent()
		changed := m.changed.Next(m.rt)
		v := m.config.View()
		m.mu.Unlock()
		if mayLeave {
			silent = slices.DeleteFunc(silent, func(id machine.NodeID) bool { return m.hasLeft(id, v) })
		}
		if len(silent) == 0 {
			return
		}
		select {
		case <-sched.Case(m.rt, changed):
		case <-sched.Case(m.rt, v.Changed):
		case <-sched.Case(m.rt, timeout.C):
			return
		case <-sched.Wait(m.rt, m.config.Stopped):
			return
		}
	}
}

// silent returns the nodes that have not answered yet.
func (q *inquiry) silent() (ids []machine.NodeID) {
	for id := range q.serials {
		if _, answered := q.answers[id]; !answered {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids) // for a simulation
	return ids
}

// hasLeft reports whether a node is disconnected, while another one leads. During an election
// there is no one else to ask. And if this node is the successor, a former leader that can
// still respond is its only source.
func (m *Monitor) hasLeft(id machine.NodeID, v View) bool {
	anotherLeads := v.Leader != 0 && v.Leader != id
	return anotherLeads && !m.config.Connections()[id].Connected
}

// receiveAnswer records a message if it is the response to an inquiry.
func (c *comparer) receiveAnswer(from machine.NodeID, m message) {
	for _, q := range c.inquiries {
		if m.echo != 0 && q.serials[from] == m.echo {
			q.answers[from] = Answer{Reached: max(m.last, m.Passed), Index: q.index, From: m.from, Hashes: m.looseDigests()}
		}
	}
}

// answerFromRecord responds to an inquiry, unless the window is the better source.
func (c *comparer) answerFromRecord(requester machine.NodeID, request message) bool {
	if !request.isInquiry() || c.recall == nil {
		return false
	}
	from, hashes := c.recall(request.from, maxRecalled)
	if len(hashes) == 0 {
		return false
	}
	// A database may have hashes from before the record began.
	if from > request.from && c.hashes.Has(request.from, request.from+1) {
		return false
	}
	// A single digest would count as a vote, but these need not be the current results.
	if len(hashes) == 1 {
		hashes = append(hashes, 0)
	}
	to := from + uint64(len(hashes))
	c.send(requester, message{echo: request.serial, vote: true, from: from, to: to, digests: hashes})
	return true
}
