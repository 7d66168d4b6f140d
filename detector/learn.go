package detector

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// learn applies the updates in a message, and reports whether the state
// changed.
func (p *Prober) learn(now time.Duration, news []News, out *machine.Output) (changed bool) {
	me := p.me().member()
	claim := me
	for _, n := range news {
		if n.ID == p.id {
			if n.newer(claim) {
				claim = n.Member
			}
			continue
		}
		changed = p.believe(now, n, out) || changed
	}
	if claim == me {
		return changed
	}
	p.slowDown() // who is accused may have been slow (Lifeguard section IV.A)
	if !p.contradict(claim, out) {
		p.stop(out)
		return true
	}
	p.rumor(p.id, out)
	p.tell(now, out)
	return true
}

// believe applies an update about another member. A newer incarnation wins, and
// within an incarnation the later Status (SWIM section 4.2). So the node never
// returns to a dead incarnation. Unlike in SWIM, the death of an incarnation
// does not affect later ones.
func (p *Prober) believe(now time.Duration, n News, out *machine.Output) (changed bool) {
	known, isKnown := p.Member(n.ID)
	if isKnown && !n.newer(known) {
		return p.compare(n, known, out)
	}
	if !isKnown && p.mayHaveForgotten(n.Member) {
		return false
	}
	lives, small := known.Incarnation.Life(), p.small()
	before := p.set(n.Member, out)
	if small && !p.small() {
		p.unmet = meetings
	}
	if before == Suspect {
		p.drop(n.ID, out)
	}
	if n.Status == Suspect {
		p.suspect(now, n, out)
	}
	if n.Status == Alive && p.pending.open && p.pending.target == n.ID {
		p.closeProbe(out) // it has spoken since
	}
	if before != n.Status || lives != n.Incarnation.Life() {
		p.rumor(n.ID, out)
	}
	return true
}

// compare handles an update that is not newer. Another accuser confirms a
// suspicion. A stale incarnation triggers gossip of the current one. Otherwise
// some members would suspect the old incarnation while others see the member as
// alive.
func (p *Prober) compare(n News, known Member, out *machine.Output) (changed bool) {
	switch {
	case n.Status == Alive:
		return false
	case n.Incarnation < known.Incarnation:
		return p.rumor(n.ID, out)
	}
	return n.Member == known && n.Status == Suspect && p.confirm(n.ID, n.By, out)
}
