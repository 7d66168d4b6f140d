package bare

import (
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// The properties that a host must have.
const (
	durability  = "what is acknowledged survives a power loss"
	punctuality = "timers fire on time"
	effectOrder = "effects leave in order, once their batch is durable"
	delivery    = "messages arrive once, and in order"
	outcomes    = "a call reports its true outcome"
	trueReports = "a host's reports are true"
	liveness    = "a healthy host does its work in time"
	bounded     = "resources follow live data"
)

// group is the machine and the application of a group.
type group struct {
	*host.Runner
	n      *node
	hosted *host.Group
	stored *storedGroup

	state   state
	journal machine.Journal
	// inFlight has the state after each batch that is not acknowledged, and waiting
	// the commands that the host has not applied.
	inFlight []state
	waiting  []machine.Apply
	got      uint64 // in the last acknowledged state
	// unanswered has the writes that the machine has accepted.
	unanswered []machine.RequestID
	// timers has the time at which each pending timer was set.
	timers map[number]time.Time
	// latest has the ID of each node's last ordered message.
	latest map[machine.NodeID]uint64
	peers  map[machine.NodeID]string // of SetPeers
}

// action is a request that the machine executes by calling it.
type action func(machine.RequestID, *machine.Output)

func (action) AppendTo(b []byte) []byte { return b }
func (action) String() string           { return "an action" }

// cancellation is the action of Request.Cancel, which needs a type of its own.
type cancellation struct{ action }

// post lets the machine call f in a step.
func (g *group) post(f func(*machine.Output)) {
	g.Post(action(func(_ machine.RequestID, out *machine.Output) { f(out) }))
}

func (g *group) Clone() machine.Machine   { panic("a host does not clone machines") }
func (g *group) AppendTo(b []byte) []byte { return b }

func (g *group) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if c, ok := in.Op.(cancellation); ok {
			in.Op = c.action
		}
		in.Op.(action)(in.ID, out)
	case machine.Persisted:
		g.persisted(in.Seq)
	case machine.Fire:
		g.fire(in.Timer.(number), out)
	case machine.Receive:
		g.receive(in.From, messageOf(in.Message), out)
	}
}

// persist writes the state, and adds commands that wait for this or an earlier batch.
func (g *group) persist(padding int, out *machine.Output) {
	g.state.Writes++
	g.inFlight, g.stored.states = append(g.inFlight, g.state), append(g.stored.states, g.state)
	out.Persist(g.journal.Next(), record{State: g.state, Padding: uint64(padding)})
	for range 2 {
		out.Apply(number(g.n.c.newID()), out.Seq-machine.Seq(g.n.Rand().IntN(len(g.inFlight))))
	}
	g.waiting = append(g.waiting, out.Applies...)
	slices.SortStableFunc(g.waiting, func(a, b machine.Apply) int { return int(a.After) - int(b.After) })
}

// compact is persist with a record that empties the state.
func (g *group) compact(out *machine.Output) {
	g.state.Extra = 0
	g.persist(0, out)
	out.Records[0] = compaction{out.Records[0].(record)}
}

func (g *group) persisted(seq machine.Seq) {
	g.journal.Acknowledge(seq)
	g.stored.acknowledge(g.inFlight[0])
	hasPart := g.inFlight[0].Got != g.got
	g.got = g.inFlight[0].Got
	g.inFlight = g.inFlight[1:]
	released := len(g.waiting) == 0 || g.waiting[0].After > seq
	g.n.demand(released || g.hosted.Err() != nil, effectOrder, "batch %d is durable, and these still wait: %v", seq, g.waiting)
	if hasPart && g.n.flaky || g.n.c.oneIn(40) {
		g.n.inspect()
	}
}

func (g *group) Apply(c machine.Command) {
	g.n.demand(len(g.waiting) > 0 && g.waiting[0].Command == c, effectOrder, "command %v is applied, expected the first of %v", c, g.waiting)
	later := int(g.journal.Last() - g.waiting[0].After)
	g.stored.acknowledge(g.inFlight[len(g.inFlight)-1-later])
	g.waiting = g.waiting[1:]
}

func (g *group) Reply(id machine.RequestID, result machine.Result) {
	g.unanswered = slices.DeleteFunc(g.unanswered, func(other machine.RequestID) bool { return other == id })
	g.Runner.Reply(id, result)
}

func (g *group) setTimer(t number, out *machine.Output) {
	n, c := g.n, g.n.c
	set, calmSince := n.Now(), c.calmSince
	g.timers[t] = set
	out.SetTimer(t)
	if !c.calm() {
		return
	}
	_, most := protocol{}.Timeout(t)
	n.AfterFunc(most+time.Millisecond+5*c.w.Duration("lag"), func() {
		excused := c.calmSince != calmSince || g.hosted.Err() != nil
		n.demand(excused || !g.timers[t].Equal(set), punctuality, "a timer of at most %v has not fired after %v", most, n.Since(set))
	})
}

func (g *group) fire(t number, out *machine.Output) {
	set, pending := g.timers[t]
	least, _ := protocol{}.Timeout(t)
	g.n.demand(pending, punctuality, "a timer fires that is not set")
	g.n.demand(g.n.Since(set) >= least, punctuality, "a timer of %v fires after %v", least, g.n.Since(set))
	delete(g.timers, t)
	if least < time.Second && g.n.c.oneIn(2) {
		g.setTimer(t, out)
	}
}

func (g *group) receive(from machine.NodeID, m message, out *machine.Output) {
	n := g.n
	if n.c.received[m.ID] {
		n.demand(n.c.repeatable[m.ID], delivery, "%v arrives again", m)
		delete(n.c.repeatable, m.ID)
	}
	n.c.received[m.ID] = true
	if from != n.id && !slices.Contains(n.stored.met, from) {
		n.stored.met = append(n.stored.met, from)
		n.inspect()
	}
	if m.Kind == ordered {
		n.demand(m.ID > g.latest[from], delivery, "%v arrives after message %d", m, g.latest[from])
		g.latest[from] = m.ID
	}
	if p := m.Attached; m.Kind == withPart && p.Offset == g.state.progress(p.Blob) {
		g.state.Incoming, g.state.Got = p.Blob, p.Offset+p.Length
		g.persist(0, out)
	}
}

// progress returns how many bytes of a peer's blob are there.
func (s state) progress(b machine.Blob) uint64 {
	if s.Incoming != b {
		return 0
	}
	return s.Got
}

func (g *group) Pacer() machine.Pacer                             { return g }
func (g *group) Sending(_ machine.NodeID, m machine.Message) bool { return messageOf(m).Kind == spare }
func (g *group) Receiving(machine.NodeID, machine.Message) bool   { return false }

func (g *group) PeerChanged(id machine.NodeID) {
	g.n.demand(!g.n.c.calm(), trueReports, "the connection to node %d changes without a fault", id)
	if g == g.n.first() {
		g.n.changes++
		g.n.checkPeers()
	}
}

func (g *group) PeerStopped(machine.NodeID) {
	if g == g.n.first() {
		g.n.stops++
	}
}

// setPeers also checks that the host keeps exactly the peers of its groups.
func (g *group) setPeers(peers map[machine.NodeID]string) {
	n := g.n
	g.peers = peers
	g.hosted.SetPeers(peers)
	all := map[machine.NodeID]string{}
	for _, other := range n.groups {
		maps.Copy(all, other.peers)
	}
	delete(all, n.id)
	n.checkPeers()
	got, want := slices.Sorted(maps.Keys(n.peers)), slices.Sorted(maps.Keys(all))
	n.demand(slices.Equal(got, want), trueReports, "the host has the peers %v, and its groups have %v", got, want)
}

// checkPeers compares the status of the peers with the previous one.
func (n *node) checkPeers() {
	peers := n.host.Peers()
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		now := peers[id]
		if before, known := n.peers[id]; known && now.Connected != before.Connected {
			n.demand(!now.Since.Before(n.peersAt), trueReports, "Connected of node %d has become %v within the last %v, but Since is %v ago",
				id, now.Connected, n.Since(n.peersAt), n.Since(now.Since))
		}
	}
	n.peers, n.peersAt = peers, n.Now()
}
