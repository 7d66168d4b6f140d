package lock

import "slices"

// reference is a Table as a list of requests in the order in which they came,
// and scans. It shares the types of commands and answers, and nothing else.
type reference struct {
	tick, last uint64
	sessions   []refSession
	requests   []refRequest
}

type refSession struct {
	id, ttl, renewed uint64
	last             bool
}

type refRequest struct {
	session, number, limit uint64
	name, note             string
	grant                  Grant
}

func (m *reference) apply(c Command) Answer {
	m.last = max(m.last, c.Wall)
	if c.Seen == m.tick {
		m.tick++
		m.end(func(s refSession) bool { return m.tick > s.renewed+s.ttl })
	}
	a := Answer{Outcome: Done}
	switch op := c.Op.(type) {
	case Open:
		m.last++
		a.Session = m.last
		m.sessions = append(m.sessions, refSession{id: m.last, ttl: op.TTL, renewed: m.tick})
	case Renew:
		if m.renew(op.Session) == nil {
			a.Outcome = Gone
		}
	case RenewAll:
		for _, id := range op.Sessions {
			m.renew(id)
		}
	case Acquire:
		a = m.acquire(op)
	case Release:
		a.Outcome = m.release(op)
	case Close:
		if m.renew(op.Session) == nil {
			a.Outcome = Gone
		}
		m.end(func(s refSession) bool { return s.id == op.Session })
	}
	a.Tick = m.tick
	return a
}

func (m *reference) renew(id uint64) *refSession {
	for i := range m.sessions {
		if m.sessions[i].id == id {
			m.sessions[i].renewed = m.tick
			return &m.sessions[i]
		}
	}
	return nil
}

func (m *reference) request(session, number uint64) *refRequest {
	for i := range m.requests {
		if r := &m.requests[i]; r.session == session && r.number == number {
			return r
		}
	}
	return nil
}

func (m *reference) acquire(op Acquire) Answer {
	s := m.renew(op.Session)
	if s == nil {
		return Answer{Outcome: Gone}
	}
	r := m.request(op.Session, op.Request)
	if r == nil && s.last {
		return Answer{Outcome: Absent}
	}
	if r == nil {
		m.requests = append(m.requests, refRequest{session: op.Session, number: op.Request, limit: op.Limit, name: op.Name, note: op.Note})
		m.settle(op.Name)
		r = m.request(op.Session, op.Request)
		if r.grant.Token == 0 && op.Try {
			m.requests = m.requests[:len(m.requests)-1]
			return Answer{Outcome: Busy}
		}
	}
	if r.grant.Token == 0 {
		return Answer{Outcome: Waiting}
	}
	return Answer{Outcome: Granted, Grant: r.grant}
}

func (m *reference) release(op Release) Outcome {
	s := m.renew(op.Session)
	if s == nil {
		return Gone
	}
	s.last = s.last || op.Last
	r := m.request(op.Session, op.Request)
	if r == nil {
		return Absent
	}
	name := r.name
	m.requests = slices.DeleteFunc(m.requests, func(r refRequest) bool { return r.session == op.Session && r.number == op.Request })
	m.settle(name)
	return Done
}

// end ends sessions. Locks are handed on in the order of the sessions, and of
// their requests.
func (m *reference) end(which func(refSession) bool) {
	var names []string
	for _, s := range m.sessions {
		var own []refRequest
		for _, r := range m.requests {
			if which(s) && r.session == s.id {
				own = append(own, r)
			}
		}
		slices.SortFunc(own, func(a, b refRequest) int { return int(a.number) - int(b.number) })
		for _, r := range own {
			names = append(names, r.name)
		}
	}
	m.sessions = slices.DeleteFunc(m.sessions, which)
	m.requests = slices.DeleteFunc(m.requests, func(r refRequest) bool {
		return !slices.ContainsFunc(m.sessions, func(s refSession) bool { return s.id == r.session })
	})
	for _, name := range names {
		m.settle(name)
	}
}

// settle grants the first request that waits for a lock, as long as it can be
// held beside all that are.
func (m *reference) settle(name string) {
	for i := range m.requests {
		r := &m.requests[i]
		if r.name != name || r.grant.Token != 0 {
			continue
		}
		holders, strictest, shared := uint64(1), r.limit, Token(0)
		permits := map[uint64]bool{}
		for _, h := range m.requests {
			if h.name == name && h.grant.Token != 0 {
				holders++
				permits[h.grant.Permit] = true
				strictest = min(strictest, h.limit)
				if h.limit == Unlimited {
					shared = h.grant.Token
				}
				if (h.limit == Unlimited) != (r.limit == Unlimited) {
					return
				}
			}
		}
		if holders > strictest {
			return
		}
		for permits[r.grant.Permit] {
			r.grant.Permit++
		}
		if r.limit != Unlimited || shared == 0 {
			m.last++
			shared = Token(m.last)
		}
		r.grant.Token = shared
	}
}

// holding returns who holds a lock, by permit.
func (m *reference) holding(name string) (h Holding) {
	for _, r := range m.requests {
		switch {
		case r.name != name:
		case r.grant.Token == 0:
			h.Waiting++
		default:
			h.Holders = append(h.Holders, Holder{r.session, r.grant, r.note})
		}
	}
	slices.SortFunc(h.Holders, func(a, b Holder) int { return int(a.Grant.Permit) - int(b.Grant.Permit) })
	return h
}
