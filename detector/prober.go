package detector

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Prober is a member that detects failures with SWIM probes.
type Prober struct {
	node
	pending probe
	// cursor is the member that was probed last.
	cursor machine.NodeID
	// suspicions are by member.
	suspicions []suspicion
	rumors     rumors
	// unmet is how many more members of a large group are asked for all that they
	// know.
	unmet uint8
}

// probe is a probe that awaits its Ack. The zero value means none.
type probe struct {
	open bool
	// asked says that others were asked, and alone that there were none.
	asked, alone bool
	target       machine.NodeID
	at           time.Duration
	// witnesses are the first n others that have answered.
	witnesses [confirmations]machine.NodeID
	n         uint8
}

// Clone implements machine.Machine.
func (p *Prober) Clone() machine.Machine {
	c := *p
	c.node = p.node.clone()
	c.suspicions, c.rumors = slices.Clone(p.suspicions), p.rumors.clone()
	return &c
}

// AppendTo implements machine.Machine.
func (p *Prober) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(p.node.appendTo(b), uint64(p.cursor))
	flags := byte(0)
	for i, flag := range [...]bool{p.pending.open, p.pending.asked, p.pending.alone} {
		if flag {
			flags |= 1 << i
		}
	}
	b = append(b, flags)
	if p.pending.open {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(p.pending.target)), uint64(p.pending.at))
		b = append(b, p.pending.n)
		for _, id := range p.pending.witnesses[:p.pending.n] {
			b = binary.AppendUvarint(b, uint64(id))
		}
	}
	b = binary.AppendUvarint(b, uint64(len(p.suspicions)))
	for i := range p.suspicions {
		b = p.suspicions[i].appendTo(b)
	}
	return p.rumors.appendTo(append(b, p.unmet))
}

// Step implements machine.Machine.
func (p *Prober) Step(in machine.Input, out *machine.Output) {
	now, in := machine.Reading(in)
	in = machine.Value(in)
	if done, ok := in.(machine.Persisted); ok {
		p.persist(now, done.Seq, out)
		return
	}
	if !p.begun || p.left {
		return
	}
	switch in := in.(type) {
	case machine.Receive:
		p.receive(now, in, out)
	case machine.Fire:
		switch in.Timer.(type) {
		case ProbeTimer:
			p.probe(now, out)
		case AckTimer:
			p.askOthers(now, out)
		case JudgeTimer:
			p.judge(now, out)
		case SpreadTimer:
			p.spread(now, out)
		}
	case machine.Request:
		switch op := in.Op.(type) {
		case Leave:
			p.leave(now, in.ID, out)
		case greeting:
			p.greet(now, in.ID, op, out)
		}
	case machine.Persisted, machine.Flush:
	}
}

func (p *Prober) receive(now time.Duration, in machine.Receive, out *machine.Output) {
	switch m := in.Message.(type) {
	case Ping:
		p.handlePing(now, in.From, m, out)
	case Ack:
		p.handleAck(now, in.From, m, out)
	case Ask:
		p.handleAsk(now, in.From, m, out)
	case Tell:
		p.handleTell(now, m, out)
	case Meet:
		p.handleMeet(now, in.From, m, out)
	}
}

// persist starts participating once the restart counter is durable (action
// Persist in spec/detector/Detector.tla).
func (p *Prober) persist(now time.Duration, seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	p.journal.Acknowledge(seq)
	if !p.begun && !p.left {
		p.begun, p.heard, p.cursor = true, now, p.id
		if !p.small() {
			p.unmet = meetings
		}
		out.SetTimer(ProbeTimer{p.pace})
	}
}

// probe ends a probe and begins the next (SWIM section 3.1; action Probe in
// spec/detector/Detector.tla). A target that has not responded becomes suspect,
// unless this node was paused and may have missed the Ack. Dead members are
// pinged too, since they may only be partitioned.
func (p *Prober) probe(now time.Duration, out *machine.Output) {
	out.Action = ActionProbe
	if !p.resume(now, out) && p.pending.open {
		p.accuse(now, out)
	}
	p.closeProbe(out)
	p.heard, p.pace = now, p.strain
	if target, ok := p.after(p.cursor); ok {
		if target <= p.cursor { // a round of probes has ended
			p.repair(now, out)
		}
		p.cursor = target
		p.pending = probe{open: true, target: target, at: now}
		p.send(target, Ping{At: now, News: p.news(target)}, out)
		if len(p.table) > 2 { // otherwise there is nobody else to ask
			out.SetTimer(AckTimer{p.pace})
		}
	}
	for _, id := range p.lost(now) {
		p.send(id, Ping{At: now, News: p.news(id)}, out)
	}
	p.meet(now, out)
	p.forgetDeparted(out)
	out.SetTimer(ProbeTimer{p.pace})
}

// accuse suspects the target of the failed probe. Relays that could not reach
// it either count as accusers. If no relay responded, the fault may be local,
// and the node slows down (Lifeguard section IV.A).
func (p *Prober) accuse(now time.Duration, out *machine.Output) {
	if p.pending.asked && !p.pending.alone && p.pending.n == 0 {
		p.slowDown()
	}
	target, _ := p.Member(p.pending.target)
	if target.Status > Suspect {
		return
	}
	target.Status = Suspect
	changed := false
	if p.small() {
		changed = p.believe(now, News{Member: target}, out)
	} else {
		probe := p.pending
		for _, by := range append([]machine.NodeID{p.id}, probe.witnesses[:probe.n]...) {
			changed = p.believe(now, News{target, by}, out) || changed
		}
	}
	if changed {
		p.tell(now, out)
	}
}

// counts reports whether it matters who answers: as accusers in large groups, and
// to a node that may slow down.
func (p *Prober) counts() bool { return !p.small() || p.Tolerance > 1 }

// witness notes that another member was asked and has answered. It returns false
// if that changes nothing.
func (p *Prober) witness(id machine.NodeID) bool {
	if !p.counts() || !p.pending.asked || int(p.pending.n) == len(p.pending.witnesses) || slices.Contains(p.pending.witnesses[:p.pending.n], id) {
		return false
	}
	p.pending.witnesses[p.pending.n] = id
	p.pending.n++
	return true
}

// closeProbe forgets the member that was probed.
func (p *Prober) closeProbe(out *machine.Output) {
	if p.pending.open && !p.pending.asked && len(p.table) > 2 {
		out.StopTimer(AckTimer{p.pace})
	}
	p.pending = probe{}
}

// askOthers starts an indirect probe (SWIM section 3.1; action AskOthers in
// spec/detector/Detector.tla).
func (p *Prober) askOthers(now time.Duration, out *machine.Output) {
	if !p.pending.open {
		return // the answer has come
	}
	out.Action = ActionAskOthers
	target := p.pending.target
	relays := p.pick(now, p.Relays, func(e *entry) bool { return e.status == Alive && e.id != target && e.id != p.id })
	for _, id := range relays {
		p.send(id, Ask{At: p.pending.at, Target: target, News: p.news(id)}, out)
	}
	p.pending.asked = true
	p.pending.alone = len(relays) == 0 && p.counts()
}

// handlePing sends an Ack (action HandlePing in spec/detector/Detector.tla).
// The Ack includes this node's view of the sender.
func (p *Prober) handlePing(now time.Duration, from machine.NodeID, m Ping, out *machine.Output) {
	out.Action = ActionHandlePing
	p.learn(now, m.News, out)
	if !p.left {
		p.send(from, Ack{At: m.At, For: m.For, News: p.news(from)}, out)
	}
}

// handleAck ends the matching probe, or forwards the Ack to the node that
// requested an indirect probe (action HandleAck in spec/detector/Detector.tla).
func (p *Prober) handleAck(now time.Duration, from machine.NodeID, m Ack, out *machine.Output) {
	changed := p.learn(now, m.News, out)
	switch {
	case p.left:
	case m.For != 0 && m.For != p.id:
		p.send(m.For, Ack{At: m.At, Of: from, News: p.news(m.For)}, out)
		changed = true
	case p.pending.open && p.pending.at == m.At && (from == p.pending.target || m.Of == p.pending.target):
		p.closeProbe(out)
		p.speedUp()
		changed = true
	case p.pending.open && p.pending.at == m.At && m.Of == 0 && p.witness(from):
		changed = true
	}
	if changed {
		out.Action = ActionHandleAck
	}
}

// handleAsk pings a member on behalf of another node (action HandleAsk in
// spec/detector/Detector.tla). It acknowledges the request immediately, so that
// the requester can distinguish its own network problems from the target's.
func (p *Prober) handleAsk(now time.Duration, from machine.NodeID, m Ask, out *machine.Output) {
	out.Action = ActionHandleAsk
	p.learn(now, m.News, out)
	if p.left {
		return
	}
	if m.Target != p.id {
		p.send(m.Target, Ping{At: m.At, For: from, News: p.news(m.Target)}, out)
	}
	p.send(from, Ack{At: m.At, News: p.news(from)}, out)
}

// handleTell learns news (action HandleTell in spec/detector/Detector.tla).
func (p *Prober) handleTell(now time.Duration, m Tell, out *machine.Output) {
	if p.learn(now, m.News, out) {
		out.Action = ActionHandleTell
	}
}

// leave announces the departure (action Leave in spec/detector/Detector.tla).
func (p *Prober) leave(now time.Duration, id machine.RequestID, out *machine.Output) {
	out.Action = ActionLeave
	p.set(Member{p.id, p.own(), Left}, out)
	p.tell(now, out)
	p.stop(out)
	out.Reply(id, Gone{}, 0)
}

// stop ends the part that the node takes.
func (p *Prober) stop(out *machine.Output) {
	p.left = true
	p.closeProbe(out)
	if len(p.suspicions) > 0 {
		p.suspicions = nil
		out.StopTimer(JudgeTimer{})
	}
	if !p.rumors.empty() {
		p.rumors = rumors{}
		out.StopTimer(SpreadTimer{})
	}
	out.StopTimer(ProbeTimer{p.pace})
}

// slowDown makes the node slower, after it failed (Lifeguard section IV.A).
func (p *Prober) slowDown() { p.strain = min(p.strain+1, uint8(p.Tolerance-1)) }

// speedUp lowers the strain after a response. It takes larger steps than
// Lifeguard, so that a node rejoins soon after a partition.
func (p *Prober) speedUp() { p.strain /= 2 }
