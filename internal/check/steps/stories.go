package steps

import "github.com/tenet-go/tenet/internal/check/feedback"

// This file has the steps that stand for well-known incidents. Each consists of
// other steps, which would rarely come in that order by chance.

// splitBrain divides the nodes at random. The side without the leader elects its
// own and serves a request, and then the first leader gets two.
func (r *run) splitBrain(s Step) {
	r.drain()
	first := r.leader
	rival := r.follower(s.Node)
	sides := feedback.Combine(uint64(s.Variant), uint64(r.events))
	for place := range r.hosts {
		r.hosts[place].side = sides>>place&1 == 1
	}
	r.hosts[rival].side = !r.hosts[first].side

	if r.target.Leads != nil {
		r.campaign(rival)
	}
	r.ask(r.offersAt(rival), Step{Node: s.Node})
	r.drain()
	for i := range 2 { // in a replicated log, a write and a read
		r.ask(r.offersAt(first), Step{Node: s.Node, Variant: i})
		r.drain()
	}
}

// burst sends two to four requests of one type, each before the last has its result.
// It stops at the first result.
func (r *run) burst(s Step) {
	for i := range 2 + s.Node%3 {
		r.request(Step{Node: s.Node + i, Variant: s.Variant / 4})
		// The others respond to each request by itself, and their responses wait.
		r.turn(r.leader, r.leader, never)
		for n := 1; n < len(r.hosts); n++ {
			r.turn(r.place(n), anyone, never)
		}
	}
	r.awaitResult(s)
}

// backlog cuts a follower off during a burst, and requests of two other types. In a
// replicated log, these are writes, a read and a snapshot. While the follower catches
// up, the messages that it has missed arrive after all.
func (r *run) backlog(s Step) {
	behind := r.follower(s.Node)
	r.drain()
	for i := range r.hosts {
		r.hosts[i].side = i == behind
	}
	r.burst(Step{Node: s.Node})
	r.request(Step{Variant: 1})
	r.request(Step{Variant: 2})

	r.heal(s)
	r.exchange(s)
	r.deliverAll(behind, r.lastOld(behind, 4<<(s.Variant/4)))
}
