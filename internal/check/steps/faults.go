package steps

import "github.com/tenet-go/tenet/explore"

// This file has the steps that start and end faults.

// heal ends partitions and stalls. Several steps do that on their way.
func (r *run) heal(Step) {
	for i := range r.hosts {
		r.hosts[i].side, r.hosts[i].stalled = false, false
	}
}

// repair also ends the faults that last: stopped nodes, jammed disks and broken links.
func (r *run) repair(s Step) {
	r.heal(s)
	for place := range r.hosts {
		h := &r.hosts[place]
		h.deafTo = nil
		h.jammed = false
		if h.stopped {
			r.do(place, explore.Event{Kind: explore.Recover})
			h.stopped = false
		}
	}
}

// stop crashes a node, which stays down. The node that was stopped before restarts,
// because few protocols do anything without a majority.
func (r *run) stop(s Step) {
	place := r.place(s.Node)
	for other := range r.hosts {
		if r.hosts[other].stopped && other != place {
			r.crash(other, 0)
		}
	}
	kept := s.Variant % (r.node(place).UnsyncedRecords() + 1)
	if r.do(place, explore.Event{Kind: explore.Crash, Kept: kept}) != nil {
		r.hosts[place].stopped = true
	}
}

// jam replaces any earlier jam.
func (r *run) jam(s Step) {
	for i := range r.hosts {
		r.hosts[i].jammed = i == r.place(s.Node)
	}
}

// breakLink loses the messages from one node to another. With an odd variant, it
// also loses those in the other direction.
func (r *run) breakLink(s Step) {
	from := r.place(s.Node)
	to := r.place(s.Node + 1 + s.Variant/2%max(1, len(r.hosts)-1))
	r.hosts[to].deafTo = append(r.hosts[to].deafTo, from)
	if s.Variant%2 == 1 {
		r.hosts[from].deafTo = append(r.hosts[from].deafTo, to)
	}
}

// isolate replaces any earlier partition.
func (r *run) isolate(s Step) {
	for i := range r.hosts {
		r.hosts[i].side = i == r.place(s.Node)
	}
}

// fallBehind serves requests of the first three types without a follower. In a
// replicated log, these are a write, a read and a snapshot. Then it heals the
// network, and lets the follower start to catch up.
func (r *run) fallBehind(s Step) {
	behind := r.follower(s.Node)
	for i := range r.hosts {
		r.hosts[i].side = i == behind
	}
	for variant := range 3 {
		r.serve(Step{Variant: variant})
	}
	r.heal(s)
	r.exchange(s)
}

// cutOffMinority leaves the leader in the largest minority that lacks a given node.
func (r *run) cutOffMinority(without int) {
	left := (len(r.hosts) - 1) / 2
	for i := range r.hosts {
		h := &r.hosts[r.place(i)]
		if h.side = left > 0 && r.place(i) != without; h.side {
			left--
		}
	}
}

func (r *run) partition(s Step) {
	h := &r.hosts[r.place(s.Node)]
	h.side = !h.side
}

// delay loses the messages in flight, unless redeliver picks them later.
func (r *run) delay(Step) {
	if r.system.Network == explore.Ordered {
		return
	}
	for i := range r.hosts {
		h := &r.hosts[i]
		h.old, h.inFlight = append(h.old, h.inFlight...), nil
	}
}

// redeliver gives a node one of its last 12 old messages, or all of the last 4 to 32.
// They pass any partition.
func (r *run) redeliver(s Step) {
	const single = 12
	place := r.place(s.Node)
	old := r.hosts[place].old
	switch {
	case len(old) == 0:
	case s.Variant < single:
		old = old[len(old)-1-s.Variant%len(old):][:1]
	default:
		old = r.lastOld(place, 4<<(s.Variant-single))
	}
	r.deliverAll(place, old)
}

// lastOld returns up to n of the old messages to a node.
func (r *run) lastOld(place, n int) []explore.Envelope {
	old := r.hosts[place].old
	return old[max(0, len(old)-n):]
}

func (r *run) deliverAll(place int, messages []explore.Envelope) {
	for _, e := range messages {
		r.do(place, explore.Event{Kind: explore.Deliver, Envelope: e})
	}
}

// stall ends any earlier stall.
func (r *run) stall(s Step) {
	for i := range r.hosts {
		r.hosts[i].stalled = i == r.place(s.Node)
	}
}

func (r *run) restart(s Step) { r.crash(r.place(s.Node), s.Variant) }

func (r *run) crashBeforeSync(s Step) {
	place := r.place(s.Node)
	writes := func(*explore.Step) bool { return len(r.node(place).Unsynced) > 0 }
	if !writes(nil) {
		r.until(0, writes)
	}
	r.crash(place, s.Variant)
}

// crash restarts a node. The variant selects how many unsynced records survive.
func (r *run) crash(place, variant int) {
	r.do(place, explore.Event{Kind: explore.Crash, Kept: variant % (r.node(place).UnsyncedRecords() + 1)})
	r.do(place, explore.Event{Kind: explore.Recover})
	r.hosts[place].stalled = false
	r.hosts[place].stopped = false
}
