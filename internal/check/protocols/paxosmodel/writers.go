package paxosmodel

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// writers are all clients, and what they have seen. It is an immutable value.
type writers struct {
	config *RegisterConfig
	all    []writer
	// longest is the longest value that was read, or that is known to be written.
	// lost has the letters of changes that are known to have no effect.
	longest, lost string
	deleted       bool // a client was told that the register is deleted
	wrong         string
	cleanup       cleanup
	// asks and answers are counted for reports. They are no part of the state.
	asks, answers int
}

type writer struct {
	changes, reads, deletes, moves, joins int // how many it has begun
	waiting                               bool
	held                                  register.Held // open for a change
	writes                                string        // the value that it writes, "" if it does not
	// least is what was the longest value when the request was made: the answer
	// must not be older. If the register was deleted, it is noValue.
	least string
}

// cleanup says whether the nodes must remove the data of a deleted register.
type cleanup struct {
	// recorded means that a node has made the deletion durable.
	recorded bool
	// teller is the last node that has replied Deleted, unless it has crashed since. It may
	// lose its record in a crash: see register.Node.Durable.
	teller machine.NodeID
}

func (c cleanup) isDue() bool { return c.recorded || c.teller != 0 }

func (c cleanup) after(step *explore.Step) cleanup {
	if step.After != nil && StorageOf(step.After).Standing() == paxos.Informed {
		c.recorded = true
	}
	if slices.ContainsFunc(step.Replies, func(r machine.Reply) bool { return r.Result == register.Deleted{} }) {
		c.teller = step.Event.Node
	}
	if step.Event.Kind == explore.Crash && step.Event.Node == c.teller {
		c.teller = 0
	}
	return c
}

// noValue is in no value.
const noValue = string(rune('a' - 1))

// least returns what a request must see that is made now.
func (g *writers) least() string {
	if g.deleted {
		return noValue
	}
	return g.longest
}

func letter(k, change int) string { return string(rune('a' + 5*k + change)) }

func (g *writers) Offers() []explore.Offer {
	var offers []explore.Offer
	for k := range g.all {
		c, id := &g.all[k], machine.NodeID(k+1)
		ask := func(op machine.Op) {
			offers = append(offers, explore.Offer{Node: id, Request: machine.Request{ID: machine.RequestID(k + 1), Op: op}})
		}
		if c.joins == 0 && slices.Contains(g.config.Late, id) {
			ask(paxos.Join{New: true})
		}
		switch {
		case c.waiting:
		case c.held != (register.Held{}):
			ask(register.Write{Ballot: c.held.Ballot, Value: c.held.Value + letter(k, c.changes-1)})
		default:
			if c.changes < g.config.Changes && (g.config.Changers == nil || slices.Contains(g.config.Changers, id)) {
				ask(register.Change{})
			}
			if c.reads < g.config.Reads {
				ask(register.Read{})
			}
			if k < g.config.Deleters && c.deletes == 0 {
				ask(register.Delete{})
			}
			if moves := g.config.Moves[id]; c.moves < len(moves) {
				ask(register.Move{Nodes: moves[c.moves].Encode()})
			}
		}
	}
	return offers
}

func (g *writers) Observe(step *explore.Step) explore.Ghost {
	ended := step.Action == register.ActionLearnDeletion || step.Action == register.ActionEnter || step.Action == register.ActionLeave
	cleanup := g.cleanup
	if g.config.Rounds == 0 { // only then is Forgotten checked, so other models get no more states
		cleanup = cleanup.after(step)
	}
	if step.Event.Kind != explore.Ask && step.Event.Kind != explore.Crash && len(step.Replies) == 0 && !ended && cleanup == g.cleanup {
		return g
	}
	next := *g
	next.cleanup = cleanup
	next.all = slices.Clone(g.all)
	switch step.Event.Kind {
	case explore.Ask:
		next.asked(&next.all[step.Event.Node-1], step.Event.Request.Op)
	case explore.Crash: // the client does not know the outcome
		c := &next.all[step.Event.Node-1]
		*c = writer{changes: c.changes, reads: c.reads, deletes: c.deletes, moves: c.moves, joins: c.joins}
	}
	for _, r := range step.Replies {
		if r.Result != machine.Result(paxos.Joined{}) {
			next.answered(int(r.ID)-1, r.Result)
		}
	}
	if ended { // what the client holds will be refused
		next.all[step.Event.Node-1].held = register.Held{}
	}
	return &next
}

func (g *writers) asked(c *writer, op machine.Op) {
	if _, is := op.(paxos.Join); is { // the client does not wait for it
		c.joins++
		return
	}
	c.waiting = true
	g.asks++
	switch op := op.(type) {
	case register.Read:
		c.reads++
		c.least = g.least()
	case register.Change:
		c.changes++
		c.least = g.least()
	case register.Delete:
		c.deletes++
	case register.Move:
		c.moves++
	case register.Write:
		c.held, c.writes = register.Held{}, op.Value
	}
}

func (g *writers) answered(k int, r machine.Result) {
	if k < 0 || k >= len(g.all) || !g.all[k].waiting {
		g.wrong = fmt.Sprintf("client %d received %v without a pending request", k+1, r)
		return
	}
	c := &g.all[k]
	c.waiting = false
	g.answers++
	switch r := r.(type) {
	case register.Value:
		g.saw(k, r.Value, c.least)
		c.least = ""
	case register.Held:
		// It may be overtaken before it was proposed, so that it says little.
		c.held = r
	case register.Written:
		g.saw(k, c.writes, c.least)
		c.writes, c.least = "", ""
	case register.Lost, register.Elsewhere:
		if c.writes != "" {
			g.lose(c.writes[len(c.writes)-1:])
		}
		c.writes, c.least = "", ""
	case register.Deleted:
		g.deleted = true
		c.least = ""
	}
}

// saw notes a value that the register had between a request and its answer. All such
// values are beginnings of the last one.
func (g *writers) saw(k int, value, least string) {
	switch {
	case !strings.HasPrefix(value, least):
		g.wrong = fmt.Sprintf("client %d saw %q, but %q was seen before its request", k+1, value, least)
	case !strings.HasPrefix(g.longest, value) && !strings.HasPrefix(value, g.longest):
		g.wrong = fmt.Sprintf("client %d saw %q, and another client %q", k+1, value, g.longest)
	case strings.ContainsAny(value, g.lost):
		g.wrong = fmt.Sprintf("client %d saw %q, but the changes %q were reported as failed", k+1, value, g.lost)
	case len(value) > len(g.longest):
		g.longest = value
	}
}

func (g *writers) AppendTo(b []byte) []byte {
	if g.cleanup.isDue() {
		b = fmt.Append(b, g.cleanup)
	}
	return fmt.Appendf(b, "%v %q %q %t %q", g.all, g.longest, g.lost, g.deleted, g.wrong)
}

// lose notes the letter of a change that has no effect. The letters are in order.
func (g *writers) lose(letter string) {
	at, _ := slices.BinarySearch([]byte(g.lost), letter[0])
	g.lost = g.lost[:at] + letter + g.lost[at:]
}
