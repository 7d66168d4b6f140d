package lockmodel

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

// Simulations have two locks, and a guard for each of their permits.
var names = [...]string{file, "other"}

const (
	permits = 2
	// Resources is the number of guards.
	Resources = len(names) * permits
	// MaxGrants bounds the IDs of grants.
	MaxGrants = 1000
)

// move is what a simulated client does next. Clients obey no lease.
type move string

var moves = []move{"lock", "rlock", "semaphore", "release", "tick", "call", "call", "close"}

func (m move) String() string           { return string(m) }
func (m move) AppendTo(b []byte) []byte { return append(b, m...) }

// call begins or ends a call at the guard of a grant's resource.
type call struct {
	grant Grant
	ends  bool
}

func (c call) String() string           { return fmt.Sprintf("call under %v, ends %t", c.grant, c.ends) }
func (c call) AppendTo(b []byte) []byte { return append(b, c.String()...) }

// Contention returns a system in which clients compete for two locks, as mutexes,
// read locks and semaphores. They make guarded calls even after a grant has ended.
func Contention(clients int) *explore.System { return contend(clients, moves) }

// FullContention is Contention with the remaining commands of the service, and with
// two callers that share each session.
func FullContention(clients int) *explore.System {
	s := contend(clients, slices.Concat(moves, []move{"try", "release last", "renew all", "other caller"}))
	s.Properties = append(s.Properties, explore.Property{Name: "holders are compatible", Holds: holdersAreCompatible})
	return s
}

func contend(clients int, moves []move) *explore.System {
	g := &Ghost{}
	s := &explore.System{
		Name: "lock", Protocol: contention(clients), Nodes: []machine.NodeID{ServiceNode}, Network: explore.Ordered, Ghost: g,
		Faults:     explore.Faults{Crashing: []machine.NodeID{}}, // clients only pause
		Properties: []explore.Property{{Name: "conflicting calls never overlap", Holds: noOverlap}},
	}
	for id := ServiceNode + 1; len(s.Nodes) <= clients; id++ {
		s.Nodes = append(s.Nodes, id)
		for _, m := range moves {
			g.offers = append(g.offers, explore.Offer{Node: id, Request: machine.Request{ID: 1, Op: m}})
		}
	}
	return s
}

func noOverlap(w *explore.World) error {
	running := w.Nodes[0].Innermost().(*Guarded).Running
	for i, g := range running {
		for _, h := range running[:i] {
			if g.Resource == h.Resource && (!g.Shared || !h.Shared) {
				return fmt.Errorf("two calls run concurrently under the conflicting grants %v and %v", h, g)
			}
		}
	}
	return nil
}

// contention is the protocol of a simulation with that many clients.
type contention int

func (contention) Empty(machine.NodeID) machine.Durable { return nothing{} }

func (c contention) Recover(id machine.NodeID, _ machine.Durable, _ *machine.Output) machine.Machine {
	if id == ServiceNode {
		return &Guarded{Service: newService(0, 0)}
	}
	return &contender{next: int(id - ServiceNode), stride: int(c)}
}

// contender is a client with one command in flight at a time. It makes calls
// under its last grant, also long after that has ended.
type contender struct {
	next, stride  int // for IDs of grants that no other client uses
	session, tick uint64
	request       lock.Acquire // zero if there is none
	other         lock.Acquire // the request of a second caller
	last, calling Grant
	busy          bool
}

func (c *contender) Clone() machine.Machine   { return new(*c) }
func (c *contender) AppendTo(b []byte) []byte { return fmt.Append(b, *c) }

func (c *contender) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		a := in.Message.(Told).Answer
		out.Action, c.busy, c.tick, c.session = ActionHandleTold, false, a.Tick, max(c.session, a.Session)
		if a.Outcome == lock.Gone {
			c.session, c.request, c.other = 0, lock.Acquire{}, lock.Acquire{}
		} else if a.Outcome == lock.Granted {
			c.last = grantOf(c.request.Name, lock.Holder{Grant: a.Grant, Note: c.request.Note})
		}
	case machine.Request:
		switch m := in.Op.(move); {
		case m == "call" && c.calling.Token != 0:
			out.Action = ActionUse
			out.Send(ServiceNode, call{c.calling, true}, 0)
			c.calling = Grant{}
		case m == "call" && c.last.Token != 0:
			out.Action, c.calling = ActionUse, c.last
			out.Send(ServiceNode, call{c.calling, false}, 0)
		case !c.busy && c.next <= MaxGrants:
			out.Action, c.busy = ActionGet, true
			out.Send(ServiceNode, Ask{Command: c.command(m)}, 0)
		}
	}
}

func (c *contender) command(m move) (next lock.Command) {
	limit := map[move]uint64{"lock": 1, "try": 1, "rlock": lock.Unlimited, "semaphore": permits}[m]
	switch {
	case c.session == 0:
		next.Op, next.Wall = lock.Open{TTL: 1}, 10*c.tick
	case m == "close" && c.tick%2 == 0:
		next.Op = lock.Close{Session: c.session}
	case m == "release" && c.request.Request != 0:
		next.Op, c.request = lock.Release{Session: c.session, Request: c.request.Request}, lock.Acquire{}
	case m == "release last" && c.request.Request != 0:
		next.Op, c.request = lock.Release{Session: c.session, Request: c.request.Request, Last: true}, lock.Acquire{}
	case m == "other caller":
		c.request, c.other = c.other, c.request
		next.Op = lock.Renew{Session: c.session}
	case m == "renew all":
		next.Op = lock.RenewAll{Sessions: []uint64{c.session}}
	case c.request.Request != 0:
		next.Op = c.request // a retry, whose response has the grant
	case limit == 0:
		next.Op = lock.Renew{Session: c.session}
	default:
		c.request = lock.Acquire{
			Session: c.session, Request: uint64(c.next/c.stride + 1), Name: names[c.next/c.stride%len(names)], Limit: limit,
			Note: fmt.Sprint(c.next, limit == lock.Unlimited), Try: m == "try",
		}
		next.Op, c.next = c.request, c.next+c.stride
	}
	if m == "tick" {
		next.Seen = c.tick
	}
	return next
}

// Guarded is the service and the guards of a simulation.
type Guarded struct {
	Service
	Seen    [Resources]lock.Token
	Running []Grant
}

// Clone implements machine.Machine.
func (s *Guarded) Clone() machine.Machine { return new(*s) }

// AppendTo implements machine.Machine.
func (s *Guarded) AppendTo(b []byte) []byte { return fmt.Append(b, *s) }

// Step implements machine.Machine.
func (s *Guarded) Step(in machine.Input, out *machine.Output) {
	r, _ := machine.Value(in).(machine.Receive)
	switch m := r.Message.(type) {
	case Ask:
		s.handleAsk(r.From, m, out)
	case call:
		out.Action = ActionHandleWrite
		s.Running = slices.DeleteFunc(slices.Clone(s.Running), func(g Grant) bool { return g == m.grant })
		if !m.ends {
			s.enter(m.grant)
		}
	}
}

// enter lets a lock.Guard decide on a call. A Guard cannot be cloned, so enter
// builds one in the same state: it nests the running calls, and inside them
// shows the highest token. A call that would have to wait gives up instead.
func (s *Guarded) enter(g Grant) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var guard lock.Guard
	var inside func(running []Grant) error
	inside = func(running []Grant) error {
		if at := slices.IndexFunc(running, func(h Grant) bool { return h.Resource == g.Resource }); at >= 0 {
			return guard.DoContext(ctx, running[at].Token, func(context.Context) error { return inside(running[at+1:]) })
		}
		_ = guard.DoContext(ctx, s.Seen[g.Resource], func(context.Context) error { return nil })
		return guard.DoContext(ctx, g.Token, func(context.Context) error { return nil })
	}
	if inside(s.Running) == nil {
		s.Running = append(s.Running, g)
	}
	s.Seen[g.Resource] = guard.Highest()
}
