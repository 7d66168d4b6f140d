package mesh

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

const (
	// maxNews is how many updates of the largest size fit into a packet.
	maxNews = 54
	// checksPerTick limits the traffic to suspects.
	checksPerTick = 2
	// checkers is about how many members check one suspect in an interval, at
	// most, after their first check.
	checkers = 250
)

type timer struct {
	machine.Timer
	at time.Duration
}

func (n *Node) step(in machine.Input) {
	var out machine.Output
	n.prober.Step(machine.At{Now: n.now, Input: in}, &out)
	n.execute(&out)
}

// execute performs the prober's effects.
func (n *Node) execute(out *machine.Output) {
	for _, change := range out.Timers {
		n.timers = slices.DeleteFunc(n.timers, func(t timer) bool { return t.Timer == change.Timer })
		if !change.Stop {
			after, _ := n.config.Protocol.Timeout(change.Timer)
			n.timers = append(n.timers, timer{change.Timer, n.now + after})
		}
	}
	for _, apply := range out.Applies {
		if change := apply.Command.(detector.Change); change.ID != n.id {
			n.setStatus(n.peers[change.ID], change.Status)
		}
	}
	for _, send := range out.Sends {
		if to := n.peers[send.To]; to != nil {
			n.sendSwim(to, send.Message)
		}
	}
}

func (n *Node) fireTimers() {
	for {
		at := slices.IndexFunc(n.timers, func(t timer) bool { return t.at <= n.now })
		if at < 0 {
			return
		}
		due := n.timers[at].Timer
		n.timers = slices.Delete(n.timers, at, at+1)
		n.step(machine.Fire{Timer: due})
	}
}

// editNews returns a message with other updates, or nil if nothing is left of it.
// Handshakes and pulls replace Meet.
func editNews(message machine.Message, edit func([]detector.News) []detector.News) machine.Message {
	switch m := message.(type) {
	case detector.Ping:
		m.News = edit(m.News)
		return m
	case detector.Ack:
		m.News = edit(m.News)
		return m
	case detector.Ask:
		m.News = edit(m.News)
		return m
	case detector.Tell:
		if m.News = edit(m.News); len(m.News) > 0 {
			return m
		}
	}
	return nil
}

// isInitial reports whether an update says no more than any handshake.
func isInitial(u detector.News) bool {
	return u.Status == detector.Alive && u.Incarnation == detector.NewIncarnation(1, 0)
}

// sendSwim sends a message. Updates that do not fit follow in further packets.
func (n *Node) sendSwim(to *peer, m machine.Message) {
	var rest []detector.News
	m = editNews(m, func(news []detector.News) []detector.News {
		news = slices.DeleteFunc(slices.Clone(news), isInitial)
		fit := min(len(news), maxNews)
		rest = news[fit:]
		return news[:fit]
	})
	if m != nil {
		n.sendTo(to, &packet{kind: swim, digest: n.sync.digest, message: m})
	}
	if len(rest) > 0 {
		n.sendSwim(to, detector.Tell{News: rest})
	}
}

// handleSwim passes a message to the prober, with the updates that screen accepts
// (action HandleSwim in spec/detector/Gossip.tla).
func (n *Node) handleSwim(sender *peer, m machine.Message) {
	m = editNews(m, func(news []detector.News) []detector.News {
		kept := news[:0]
		for _, u := range news {
			if u, ok := n.screen(sender, u); ok {
				kept = append(kept, u)
			}
		}
		return kept
	})
	if m != nil {
		n.step(machine.Receive{From: sender.id, Message: m})
	}
}

// screen keeps hearsay from adding a member or declaring one dead (action Screen in
// spec/detector/Gossip.tla).
func (n *Node) screen(sender *peer, u detector.News) (_ detector.News, ok bool) {
	switch p := n.peers[u.ID]; {
	case p == nil:
		return u, u.ID == n.id
	case p.isLive() && u.Status == detector.Dead:
		// It counts as a suspicion, or confirms one. Otherwise a member that returns
		// from a partition would convince the others of each other's deaths.
		u.Status = detector.Suspect
		n.countVerdict(sender, p, u.Incarnation)
		if p.status == detector.Suspect {
			u.By = sender.id
		}
	case !p.isLive() && u.Status < detector.Dead && p != sender:
		if known, _ := n.prober.Member(p.id); u.Incarnation > known.Incarnation {
			n.greet(greeting{id: p.id, addr: p.Addr, relay: sender.id})
		}
		return u, false
	}
	return u, true
}

// handleStranger greets a peer that has forgotten this node. Its response shows
// that it runs, and so ends a probe.
func (n *Node) handleStranger(p *peer) {
	if probe := n.prober.State(); probe.Target == p.id {
		n.step(machine.Receive{From: p.id, Message: detector.Ack{At: probe.At}})
	}
	n.greet(greeting{id: p.id, addr: p.Addr})
}

func (n *Node) tellProber(m detector.Member) {
	n.step(machine.Receive{From: m.ID, Message: detector.Tell{News: []detector.News{{Member: m}}}})
}

// declare gives a peer's incarnation a status, unless it has a later one.
func (n *Node) declare(p *peer, status detector.Status) {
	m, _ := n.prober.Member(p.id)
	m.Status = status
	n.tellProber(m)
}

// ping sends a peer its status, which it can refute in its Ack.
func (n *Node) ping(p *peer) {
	m, _ := n.prober.Member(p.id)
	n.sendSwim(p, detector.Ping{At: n.now, News: []detector.News{{Member: m}}})
}

// checkSuspects looks for first-hand evidence: a refutation, or a closed port.
func (n *Node) checkSuspects() {
	for range checksPerTick {
		if len(n.suspects) == 0 || n.suspects[0].due > n.now {
			return
		}
		p := n.suspects[0]
		p.due = n.now + n.interval*time.Duration(1+len(n.live)/checkers)
		n.suspects = append(slices.Delete(n.suspects, 0, 1), p)
		n.ping(p)
		n.evidenceOn(p).checks++
		n.effects.Knocks = append(n.effects.Knocks, p.Addr)
	}
}

// Refused reports that the port of an address is closed (action Refused in
// spec/detector/Gossip.tla). A stalled process keeps its port, so a suspect at that
// address is dead. Other members stay: a firewall may reject packets on one link
// while indirect probes succeed.
func (n *Node) Refused(now time.Duration, addr string) {
	n.now = now
	for _, p := range slices.Clone(n.suspects) {
		if p.Addr == addr {
			n.declare(p, detector.Dead)
		}
	}
}
