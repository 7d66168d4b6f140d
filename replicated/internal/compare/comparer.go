package compare

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm/replog"
)

// comparer compares a node's results and state with those of its peers. It is
// deterministic, and tolerates lost, duplicated and reordered messages.
//
// In each round, the node requests from every peer the digests of the results that
// the two have not compared yet. If a part differs, it requests the digests of that
// part, until one index remains. Then all peers vote on that index.
//
// Only the responses to requests of the current round count. Otherwise the votes
// of two nodes that were wrong at different times could add up to a majority.
type comparer struct {
	id        machine.NodeID
	self      Announcement
	hashes    resulthash.Window
	members   replog.Membership
	peers     []*peer // the other members that apply entries, sorted by ID
	neighbors Neighbors
	// serial is that of the last message sent. roundStart and epochStart are what
	// it was when the current round and the current epoch began.
	serial, roundStart, epochStart uint64
	// stored is the index up to which the state is in a snapshot, or is about to be.
	stored uint64
	// loaded is the index of the snapshot or database from which the node has continued. It
	// has computed only the later results.
	loaded uint64
	// verdict is set once a majority has contradicted this node.
	verdict  *Verdict
	transmit func(to machine.NodeID, text string)
	// recall is Config.Recall, and inquiries are the calls of Monitor.Inquire that wait.
	recall    func(after uint64, limit int) (from uint64, hashes []uint64)
	inquiries []*inquiry
}

// Neighbors are the members with which a node compares its results regularly. The
// zero value has all members.
type Neighbors struct {
	// Sparse means that Has selects the neighbors.
	Sparse bool
	Has    func(id machine.NodeID, learner bool) bool
}

// peer is what a comparer knows about another node.
type peer struct {
	id      machine.NodeID
	learner bool
	// Announcement is the latest one, or zero. It came in the message with this
	// serial. echo is the latest request that the peer has responded to.
	Announcement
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
	// firstIsLoaded means that one of the nodes has not computed its result at first.
	firstIsLoaded bool
	// finished is the latest request whose response has shown no difference.
	finished uint64
	// logsDiffer means that the commands differ at some index.
	logsDiffer bool
	// votes has the peer's hashes of disputed indexes, from the current round.
	votes map[uint64]resulthash.Pair
}

// newComparer returns a comparer. random must differ from start to start.
func newComparer(
	id machine.NodeID, version, window, random uint64, transmit func(machine.NodeID, string),
) *comparer {
	// Epochs and serials are never 0, and need room to grow.
	first := random>>2 | 1
	return &comparer{
		id:         id,
		self:       Announcement{Epoch: first, Version: version},
		hashes:     resulthash.NewWindow(window),
		serial:     first,
		roundStart: first,
		epochStart: first,
		transmit:   transmit,
	}
}

// setMembers replaces the members. It keeps what is known about those that stay.
func (c *comparer) setMembers(m replog.Membership) {
	var peers []*peer
	c.self.voters = 0
	for _, member := range slices.Concat(m.Members, m.Outgoing) {
		if member.Kind == replog.Voter {
			c.self.voters = resulthash.Mix(c.self.voters ^ uint64(member.ID))
		}
		if member.Kind == replog.Witness || member.ID == c.id {
			continue
		}
		// During a change, a member can be in both lists.
		if slices.ContainsFunc(peers, func(p *peer) bool { return p.id == member.ID }) {
			continue
		}
		peers = append(peers, cmp.Or(c.peer(member.ID), &peer{id: member.ID}))
	}
	slices.SortFunc(peers, func(a, b *peer) int { return cmp.Compare(a.id, b.id) })
	for _, p := range peers {
		member, found := replog.Find(m.Members, p.id)
		p.learner = found && member.Kind == replog.Learner
	}
	c.members = m
	c.peers = peers
}

// peer returns nil for this node, for a witness, and for a node that is no member.
func (c *comparer) peer(id machine.NodeID) *peer {
	i, found := slices.BinarySearchFunc(c.peers, id, func(p *peer, id machine.NodeID) int {
		return cmp.Compare(p.id, id)
	})
	if !found {
		return nil
	}
	return c.peers[i]
}

func (c *comparer) isNeighbor(p *peer) bool {
	return !c.neighbors.Sparse || c.neighbors.Has(p.id, p.learner)
}

// restored begins a new epoch, after the state was replaced by that at index.
func (c *comparer) restored(index uint64) {
	c.self.Epoch++
	c.self.Passed = index
	c.loaded = index
	c.epochStart = c.serial
	c.stored = max(c.stored, index)
	c.hashes.Clear()
	for _, p := range c.peers {
		p.comparison = comparison{}
	}
}

// newRound begins a round, without sending anything.
func (c *comparer) newRound() {
	c.roundStart = c.serial
	for _, p := range c.peers {
		p.votes = nil
	}
}

// requestOpen sends requests about all that is still open. Once all peers have
// responded and agree, it sends nothing.
func (c *comparer) requestOpen() {
	var disputed []uint64
	for _, p := range c.peers {
		if !c.isNeighbor(p) {
			// The voters decide about the state, even those that are no neighbors.
			if !p.learner && c.awaitsDigest(p) {
				c.requestRange(p)
			}
			continue
		}
		responded := p.echo > c.epochStart
		if !responded || p.next < c.hashes.Last() || c.awaitsDigest(p) {
			c.requestRange(p)
		}
		// If a majority has contradicted the peer, the dispute is settled.
		if p.Diverged == 0 {
			disputed = append(disputed, p.first, p.latest)
		}
	}
	slices.Sort(disputed)
	for _, index := range slices.Compact(disputed) {
		c.requestVotes(index)
	}
}

// awaitsDigest reports whether this node has a digest of its state, and the peer
// may still announce one to compare it with.
func (c *comparer) awaitsDigest(p *peer) bool {
	own := c.self.State
	return own.Digest != "" && (p.Passed < own.Index || p.State.Hashing())
}

// poll sends a request to all peers, whether or not anything is open.
func (c *comparer) poll() {
	for _, p := range c.peers {
		c.requestRange(p)
	}
}

func (c *comparer) requestRange(p *peer) {
	m := message{request: true, from: max(p.next, c.hashes.Base()), to: c.hashes.Last()}
	// Narrow down a known difference first.
	if p.limit > m.from {
		m.to = p.limit
	}
	c.send(p.id, m)
}

func (c *comparer) requestVotes(index uint64) {
	if c.verdict != nil {
		return
	}
	// The index has left the window, or is 0 for no dispute.
	if !c.hashes.Has(index-1, index) {
		return
	}
	for _, p := range c.peers {
		if !p.learner || c.isNeighbor(p) {
			c.send(p.id, message{request: true, vote: true, from: index - 1, to: index})
		}
	}
}

// send adds this node's announcement and the next serial to a message, and sends it.
func (c *comparer) send(to machine.NodeID, m message) {
	c.serial++
	c.self.last = c.hashes.Last()
	m.Announcement = c.self
	m.serial = c.serial
	c.transmit(to, m.encode())
}

// receive handles a message, and reports whether it has news about a peer.
func (c *comparer) receive(from machine.NodeID, m message) (news bool) {
	// Any node gets a response, because this node's members may be out of date.
	if m.request {
		c.respond(from, m)
	}
	c.receiveAnswer(from, m)
	p := c.peer(from)
	if p == nil {
		return false
	}
	if m.Epoch == p.Epoch && m.serial <= p.serial {
		return false // duplicated or overtaken
	}
	if m.Epoch != p.Epoch {
		// The earlier comparison was with a state that has been replaced.
		p.comparison = comparison{}
	}
	news = p.Announcement != m.Announcement
	p.Announcement = m.Announcement
	p.serial = m.serial
	c.checkState()
	c.receiveResponse(p, m)
	return news
}

func (c *comparer) respond(requester machine.NodeID, request message) {
	if c.answerFromRecord(requester, request) {
		return
	}
	m := message{echo: request.serial, vote: request.vote}
	from := max(request.from, c.hashes.Base())
	to := min(request.to, c.hashes.Last())
	if from < to {
		m.from = from
		m.to = to
		m.digests = make([]uint64, min(to-from, maxParts))
		for i := range m.digests {
			pair := c.hashes.Pair(m.part(i))
			m.digests[i] = pair.Exact
			m.loose = append(m.loose, pair.Loose)
		}
	}
	switch {
	case from < min(to, c.loaded):
		m.loaded = c.loaded
	case slices.Equal(m.loose, m.digests):
		m.loose = nil
	}
	c.send(requester, m)
}

func (c *comparer) receiveResponse(p *peer, m message) {
	if m.echo > c.serial {
		return // a response to an earlier process
	}
	p.echo = max(p.echo, m.echo)
	if m.echo <= max(c.roundStart, c.epochStart) {
		return // no response, or one to an earlier round or epoch
	}
	if m.vote {
		c.receiveVote(p, m)
	} else {
		c.compareDigests(p, m)
	}
}

// compareDigests compares the digests of a response with this node's, up to the
// first that differs.
func (c *comparer) compareDigests(p *peer, m message) {
	narrowed := p.limit != 0
	p.limit = 0
	for i := range m.digests {
		from, to := m.part(i)
		if to <= p.next {
			continue // compared before
		}
		if !c.hashes.Has(from, to) {
			continue // the window has moved on since the request
		}
		digest, own := m.pair(i), c.hashes.Pair(from, to)
		if digest.Same(own) {
			p.next = to
			p.matched = to
			continue
		}
		if to-from > 1 {
			// The response divides this part further.
			p.next = max(p.next, from)
			p.limit = to
			c.requestRange(p)
			return
		}
		if c.mayBeRespelled(to, own, digest, m) {
			// Only the spelling may differ, and that must stop no node.
			p.next = to
			p.matched = to
			continue
		}
		if resulthash.CommandsDiffer(digest.Exact, own.Exact) {
			p.logsDiffer = true
		}
		if p.first == 0 {
			p.first = to
			p.firstIsLoaded = to <= c.loaded || m.hasLoaded(to)
		}
		p.latest = to
		// Many of the following results differ too. One in each round is enough.
		p.next = c.hashes.Last()
		c.requestVotes(to)
		return
	}
	// A range differs in both digests if some of its results agree only in their exact
	// hashes, and others only in their loose ones. The results after it are still open.
	if narrowed {
		c.requestRange(p)
		return
	}
	p.finished = m.echo
}

// agreed returns the last index up to which the comparison has found no difference.
func (c *comparison) agreed() uint64 {
	if c.first != 0 {
		return c.first - 1
	}
	return c.matched
}

// compared returns the last index up to which a majority of the voters, which
// may include this node, has been compared with this node without a difference.
func (c *comparer) compared() (index uint64) {
	agreed := func(id machine.NodeID) uint64 {
		if p := c.peer(id); p != nil {
			return p.agreed()
		}
		return c.hashes.Last()
	}
	for _, m := range c.members.Members {
		candidate := agreed(m.ID)
		if m.Kind == replog.Learner || candidate <= index {
			continue
		}
		if Majority(c.members, func(id machine.NodeID) bool { return agreed(id) >= candidate }) {
			index = candidate
		}
	}
	return index
}

// confirmed is like compared, but for all neighbors.
func (c *comparer) confirmed() uint64 {
	index := c.hashes.Last()
	for _, p := range c.peers {
		if c.isNeighbor(p) {
			index = min(index, p.agreed())
		}
	}
	return index
}
