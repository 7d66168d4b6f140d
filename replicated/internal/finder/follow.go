package finder

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/link"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// This file moves a client to a better node. None of it depends on the deadlines of
// calls.

const (
	// switchTimeout bounds the dial of a node that another node has named.
	switchTimeout = time.Second
	// soon is the time until the next check of a connection that is in doubt.
	soon = message.HelloInterval / 4
	// electionHellos is for how many hellos without a leader an election is assumed
	// to be about to end.
	electionHellos = 3
)

func (f *Finder) handleHello(l *link.Link, h message.Hello) {
	leaderBefore := l.Leader()
	l.Observe(h)
	f.learnMembers(h)
	switch {
	case h.Removed:
		// The node may not know the new members. The nodes that do may have been
		// removed too, and then stop after an election timeout. So all are dialed
		// at once.
		for _, address := range f.Addresses() {
			f.switchTo(address, l)
		}
	case h.Leader == "":
		// The requests of a former connection are retried on the current one.
		abandoned := l.AbandonIfLeaving()
		if !abandoned {
			f.raiseDoubt()
		}
	case h.Leader != leaderBefore:
		f.followLeader(l)
	}
}

// followLeader switches from l to the leader, if that is reachable. Every node serves
// clients, but the leader saves a hop.
func (f *Finder) followLeader(l *link.Link) {
	if leader := l.Leader(); leader != "" {
		f.switchTo(leader, l)
	}
}

// switchTo dials another node in the background. The new connection replaces l if l is
// still current.
func (f *Finder) switchTo(address string, l *link.Link) {
	if address == l.Address() {
		return
	}
	f.start(func() {
		ctx, cancel := f.rt.WithTimeout(f.ctx, switchTimeout)
		defer cancel()
		next, err := f.Connect(ctx, address)
		if err != nil {
			return
		}
		// A leader that names no leader cannot serve.
		if address == l.Leader() && next.Leaderless() > 0 {
			next.Leave()
			return
		}
		replaced := f.replace(l, next)
		if replaced {
			l.Leave() // its requests in flight still get their responses
		} else {
			next.Leave()
		}
	})
}

// replace makes next the connection in use, unless that is no longer old.
func (f *Finder) replace(old, next *link.Link) bool {
	f.mu.Lock()
	if f.current != old {
		f.mu.Unlock()
		return false
	}
	f.current = next
	f.restoredAt = time.Time{}
	f.mu.Unlock()
	f.followLeader(next)
	return true
}

// monitor checks the current connection once in each heartbeat interval, until the
// client is closed.
func (f *Finder) monitor() {
	var lastID machine.RequestID
	wait := message.HelloInterval
	for {
		select {
		case <-sched.Case(f.rt, f.doubt):
			wait = soon
			continue
		case <-sched.Case(f.rt, f.rt.After(wait)):
		case <-sched.Wait(f.rt, f.ctx.Done()):
			return
		}
		f.mu.Lock()
		l := f.current
		idle := f.config.Lazy && f.lastID == lastID
		lastID = f.lastID
		f.mu.Unlock()
		wait = f.check(l, idle)
	}
}

// check acts on the state of the current connection, and returns the time until the
// next check. idle means that a lazy client has made no request since the last one.
func (f *Finder) check(l *link.Link, idle bool) time.Duration {
	active := l.TakeActivity()
	leaderless := l.Leaderless()
	switch {
	case !l.Alive():
		// It redials although no call may need it, to see membership changes.
		if !idle {
			f.tryAnother(l)
		}
	case leaderless > 0:
		// The node may be stalled or partitioned, or may have missed its removal.
		f.tryAnother(l)
		if leaderless <= electionHellos {
			return soon
		}
	case !active:
		// A heartbeat is missing, and another node may know of a new leader.
		f.tryAnother(l)
	case idle:
		l.Pause(f.ctx)
	}
	return message.HelloInterval
}

// tryAnother dials the next address, and switches to it if that is better than l. It
// does so in the background, so that a node without power does not delay the search.
func (f *Finder) tryAnother(l *link.Link) {
	f.mu.Lock()
	if l.Alive() {
		f.book.postpone(l.Address())
	}
	address := f.book.addresses[0]
	// That of a load balancer may be the address of l, and still lead to another node.
	likely := f.book.next()
	f.book.postpone(address)
	if likely != address {
		f.book.postpone(likely)
	}
	f.mu.Unlock()

	f.tryInstead(l, address)
	if likely != address {
		f.tryInstead(l, likely)
	}
}

// tryInstead is tryAnother for one address.
func (f *Finder) tryInstead(l *link.Link, address string) {
	f.start(func() {
		ctx, cancel := f.rt.WithTimeout(f.ctx, message.MaxSilence)
		defer cancel()
		next, err := f.Connect(ctx, address)
		if err != nil {
			return
		}
		if !isBetter(next, l) {
			next.Close()
			return
		}
		replaced := f.replace(l, next)
		if replaced {
			l.Abandon()
		} else {
			next.Close()
		}
	})
}

// isBetter reports whether a new connection should replace one that is in doubt.
func isBetter(next, doubted *link.Link) bool {
	if !doubted.Alive() {
		return true
	}
	leader := next.Leader()
	return leader != "" && leader != doubted.Leader()
}
