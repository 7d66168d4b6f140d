package group

import (
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// Each ballot carries the value to each node and back. On a slow link, the copies of a
// large value would pile up faster than they leave. So a node sends only the digest
// of a value that its peer presumably has, and the value if the peer reports a miss.

const (
	// largeValue is the size in bytes from which a digest replaces a value.
	largeValue = 4 << 10
	// cachedValues covers the current value and the one that it replaces.
	cachedValues = 2
	// A value is out of use after idleSweeps sweeps.
	idleSweeps, sweepInterval = 2, 30 * time.Second
)

// values has the large values that were last sent or received, the latest first.
type values []*value

type value struct {
	text   string
	digest digest
	// local means that it began here. Any other value was sent to all nodes.
	local bool
	sent  map[machine.NodeID]transfer
	idle  int // sweeps since its last use
}

// transfer is what a peer was sent of a value.
type transfer struct {
	copies uint64
	last   machine.Message // the latest that was abbreviated, without the value
}

// remember returns the value of a state, or nil if it is small.
func (vs *values) remember(state string, local bool) *value {
	if len(state) < largeValue {
		return nil
	}
	cell, err := register.Decode(state)
	if err != nil || len(cell.Value) < largeValue {
		return nil
	}
	text := state[len(state)-len(cell.Value):] // which shares the memory of the vote
	v := vs.use(func(v *value) bool { return v.text == text })
	if v == nil {
		v = &value{digest: sha256.Sum256([]byte(text)), local: local, sent: map[machine.NodeID]transfer{}}
		*vs = slices.Insert((*vs)[:min(len(*vs), cachedValues-1)], 0, v)
	}
	v.text = text
	return v
}

// use moves a value to the front and returns it, or returns nil.
func (vs values) use(match func(*value) bool) *value {
	i := slices.IndexFunc(vs, match)
	if i < 0 {
		return nil
	}
	vs[0], vs[i] = vs[i], vs[0]
	vs[0].idle = 0
	return vs[0]
}

// sweep drops the values that are out of use. Of the value in the node's own vote it
// keeps the digest.
func (vs *values) sweep(vote string) {
	for _, v := range *vs {
		if v.idle++; v.idle >= idleSweeps {
			v.local = false
			clear(v.sent)
		}
	}
	*vs = slices.DeleteFunc(*vs, func(v *value) bool { return v.idle >= idleSweeps && !strings.HasSuffix(vote, v.text) })
}

// send returns what a peer is sent for a message.
func (vs *values) send(to machine.NodeID, m machine.Message) machine.Message {
	state := stateOf(m)
	v := vs.remember(state, true)
	if v == nil {
		return m
	}
	copies := v.sent[to].copies
	if v.local && copies == 0 {
		v.sent[to] = transfer{copies: copies + 1}
		return m
	}
	short := withState(m, strings.Clone(state[:len(state)-len(v.text)]))
	v.sent[to] = transfer{copies, short}
	return abbreviated{reference{v.digest, copies}, short}
}

// receive returns the message for the machine, or a response, or neither.
func (vs *values) receive(from machine.NodeID, m machine.Message) (received, response machine.Message) {
	switch m := m.(type) {
	case abbreviated:
		if v := vs.use(m.names); v != nil {
			return v.complete(m.message), nil
		}
		return nil, missing{m.reference}
	case missing:
		v := vs.use(m.names)
		if v == nil || v.sent[from].last == nil || v.sent[from].copies != m.copies { // a copy has left since
			return nil, nil
		}
		response = v.complete(v.sent[from].last)
		v.sent[from] = transfer{copies: m.copies + 1}
		return nil, response
	}
	vs.remember(stateOf(m), false)
	return m, nil
}

func (r reference) names(v *value) bool { return v.digest == r.digest }

// complete puts the value back into a message.
func (v *value) complete(m machine.Message) machine.Message { return withState(m, stateOf(m)+v.text) }

// stateOf returns the encoded register.Cell in a message that can have a value, or "".
func stateOf(m machine.Message) string {
	switch m := m.(type) {
	case paxos.Accept:
		return m.Value
	case paxos.Promise:
		return m.Vote.Value
	case register.Handover:
		return m.Vote.Value
	}
	return ""
}

// withState replaces what stateOf returns.
func withState(m machine.Message, state string) machine.Message {
	switch m := m.(type) {
	case paxos.Accept:
		m.Value = state
		return m
	case paxos.Promise:
		m.Vote.Value = state
		return m
	case register.Handover:
		m.Vote.Value = state
		return m
	}
	return m
}
