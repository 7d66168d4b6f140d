package machinetest

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// operation is what the probe does for a request.
type operation uint8

const (
	// opWrite writes three records, and opCompact a machine.Compaction. Both
	// output effects of every kind that wait for the batch.
	opWrite operation = iota
	opCompact
	// opWriteAtFlush is an opWrite that waits for Flush, like a Raft proposal.
	opWriteAtFlush
	// opCrash writes one record, whose sync crashes the host.
	opCrash
	// opRead writes nothing, but its effects wait for the batches in flight.
	opRead
	// opEcho only replies, and opRefuse is refused.
	opEcho
	opRefuse
	// opSetTimer and opStopTimer change the call's timer.
	opSetTimer
	opStopTimer
)

// probeTimer is the state of a timer, as the machine sees it.
type probeTimer struct {
	duration time.Duration
	pending  bool
	stopped  bool
}

// probe is the protocol that CheckHost gives to a host, and also its machine.
// Unlike a real machine it is not deterministic: its state is in the monitor,
// and some of its steps take time.
type probe struct{ m *monitor }

func (probe) Empty(machine.NodeID) machine.Durable { return &probeStorage{} }

func (p probe) Clone() machine.Machine { return p }

func (probe) AppendTo(b []byte) []byte { return b }

// Timeout implements machine.Timed.
func (p probe) Timeout(t machine.Timer) (least, most time.Duration) {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	key, _ := t.(token)
	if timer := p.m.timers[key]; timer != nil {
		return timer.duration, timer.duration
	}
	return time.Second, time.Second
}

func (p probe) Recover(_ machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	m := p.m
	m.mu.Lock()
	defer m.mu.Unlock()
	own, isOwn := storage.(*probeStorage)
	switch {
	case !isOwn:
		m.fail(undecided("Recover got a storage of type %T, expected the one from HostEnv.Protocol.Empty", storage))
	case m.recovered:
		m.fail(undecided("Recover was called twice, expected one call for each start"))
	default:
		m.recovered = true
		m.observeRecovery(own.numbers)
		p.apply(out, 0, "Recover")
	}
	return p
}

func (p probe) Step(in machine.Input, out *machine.Output) {
	_, in = machine.Reading(in)
	in = machine.Value(in)
	// The monitor stays unlocked during a slow step, so that it sees what the
	// host does meanwhile.
	time.Sleep(p.beginStep(in, out))

	m := p.m
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stepping = false
	switch in := in.(type) {
	case machine.Request:
		p.request(in, out)
	case machine.Flush:
		p.flush(out)
	case machine.Persisted:
		out.Action = "Persisted"
		m.observePersisted(in.Seq)
		p.apply(out, 0, "a Persisted step")
	case machine.Fire:
		out.Action = "Fire"
		p.fire(in.Timer)
		p.apply(out, 0, "a Fire step")
	}
}

// beginStep checks how Step was called, and returns how long the step takes.
func (p probe) beginStep(in machine.Input, out *machine.Output) time.Duration {
	m := p.m
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stepping {
		m.fail(broken("concurrent steps", fmt.Sprintf("the step %q began during another step", in),
			"Step the machine from one goroutine, or under one lock"))
	}
	m.stepping = true
	if !out.Empty() {
		m.fail(broken("output not reset", fmt.Sprintf("the step %q got an Output that was not empty", in),
			"Call Output.Reset before each step"))
	}

	request, _ := in.(machine.Request)
	c := p.callOf(request)
	if c == nil {
		return 0
	}
	c.stepped = true
	return c.delay
}

func (p probe) callOf(r machine.Request) *call {
	key, _ := r.Op.(token)
	return p.m.calls[key]
}

// The remaining methods need the monitor's lock.

func (p probe) request(in machine.Request, out *machine.Output) {
	m := p.m
	c := p.callOf(in)
	if c != nil && in.ID == 0 {
		m.fail(broken("invalid request ID", fmt.Sprintf("the machine got %v with the ID 0, which means no request", c.token),
			"Give each pending request its own ID, other than 0"))
	}
	if c == nil || c.op == opRefuse {
		return
	}
	out.Action = "Request"
	c.id = in.ID
	switch c.op {
	case opWrite:
		p.write(out, m.newToken(recordRole), m.newToken(recordRole), m.newToken(recordRole))
		p.respond(out, c, out.Seq)
	case opCompact:
		p.write(out, m.newToken(recordRole))
		out.Records[0] = compaction{token{compactionRole, m.numbers[recordRole]}}
		p.respond(out, c, out.Seq)
	case opWriteAtFlush:
		m.unflushed = append(m.unflushed, c)
	case opCrash:
		// With one record, half of the append ends inside a record.
		p.write(out, m.newToken(recordRole))
		m.crashAt = out.Seq
		p.respond(out, c, out.Seq)
	case opRead:
		var after machine.Seq
		if m.acknowledged < m.issued() {
			after = m.issued()
		}
		p.respond(out, c, after)
	case opEcho:
		p.reply(out, c, 0)
	case opSetTimer, opStopTimer:
		p.changeTimer(out, c)
		p.reply(out, c, 0)
	}
}

func (p probe) flush(out *machine.Output) {
	m := p.m
	if len(m.unflushed) == 0 {
		return
	}
	out.Action = "Flush"
	p.write(out, m.newToken(recordRole))
	for _, c := range m.unflushed {
		p.respond(out, c, out.Seq)
	}
	m.unflushed = nil
}

// write outputs the next batch.
func (p probe) write(out *machine.Output, records ...token) {
	m := p.m
	for _, r := range records {
		out.Records = append(out.Records, r)
		m.log = append(m.log, r.number)
	}
	m.batchEnds = append(m.batchEnds, len(m.log))
	out.Seq = m.issued()
}

// respond outputs a message, two commands and a reply, which wait for a batch.
func (p probe) respond(out *machine.Output, c *call, after machine.Seq) {
	origin := "the step for " + c.token.String()
	out.Send(peerNode, p.newEffect(messageRole, after, origin), after)
	p.apply(out, after, origin)
	p.apply(out, after, origin)
	p.reply(out, c, after)
}

func (p probe) apply(out *machine.Output, after machine.Seq, origin string) {
	command := p.newEffect(commandRole, after, origin)
	p.m.unapplied[after] = append(p.m.unapplied[after], command)
	out.Apply(command, after)
}

func (p probe) reply(out *machine.Output, c *call, after machine.Seq) {
	c.reply = p.newEffect(replyRole, after, "the step for "+c.token.String())
	c.replied = true
	out.Reply(c.id, c.reply, after)
}

func (p probe) newEffect(r role, after machine.Seq, origin string) token {
	t := p.m.newToken(r)
	p.m.effects[t] = effect{after: after, origin: origin}
	return t
}

func (p probe) changeTimer(out *machine.Output, c *call) {
	timer := p.m.timers[c.timer]
	c.timerWasPending = timer.pending
	timer.stopped = c.op == opStopTimer
	timer.pending = !timer.stopped
	out.Timers = append(out.Timers, machine.TimerChange{Timer: c.timer, Stop: timer.stopped})
}

func (p probe) fire(t machine.Timer) {
	const remedy = "Check that a timer is still pending right before the Fire step: " +
		"it may expire during the step that stops or restarts it"
	m := p.m
	key, _ := t.(token)
	timer := m.timers[key]
	switch {
	case timer == nil:
		m.fail(broken("unknown timer fired", fmt.Sprintf("the machine got Fire for %v, which it has not set", t),
			"Fire only the values in Output.Timers"))
	case timer.stopped:
		m.fail(broken("stopped timer fired", fmt.Sprintf("the machine got Fire for %v after a step had stopped it", t), remedy))
	case !timer.pending:
		m.fail(broken("timer fired twice", fmt.Sprintf("the machine got Fire for %v again, without having set it again", t), remedy))
	default:
		timer.pending = false
	}
}
