package detector

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// confirmations is how many more accusers make a suspicion as short as it can
// be (Lifeguard section IV.B).
const confirmations = 3

// suspicion is what a node knows of a suspect besides its incarnation.
type suspicion struct {
	member machine.NodeID
	// since is when it began. It is moved when this node was paused.
	since time.Duration
	// accusers are different. The last one is n-1. Small groups do not count
	// them.
	accusers [1 + confirmations]machine.NodeID
	n        uint8
	// checked says that others were asked whether they know better.
	checked bool
}

func (s *suspicion) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(s.member)), uint64(s.since))
	b = append(b, s.n<<1)
	if s.checked {
		b[len(b)-1]++
	}
	for _, id := range s.accusers[:s.n] {
		b = binary.AppendUvarint(b, uint64(id))
	}
	return b
}

func (p *Prober) suspicion(id machine.NodeID) (at int, is bool) {
	return slices.BinarySearchFunc(p.suspicions, id, func(s suspicion, id machine.NodeID) int { return cmp.Compare(s.member, id) })
}

// suspect begins a suspicion.
func (p *Prober) suspect(now time.Duration, n News, out *machine.Output) {
	if len(p.suspicions) == 0 {
		out.SetTimer(JudgeTimer{})
	}
	s := suspicion{member: n.ID, since: now}
	if n.By != 0 {
		s.accusers[0], s.n = n.By, 1
	}
	at, _ := p.suspicion(n.ID)
	p.suspicions = slices.Insert(p.suspicions, at, s)
}

// drop ends a suspicion.
func (p *Prober) drop(id machine.NodeID, out *machine.Output) {
	at, _ := p.suspicion(id)
	p.suspicions = slices.Delete(p.suspicions, at, at+1)
	if len(p.suspicions) == 0 {
		out.StopTimer(JudgeTimer{})
	}
}

// confirm counts another accuser. It returns false if that changes nothing.
func (p *Prober) confirm(id, by machine.NodeID, out *machine.Output) bool {
	at, _ := p.suspicion(id)
	s := &p.suspicions[at]
	if by == 0 || s.n == 0 || int(s.n) == len(s.accusers) || slices.Contains(s.accusers[:s.n], by) {
		return false
	}
	s.accusers[s.n] = by
	s.n++
	p.rumor(id, out)
	return true
}

// haste says by how much accusers shorten a suspicion, in thousandths of the
// difference between the longest and the shortest: the logarithm of their
// number, divided by that of the most.
var haste = [...]time.Duration{0, 0, 500, 792, 1000}

// longest is how many times longer a suspicion lasts with one accuser than with
// the most.
const longest = 3

// patience returns how long a suspicion lasts.
func (p *Prober) patience(s *suspicion) time.Duration {
	least := p.Interval * time.Duration(p.intervals()) * max(logarithm(len(p.table)), 1000) / 1000
	if s.n == 0 {
		return least
	}
	return least * (longest*1000 - (longest-1)*haste[s.n]) / 1000
}

// intervals returns Config.Suspicion, or its default.
func (n *node) intervals() int {
	switch {
	case n.Suspicion > 0:
		return n.Suspicion
	case len(n.table) <= whole:
		return 2
	}
	return 1
}

// logarithm returns thousandths of the decimal logarithm of n, roughly: between
// powers of 2 it is a straight line.
func logarithm(n int) time.Duration {
	power := bits.Len(uint(n)) - 1
	return time.Duration((power<<8 + n<<8>>power - 1<<8) * 301 >> 8)
}

// judge declares suspects dead whose suspicion has timed out (action Judge in
// spec/detector/Detector.tla). A badly connected node waits longer, since it
// may have missed a refutation.
func (p *Prober) judge(now time.Duration, out *machine.Output) {
	out.Action = ActionJudge
	if p.resume(now, out) {
		p.heard = now
	}
	left := p.suspicions[:0]
	for i := range p.suspicions {
		s := p.suspicions[i]
		if now-s.since < strained(p.patience(&s), p.strain) || p.check(now, &s, out) {
			left = append(left, s)
			continue
		}
		m, _ := p.Member(s.member)
		m.Status = Dead
		p.set(m, out)
		p.rumor(m.ID, out)
	}
	p.suspicions = left
	if len(left) > 0 {
		out.SetTimer(JudgeTimer{})
	}
}

// check queries two other members before a member of a large group is declared
// dead, since this node may have missed the refutation. It returns false if it
// has already done so.
func (p *Prober) check(now time.Duration, s *suspicion, out *machine.Output) bool {
	if s.checked || p.small() {
		return false
	}
	s.checked = true
	at, _ := p.find(s.member)
	for _, id := range p.pick(now, 2, func(e *entry) bool { return e.status == Alive && e.id != p.id }) {
		p.send(id, Ping{At: now, News: p.about(p.news(id), at)}, out)
	}
	return true
}

// resume reports whether this node was paused since the last probe. If so,
// silence is no evidence of failure: the open probe is dropped, and suspicions
// are extended by the length of the pause.
func (p *Prober) resume(now time.Duration, out *machine.Output) bool {
	expected := strained(p.Interval, p.pace)
	late := now - p.heard - expected
	if late < max(expected/2, 1) {
		return false
	}
	p.closeProbe(out)
	for i := range p.suspicions {
		p.suspicions[i].since = min(p.suspicions[i].since+late, now)
	}
	return true
}
