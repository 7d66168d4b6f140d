package bft

import "github.com/tenet-go/tenet/machine"

// retransmit repeats the node's status, its votes that no certificate covers,
// and its requests for blocks.
func (s *step) retransmit() {
	s.retransmitting = false
	busy := s.busy()
	for _, id := range s.protocol.config.Nodes {
		if busy || s.unacknowledged(id) {
			s.sendStatus(id, false)
		}
	}
	for i := range s.state.rounds {
		r := &s.state.rounds[i]
		r.fetchIn = max(r.fetchIn, 1) - 1
		for _, v := range r.votes {
			if v.Signer == s.id && r.certs[v.Kind] == nil {
				s.send(v)
			}
		}
	}
}

// sendStatus reports only durable progress, because the peer stops
// retransmitting what a Status acknowledges.
func (s *step) sendStatus(to machine.NodeID, response bool) {
	s.send(Status{s.state.Final().View, s.state.base.View, response}, to)
	s.binding = true
}

// respond handles a peer's request, unless too many responses to that peer wait
// for the disk. The host keeps them in memory, and a request of a few bytes may
// cause many. A correct peer retransmits a request that was dropped.
func (s *step) respond(to machine.NodeID, handle func() bool) bool {
	p := s.peer(to)
	if p.held >= maxHeld || !handle() {
		return false
	}
	if s.journal.Outstanding() > 0 {
		p.held += len(s.out.Sends) + len(s.out.Applies)
	}
	return true
}

// handleStatus sends the next finalizations that the peer lacks and, if these
// reach the end of the log, the certificates of the later views. A false Status
// affects only what its sender receives.
func (s *step) handleStatus(from machine.NodeID, m Status) {
	p := s.peer(from)
	p.final = max(p.final, m.Final)
	if m.Base > s.state.Final().View {
		s.out.Apply(Behind{from}, 0)
	}
	if !m.Response {
		s.sendStatus(from, true)
	}
	if m.Final < s.state.base.View {
		return
	}
	blocks, bytes := 0, 0
	for _, e := range s.state.logFrom(min(m.Final, s.state.Final().View) + 1) {
		blocks, bytes = blocks+1, bytes+e.size()
		if e.finalization != nil {
			s.send(*e.finalization, from)
			if blocks >= catchUpBlocks || bytes >= catchUpSize*s.protocol.config.MaxBlockBytes {
				return
			}
		}
	}
	for _, r := range s.state.rounds {
		for _, c := range r.certs {
			if c != nil && c.View > m.Final {
				s.send(*c, from)
			}
		}
	}
}

// fetch requests the missing blocks. The wait doubles with each request: at a
// constant rate, the copies of a block would fill a slow link.
func (s *step) fetch() {
	for i := range s.state.rounds {
		if r := &s.state.rounds[i]; r.missing() && r.fetchIn == 0 {
			r.fetchEvery = min(max(2*r.fetchEvery, 1), maxFetchPeriods)
			r.fetchIn = r.fetchEvery
			s.send(Fetch{r.certified}, s.sources...)
		}
	}
}

func (s *step) handleFetch(from machine.NodeID, m Fetch) bool {
	b := s.state.round(m.View).block
	if entries := s.state.logFrom(m.View); len(entries) > 0 {
		b = entries[0].hashed
	}
	if !b.is(m.Ref) {
		return false
	}
	s.send(b.Block, from)
	return true
}

// handleBlock stores a missing block. If that commits all that the node knows
// to be finalized, it requests further finalizations from the same peer.
func (s *step) handleBlock(from machine.NodeID, b Block) bool {
	r := s.state.round(b.View)
	if !r.missing() || !s.wellFormed(b) || b.Ref() != r.certified {
		return false
	}
	s.write(&hashed{b, r.certified.Digest})
	s.sources = []machine.NodeID{from}
	if s.state.Final().Height > s.delivered && s.state.nextFinalization() == nil {
		s.sendStatus(from, false)
	}
	return true
}
