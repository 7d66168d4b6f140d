package exhaustive

import (
	"encoding/binary"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// Always is an optional interface of an explore.Spec. It lets the search check
// a step once for all states that differ only in parts that the step does not
// touch. It needs an abstraction with Variables and an unreliable network.
// Steps that it does not accept are checked one by one.
type Always interface {
	// StepAlways reports whether a step is a step of the action whatever the
	// unknown values in the two states are: see value.Unknown.
	StepAlways(action machine.Action, before, after value.State) bool
}

// classes judges steps of nodes. A step is judged together with the environment
// in which it is taken, and for all states of other nodes and all messages that
// are on their way besides.
type classes struct {
	spec Always
	// loose is set if the part of a site does not consist of what its node and
	// the envelopes in its inbox contribute. Then nothing is judged here.
	loose  atomic.Bool
	shards [64]struct {
		sync.Mutex
		accepted map[uint64]bool // by environment and step
	}
	mu     sync.Mutex
	always map[string]bool   // the classes that are accepted: see classOf
	needed map[uint32]uint64 // by action
}

func newClasses(spec explore.Spec, sys *explore.System) *classes {
	always, ok := spec.(Always)
	if !ok || sys.Abstraction.Variables == nil || sys.Network != explore.Unreliable {
		return nil
	}
	c := &classes{spec: always, always: map[string]bool{}, needed: map[uint32]uint64{}}
	for i := range c.shards {
		c.shards[i].accepted = map[uint64]bool{}
	}
	return c
}

// accept reports whether the specification accepts a step in an environment,
// whatever else is in the world.
func (c *classes) accept(x *expander, own *node, env *environment, n *successor) bool {
	key := uint64(env.id)<<32 | uint64(n.edge.step.id)
	memo := x.observedAt(key)
	if memo.key == key && memo.accepted {
		return true
	}
	shard := &c.shards[key*spread>>58]
	shard.Lock()
	accepted, known := shard.accepted[key]
	shard.Unlock()
	if !known {
		accepted = c.judge(x, own, env, n)
		shard.Lock()
		shard.accepted[key] = accepted
		shard.Unlock()
	}
	if memo.key == key {
		memo.accepted = accepted
	}
	return accepted
}

// judge asks about a step with as few values of the environment as possible, so
// that one answer holds for many environments.
func (c *classes) judge(x *expander, own *node, env *environment, n *successor) bool {
	before, after := x.s.environmentPart(env).value, x.s.environmentPart(x.environment(n.env)).value
	needed := c.neededBy(n.edge.step.action)
	class := classOf(x.s, n.edge.step, before, after, needed)
	c.mu.Lock()
	always := c.always[class]
	c.mu.Unlock()
	ask := func(known uint64) bool { return c.ask(x.s, own, n, before, after, known) }
	if always || ask(needed) {
		c.note(class, n.edge.step.action, needed)
		return true
	}
	if !ask(everything) {
		return false
	}
	more := everything
	for i := range x.s.abstraction.Variables {
		if with := needed | 1<<i; x.s.abstraction.Variables[i].Of == explore.OfGhost && with != needed && ask(with) {
			more = with
			break
		}
	}
	c.note(classOf(x.s, n.edge.step, before, after, more), n.edge.step.action, more)
	return true
}

// everything is the set of all variables, by their numbers.
const everything = ^uint64(0)

// neededBy returns the variables of the environment that must be known to judge
// steps of an action, as far as this has been found out.
func (c *classes) neededBy(action uint32) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.needed[action]
}

// note notes that the steps of a class are accepted, and what must be known to
// see this.
func (c *classes) note(class string, action uint32, needed uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.always[class] = true
	c.needed[action] |= needed
}

// classOf names the class of a step: the step, what it changes in the
// environment, and the values of the variables that must be known.
func classOf(s *space, t *step, before, after value.Value, known uint64) string {
	class := binary.AppendUvarint(nil, uint64(t.id))
	for i := range s.abstraction.Variables {
		if v := &s.abstraction.Variables[i]; v.Of == explore.OfGhost {
			if from, to := before.Element(v.Element), after.Element(v.Element); from != to || known>>i&1 == 1 {
				class = value.Tuple(value.Int(int64(i)), from, to).AppendTo(class)
			}
		}
	}
	return string(class)
}

// ask asks the specification about a step in which only the node that steps and
// the messages that it receives and sends are known. Of the environment, it
// shows what the step changes, and the variables whose numbers are in known.
func (c *classes) ask(s *space, own *node, n *successor, before, after value.Value, known uint64) bool {
	at, variables := int(n.place), s.abstraction.Variables
	from, to := make([]value.Field, len(variables)), make([]value.Field, len(variables))
	now, next := s.bare(own), s.bare(n.edge.step.after)
	for i := range variables {
		v := &variables[i]
		from[i].Name, to[i].Name = v.Name, v.Name
		unknown := func(place int) value.Value { return value.Unknown(i*s.width() + place) }
		switch v.Of {
		case explore.OfGhost:
			from[i].Value, to[i].Value = before.Element(v.Element), after.Element(v.Element)
			if known>>i&1 == 0 && from[i].Value == to[i].Value {
				from[i].Value, to[i].Value = unknown(0), unknown(0)
			}
		case explore.OfNode:
			from[i].Value, to[i].Value = unknown(0), unknown(0)
			if v.Node == at {
				from[i].Value, to[i].Value = now.Element(v.Element), next.Element(v.Element)
			}
		case explore.OfNodes:
			values := make([]value.Value, len(s.places)-v.Node)
			for k := range values {
				values[k] = unknown(k)
			}
			from[i].Value = value.Tuple(values...)
			if at >= v.Node {
				values[at-v.Node] = now.Element(v.Element)
				from[i].Value = value.Tuple(values...)
				values[at-v.Node] = next.Element(v.Element)
			}
			to[i].Value = value.Tuple(values...)
		case explore.UnionOfNodes:
			received, sent := s.messages(n, v.Element)
			from[i].Value = value.Union(received, value.Set(unknown(0)))
			to[i].Value = value.Union(from[i].Value, sent)
		}
	}
	return c.spec.StepAlways(n.edge.step.step.Action, value.NewState(from...), value.NewState(to...))
}
