package replicated

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// comparer compares a node's results and state with those of its peers. It is
// deterministic, and tolerates lost, duplicated and reordered notes.
//
// In each round, the node asks every peer for the digests of the results that the
// two have not compared yet. If a part differs, it asks for the digests of that
// part, until one index remains. Then it asks all peers to vote on that index.
//
// Only the responses to requests of the current round count. Otherwise the votes
// of two nodes that were wrong at different times could add up to a majority.
type comparer struct {
	id      machine.NodeID
	self    announcement
	hashes  resultHashes
	members replog.Membership
	peers   []*peer // the other members that apply entries, sorted by ID
	near    neighborhood
	// serial is that of the last note sent. round and began are what it was when
	// the current round and the current epoch began.
	serial, round, began uint64
	// verdict is set once a majority has contradicted this node.
	verdict *DivergedError
	send    func(to machine.NodeID, m note)
}

// peer is what a comparer knows about another node.
type peer struct {
	id      machine.NodeID
	learner bool
	// announcement is the latest one, or zero. It came in the note with this
	// serial. echo is the latest request that the peer has responded to.
	announcement
	serial, echo uint64
	comparison
}

// comparison is the progress with a peer, in the current epochs of both nodes.
type comparison struct {
	// The results up to next need no comparison. If limit is greater, a result in
	// (next, limit] differs. matched is the last result known to be equal.
	next, limit, matched uint64
	// first and latest are indexes at which the results differ, or 0.
	first, latest uint64
	// logs means that the commands differ at some index.
	logs bool
	// votes has the peer's hashes of disputed indexes, from the current round.
	votes map[uint64]uint64
}

// newComparer returns a comparer. random must differ from start to start.
func newComparer(id machine.NodeID, version, window, random uint64, send func(machine.NodeID, note)) *comparer {
	first := random>>2 | 1
	return &comparer{
		id: id, self: announcement{epoch: first, version: version}, hashes: resultHashes{limit: window},
		serial: first, round: first, began: first, send: send,
	}
}

func (c *comparer) setMembers(m replog.Membership) {
	if m.Equal(c.members) {
		return
	}
	var peers []*peer
	c.self.voters = 0
	for _, member := range slices.Concat(m.Members, m.Outgoing) {
		if member.Kind == Voter {
			c.self.voters = mix(c.self.voters ^ uint64(member.ID))
		}
		if member.Kind != Witness && member.ID != c.id && !slices.ContainsFunc(peers, func(p *peer) bool { return p.id == member.ID }) {
			peers = append(peers, cmp.Or(c.peer(member.ID), &peer{id: member.ID}))
		}
	}
	slices.SortFunc(peers, func(a, b *peer) int { return cmp.Compare(a.id, b.id) })
	for _, p := range peers {
		member, _ := replog.Find(m.Members, p.id)
		p.learner = member.ID != 0 && member.Kind == Learner
	}
	c.members, c.peers, c.near = m, peers, newNeighborhood(m, c.id, c.near.leader)
}

// peer returns nil for this node, for a witness, and for a node that is no member.
func (c *comparer) peer(id machine.NodeID) *peer {
	if i, found := slices.BinarySearchFunc(c.peers, id, func(p *peer, id machine.NodeID) int { return cmp.Compare(p.id, id) }); found {
		return c.peers[i]
	}
	return nil
}

// restored begins a new epoch, after the state was replaced by that at index.
func (c *comparer) restored(index uint64) {
	c.self.epoch++
	c.self.passed, c.began = index, c.serial
	c.hashes.clear()
	for _, p := range c.peers {
		p.comparison = comparison{}
	}
}

// newRound begins a round, without sending anything.
func (c *comparer) newRound() {
	c.round = c.serial
	for _, p := range c.peers {
		p.votes = nil
	}
}

// ask sends requests about all that is still open. Once all peers have responded
// and agree, it sends nothing.
func (c *comparer) ask() {
	var disputed []uint64
	for _, p := range c.peers {
		awaited := c.self.state.digest != "" && (p.passed < c.self.state.index || p.state.hashing())
		if !c.near.has(p.id, p.learner) {
			if awaited && !p.learner { // the voters decide about the state
				c.askRange(p)
			}
			continue
		}
		if p.echo <= c.began || p.next < c.hashes.last || awaited {
			c.askRange(p)
		}
		if p.diverged == 0 {
			disputed = append(disputed, p.first, p.latest)
		}
	}
	slices.Sort(disputed)
	for _, index := range slices.Compact(disputed) {
		c.askVotes(index)
	}
}

// poll asks all peers, whether or not anything is open.
func (c *comparer) poll() {
	for _, p := range c.peers {
		c.askRange(p)
	}
}

func (c *comparer) askRange(p *peer) {
	m := note{request: true, from: max(p.next, c.hashes.base), to: c.hashes.last}
	if p.limit > m.from {
		m.to = p.limit
	}
	c.tell(p.id, m)
}

func (c *comparer) askVotes(index uint64) {
	if c.verdict == nil && c.hashes.has(index-1, index) {
		for _, p := range c.peers {
			if !p.learner || c.near.has(p.id, p.learner) {
				c.tell(p.id, note{request: true, vote: true, from: index - 1, to: index})
			}
		}
	}
}

func (c *comparer) tell(to machine.NodeID, m note) {
	c.serial++
	c.self.last = c.hashes.last
	m.announcement, m.serial = c.self, c.serial
	c.send(to, m)
}

// receive handles a note, and reports whether it has news about a peer.
func (c *comparer) receive(from machine.NodeID, m note) (news bool) {
	if m.request {
		c.respond(from, m)
	}
	p := c.peer(from)
	if p == nil || m.epoch == p.epoch && m.serial <= p.serial {
		return false
	}
	if m.epoch != p.epoch {
		p.comparison = comparison{}
	}
	news, p.announcement, p.serial = p.announcement != m.announcement, m.announcement, m.serial
	c.judgeState()
	if m.echo > c.serial { // a response to an earlier process
		return news
	}
	p.echo = max(p.echo, m.echo)
	switch {
	case m.echo <= max(c.round, c.began):
	case !m.vote:
		c.compare(p, m)
	case len(m.digests) == 1 && c.hashes.has(m.to-1, m.to):
		if p.votes == nil {
			p.votes = map[uint64]uint64{}
		}
		p.votes[m.to] = m.digests[0]
		own := c.hashes.digest(m.to-1, m.to)
		p.logs = p.logs || (own^m.digests[0])&commandBits != 0
		judge(c, DivergedError{Index: m.to}, own, func(p *peer) (uint64, bool) {
			hash, voted := p.votes[m.to]
			return hash, voted
		})
	}
	return news
}

func (c *comparer) respond(to machine.NodeID, request note) {
	m := note{echo: request.serial, vote: request.vote}
	if from, to := max(request.from, c.hashes.base), min(request.to, c.hashes.last); from < to {
		m.from, m.to, m.digests = from, to, make([]uint64, min(to-from, maxParts))
		for i := range m.digests {
			m.digests[i] = c.hashes.digest(m.part(i))
		}
	}
	c.tell(to, m)
}

// part returns the range of a response's digest.
func (m *note) part(i int) (from, to uint64) {
	size, parts := m.to-m.from, uint64(len(m.digests))
	return m.from + size*uint64(i)/parts, m.from + size*uint64(i+1)/parts
}

// compare compares the digests of a response with this node's.
func (c *comparer) compare(p *peer, m note) {
	p.limit = 0
	for i, digest := range m.digests {
		switch from, to := m.part(i); {
		case to <= p.next || !c.hashes.has(from, to):
		case digest == c.hashes.digest(from, to):
			p.next, p.matched = to, to
		case to-from > 1:
			p.next, p.limit = max(p.next, from), to
			c.askRange(p)
			return
		default:
			// Many of the following results differ too. One in each round is enough.
			p.logs = p.logs || (digest^c.hashes.digest(from, to))&commandBits != 0
			p.first, p.latest, p.next = cmp.Or(p.first, to), to, c.hashes.last
			c.askVotes(to)
			return
		}
	}
}

// judgeState compares the digests of the state. A node hashes its state at an
// index at most once, so digests of the same index are never stale.
func (c *comparer) judgeState() {
	if own := c.self.state; own.digest != "" {
		judge(c, DivergedError{Index: own.index, State: true}, own.digest, func(p *peer) (string, bool) {
			return p.state.digest, c.canCompare(p)
		})
	}
}

// canCompare reports whether a peer's digest of the state must equal this node's.
// Another version of the application may write the same state differently.
func (c *comparer) canCompare(p *peer) bool {
	own := c.self.state
	return own.digest != "" && p.state.digest != "" && p.state.index == own.index && p.version == c.self.version
}

// judge makes e the verdict if a majority of the voters agrees on a value other
// than own. A node that is catching up knows the voters of the past, so only
// the votes of peers that know the same voters count.
func judge[V comparable](c *comparer, e DivergedError, own V, vote func(*peer) (V, bool)) {
	for _, candidate := range c.peers {
		value, voted := vote(candidate)
		if !voted || value == own || c.verdict != nil {
			continue
		}
		e.Peers, e.Log = nil, false
		for _, p := range c.peers {
			if v, voted := vote(p); voted && v == value && p.voters == c.self.voters {
				e.Peers, e.Log = append(e.Peers, p.id), e.Log || p.logs
			}
		}
		if c.majority(func(id machine.NodeID) bool { return slices.Contains(e.Peers, id) }) {
			verdict := e
			c.verdict, c.self.diverged = &verdict, e.Index
			for _, p := range c.peers {
				c.tell(p.id, note{})
			}
		}
	}
}

// majority reports whether a majority of the voters is in a set: during a
// membership change, of both the old and the new voters. Witnesses do not count.
func (c *comparer) majority(in func(machine.NodeID) bool) bool {
	of := func(members []Member) bool {
		lead := 0
		for _, m := range members {
			if m.Kind == Voter && in(m.ID) {
				lead++
			} else if m.Kind == Voter {
				lead--
			}
		}
		return lead > 0
	}
	return of(c.members.Members) && (len(c.members.Outgoing) == 0 || of(c.members.Outgoing))
}

// compared returns the last index up to which a majority of the voters, which
// may include this node, has been compared with this node without a difference.
func (c *comparer) compared() (index uint64) {
	matched := func(id machine.NodeID) uint64 {
		if p := c.peer(id); p != nil {
			return p.agreed()
		}
		return c.hashes.last
	}
	for _, m := range c.members.Members {
		if at := matched(m.ID); m.Kind != Learner && at > index && c.majority(func(id machine.NodeID) bool { return matched(id) >= at }) {
			index = at
		}
	}
	return index
}

// confirmed is like compared, but for all neighbors.
func (c *comparer) confirmed() uint64 {
	index := c.hashes.last
	for _, p := range c.peers {
		if c.near.has(p.id, p.learner) {
			index = min(index, p.agreed())
		}
	}
	return index
}

// agreed returns the last index up to which the comparison has found no difference.
func (c *comparison) agreed() uint64 {
	if c.first != 0 {
		return c.first - 1
	}
	return c.matched
}
