package steps

import "github.com/tenet-go/tenet/explore"

// elect starts a term. The variant selects who is cut off from the new leader, and
// how far it gets: nowhere, to a request, to its first result, or until all is quiet.
func (r *run) elect(s Step) {
	if r.target.Leads == nil {
		r.attempt(s)
		return
	}
	candidate := r.follower(s.Node)
	switch s.Variant % 4 {
	case 0:
		r.delay(s)
		r.isolate(Step{})
	case 1:
		r.cutOffMinority(candidate)
		r.settle(s)
	case 2:
		r.delay(s)
		r.heal(s)
	}
	if !r.campaign(candidate) {
		return
	}
	switch s.Variant / 4 {
	case 1:
		r.request(Step{Variant: s.Node / 2})
	case 2:
		r.awaitResult(s)
	case 3:
		r.settle(s)
	}
}

// campaign stops at the moment at which a node leads, and reports whether it does.
func (r *run) campaign(candidate int) bool {
	for place := range r.hosts {
		r.fireNamed(place, r.target.LeaderTimer)
	}
	if r.leads(r.node(candidate)) { // of an earlier term: let it find that out
		for _, timer := range r.node(candidate).Timers {
			r.do(candidate, explore.Event{Kind: explore.Fire, Timer: timer})
		}
		r.until(0, func(*explore.Step) bool { return !r.leads(r.node(candidate)) })
	}
	elected := func(*explore.Step) bool { return r.leads(r.node(candidate)) }
	for range 2 { // the first attempt may only teach it the term
		if !elected(nil) && r.fireNamed(candidate, r.target.ElectionTimer) {
			r.until(0, elected)
		}
	}
	return elected(nil)
}

// fireNamed fires a node's timer if that is possible, and reports whether it was.
func (r *run) fireNamed(place int, name string) bool {
	for _, timer := range r.node(place).Timers {
		if timer.String() == name {
			return r.do(place, explore.Event{Kind: explore.Fire, Timer: timer}) != nil
		}
	}
	return false
}

// attempt stands for elect in a protocol without elections. Time passes, a node gets a
// request or a timeout, and up to 24 events follow, often without one other node.
func (r *run) attempt(s Step) {
	r.delay(s)
	r.tick(s)
	before := r.events
	if r.request(s); r.events == before {
		r.fireAny(s)
	}
	if r.heal(s); s.Variant%4 != 0 {
		r.isolate(Step{Node: 1 + (s.Variant+s.Node)%max(1, len(r.hosts)-1)})
	}
	r.advance(Step{Variant: 2*s.Node + s.Variant/8})
}
