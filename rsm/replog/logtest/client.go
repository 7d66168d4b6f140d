package logtest

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// client is a client of a Crowd, and what it waits for. It is a value: its
// session is copied before it changes.
type client struct {
	process int64
	// session is nil before the client has one.
	session *rsm.Client
	doing   activity
	op      operation
	// seq is the number of the command that the client writes. attempts is how
	// many requests it has made for its current activity.
	seq      uint64
	attempts int
	// open says that the client waits for the answer to its last request. That
	// request is id. It was sent to node in the step since. earlier has the
	// earlier requests, whose answers the client no longer waits for.
	open    bool
	id      machine.RequestID
	node    machine.NodeID
	since   uint64
	earlier []machine.RequestID
	// from is the index up to which the log was applied at any node when the
	// request was made. A read waits until its node has applied the log up to
	// index, which is 0 before the read has one.
	from, index uint64
}

// activity is what a client does.
type activity uint8

const (
	resting activity = iota
	registering
	fetching
	writing
)

// operation reads a key, or writes a value that is not 0.
type operation struct {
	key   int
	value uint64
}

const (
	// patience is the number of steps after which clients stop waiting for an
	// answer.
	patience = 250
	// mostAttempts is how often clients propose a command at most.
	mostAttempts = 5
	// lostAnswers is the number of answers to commands of which one gets lost
	// on its way. The client then knows that no answer will come.
	lostAnswers = 8
	// skew is how many steps the clock of each client is ahead of the clock of
	// the client before it.
	skew = 5
)

// plan returns the next request of a client, if that request has the given ID.
// It also returns the client as it is after the request.
func (g *Crowd) plan(c client, id machine.RequestID) (client, machine.Op) {
	now := g.steps + skew*uint64(id%firstOperation)
	if c.session != nil {
		c.session = c.session.Clone()
	}
	if c.attempts > 0 {
		c.earlier = append(slices.Clip(c.earlier), c.id)
	}
	c.id, c.open = id, true
	c.attempts++
	if c.doing == resting {
		g.begin(&c, id)
	}
	switch c.doing {
	case registering:
		return c, g.workload.Log.Propose(string(rsm.Register{Now: now}.AppendTo(nil)))
	case fetching:
		return c, g.workload.Log.ReadIndex()
	}
	e, _ := c.session.Attempt(c.seq, now)
	return c, g.workload.Log.Propose(string(e.AppendTo(nil)))
}

// begin chooses what a client that rests does next: two of three operations
// write, if there is a session.
func (g *Crowd) begin(c *client, id machine.RequestID) {
	if c.session == nil || c.session.Over() {
		c.doing = registering
		return
	}
	mixed := mix(id)
	c.op = operation{key: int(mixed) % g.workload.Keys}
	c.doing = fetching
	if mixed/64%3 == 0 {
		return
	}
	c.op.value = uint64(id)
	seq, err := c.session.Begin(c.op.command())
	if err != nil {
		c.op, c.doing = operation{}, registering // one command at a time is never too many, so the session is over
		return
	}
	c.doing, c.seq = writing, seq
}

// mix returns a hash of an ID.
func mix(id machine.RequestID) uint64 { return uint64(id) * 0x9e3779b97f4a7c15 >> 32 }

// change returns a copy of a client that may be changed.
func (g *Crowd) change(i int) *client {
	g.clients = slices.Clone(g.clients)
	c := &g.clients[i]
	if c.session != nil {
		c.session = c.session.Clone()
	}
	return c
}

// asker returns the client that has made the request for its current activity,
// and whether it still waits for the answer. It returns nil if there is no such
// client.
func (g *Crowd) asker(id machine.RequestID) (c *client, waits bool) {
	i := int(id % firstOperation)
	if id < firstOperation || i >= len(g.clients) {
		return nil, false
	}
	switch c := &g.clients[i]; {
	case c.attempts > 0 && c.id == id:
		return g.change(i), c.open
	case slices.Contains(c.earlier, id):
		return g.change(i), false
	}
	return nil, false
}

// answered takes the answer of a node.
func (g *Crowd) answered(r machine.Reply) {
	c, waits := g.asker(r.ID)
	if c == nil || !waits {
		return
	}
	result, ok := r.Result.(replog.Answered)
	if !ok {
		g.noteUntrue("request %d is answered by %v, which is a %T, expected a replog.Answered", r.ID, r.Result, r.Result)
		return
	}
	switch a := result.Answer(); {
	case a.Outcome == replog.Nothing:
		g.settle(c, rsm.Outcome{Kind: rsm.NotApplied})
	case a.Outcome == replog.Unknown:
		g.settle(c, rsm.Outcome{})
	case c.doing != fetching:
		g.noteUntrue("proposal %d is answered by %v, expected an entry", r.ID, r.Result)
	default:
		if a.Index < c.from {
			g.noteUntrue("read %d returned index %d, but %d was already applied when it began", r.ID, a.Index, c.from)
		}
		c.index = max(a.Index, 1)
	}
}

// told takes the outcome of an entry at the node where it was proposed. The
// outcome Applied counts even if the client no longer waits for it.
func (g *Crowd) told(r *replica, id machine.RequestID, o rsm.Outcome) {
	c, waits := g.asker(id)
	if c == nil || !waits && (o.Kind != rsm.Applied || c.doing != writing) {
		return
	}
	g.noteAnswer(c, o)
	if waits && c.doing == writing && mix(id)%lostAnswers == 0 {
		g.settle(c, rsm.Outcome{})
		return
	}
	if o.Cached {
		g.counts.Repeated++
		if e := g.effectOf(c.op.value); e != nil && e.index <= r.restored {
			g.counts.Remembered++
		}
	}
	g.settle(c, o)
}

// noteAnswer notes an answer that does not agree with the effect of the
// command.
func (g *Crowd) noteAnswer(c *client, o rsm.Outcome) {
	if c.doing != writing || o.Kind != rsm.Applied {
		return
	}
	switch e := g.effectOf(c.op.value); {
	case e == nil:
		g.noteUntrue("the write of %d to key %d returned %q, but had no effect", c.op.value, c.op.key, o.Result)
	case o.Result != strconv.FormatUint(e.version, 10):
		g.noteUntrue("the write of %d to key %d returned %q, but created version %d", c.op.value, c.op.key, o.Result, e.version)
	}
}

// settle takes the outcome of a client's last request, and decides whether the
// client asks again.
func (g *Crowd) settle(c *client, o rsm.Outcome) {
	c.open = false
	switch c.doing {
	case registering:
		if o.Kind == rsm.Registered {
			c.session = rsm.NewClient(o.Session, g.workload.Sessions)
			g.counts.Sessions++
		}
		c.rest()
	case fetching:
		how := unknown
		if o.Kind == rsm.NotApplied {
			how = failed
		}
		g.end(c, how, 0)
	case writing:
		g.settleWrite(c, c.session.Settle(c.seq, o))
	}
}

// settleWrite takes what is known of a command. It ends the operation unless
// the client asks again.
func (g *Crowd) settleWrite(c *client, known rsm.Outcome) {
	how, again := unknown, c.attempts < mostAttempts
	switch known.Kind {
	case rsm.Applied:
		how, again = done, false
	case rsm.NotApplied:
		how, again = failed, again && !c.session.Over() && c.id/firstOperation%2 == 0
	case rsm.Expired:
		again = false
	}
	if c.session.Over() {
		g.counts.Expired++
	}
	if again {
		return
	}
	c.session.GiveUp(c.seq)
	if how == failed {
		g.failures = g.failures.With(c.op.value)
		if e := g.effectOf(c.op.value); e != nil {
			g.noteUntrue("the write of %d to key %d took effect at %d, but is reported as not applied", c.op.value, c.op.key, e.index)
		}
	}
	g.end(c, how, c.op.value)
}

// read answers the reads whose index is applied at a node.
func (g *Crowd) read(at machine.NodeID) {
	r := g.replicas[at-1]
	for i := range g.clients {
		if c := &g.clients[i]; c.open && c.node == at && c.index > 0 && c.index <= max(r.Applied(), 1) {
			g.end(g.change(i), done, r.store.registers[c.op.key].value)
		}
	}
}

// end ends the operation of a client. An operation whose outcome is unknown
// never ends in the history, so the client continues as another process.
func (g *Crowd) end(c *client, how outcome, value uint64) {
	g.see(c, how, value)
	switch how {
	case unknown:
		c.process += int64(len(g.clients))
	case done:
		g.counts.Answered++
	case called, failed:
	}
	c.rest()
}

// rest ends the activity of a client.
func (c *client) rest() { *c = client{process: c.process, session: c.session} }
