package transport

// trackResources tells a simulation what an idle node must have given back. The
// queues need not be empty, since the peer may be gone.
func (p *peer) trackResources() {
	p.t.rt.Track("bytes of a send queue without a message", nil, p.messages.unaccounted)
	p.t.rt.Track("bytes of an express queue without a message", nil, p.express.unaccounted)
	p.t.rt.Track("bytes of a send queue without a part", nil, p.parts.unaccounted)
	for why := range purposes {
		p.t.rt.Untracked(p.turns[why].free) // an open connection holds it
	}
}

// overcounted returns by how much the counts of connections exceed the open ones.
func (t *Transport) overcounted() int {
	counted := 0
	for _, n := range t.clients {
		counted += n
	}
	for _, p := range t.peers {
		counted += p.live
	}
	return max(counted-len(t.conns), 0)
}

// unaccounted returns the bytes that count toward the limit, and do not wait.
func (q *queue) unaccounted() int {
	size := q.size
	for _, b := range q.batches {
		size -= len(b.frames)
	}
	for _, l := range q.lanes.waiting {
		size += l.moved
		for _, b := range l.messages {
			size -= len(b.frames)
		}
	}
	return size
}

func (q *partQueue) unaccounted() int {
	size := q.size
	for _, p := range q.parts {
		size -= p.size()
	}
	return size
}
