package causal_test

import (
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// stage is the hosts of some nodes. Nothing happens on it but what a test does.
type stage struct {
	t        require.TestingT
	protocol *causal.Protocol
	nodes    map[machine.NodeID]*node
	// mail is on its way, oldest first.
	mail []letter
}

type letter struct {
	from, to machine.NodeID
	message  machine.Message
}

type node struct {
	*causal.Node
	s        *stage
	id       machine.NodeID
	disk     machine.Durable
	unsynced []machine.Output
	answers  []machine.Result
	timers   map[machine.Timer]bool
}

// newStage starts the nodes 1, 2 and 3.
func newStage(t require.TestingT, c causal.Config) (s *stage, one, two, three *node) {
	c.Nodes = []machine.NodeID{1, 2, 3}
	p, err := causal.NewProtocol(c)
	require.NoError(t, err)
	s = &stage{t: t, protocol: p, nodes: map[machine.NodeID]*node{}}
	for _, id := range c.Nodes {
		s.nodes[id] = &node{s: s, id: id, disk: p.Empty(id)}
		s.nodes[id].restart()
	}
	return s, s.nodes[1], s.nodes[2], s.nodes[3]
}

// restart loses what is in flight to the disk.
func (n *node) restart() {
	var out machine.Output
	n.Node = n.s.protocol.Recover(n.id, n.disk, &out).(*causal.Node)
	n.unsynced, n.timers = nil, map[machine.Timer]bool{}
	n.carryOut(out)
}

func (n *node) step(in machine.Input) machine.Action {
	var out machine.Output
	n.Step(in, &out)
	n.carryOut(out)
	return out.Action
}

func (n *node) carryOut(out machine.Output) {
	for _, c := range out.Timers {
		n.timers[c.Timer] = !c.Stop
	}
	if len(out.Records) > 0 {
		n.unsynced = append(n.unsynced, out)
	}
	n.release(out, 0)
}

func (n *node) release(out machine.Output, after machine.Seq) {
	for _, send := range out.Sends {
		if send.After == after {
			m, err := causal.Codec{}.DecodeMessage(send.Message.AppendTo(nil))
			require.NoError(n.s.t, err)
			n.s.mail = append(n.s.mail, letter{n.id, send.To, m})
		}
	}
	for _, r := range out.Replies {
		if r.After == after {
			n.answers = append(n.answers, r.Result)
		}
	}
}

// sync flushes, and makes all records durable.
func (n *node) sync() {
	n.step(machine.Flush{})
	for _, out := range n.unsynced {
		for _, r := range out.Records {
			require.NoError(n.s.t, n.disk.Add(r))
		}
		n.release(out, out.Seq)
		n.step(machine.Persisted{Seq: out.Seq})
	}
	n.unsynced = nil
}

func (n *node) ask(op machine.Op) machine.Action { return n.step(machine.Request{ID: 1, Op: op}) }

// fire ends a timer, and reports false if it is not pending.
func (n *node) fire(action machine.Action, peer machine.NodeID) bool {
	timer := causal.Timer{Action: action, Peer: peer}
	if !n.timers[timer] {
		return false
	}
	n.timers[timer] = false
	n.step(machine.Fire{Timer: timer})
	return true
}

// write makes a write durable, and returns what a session must learn of it.
func (n *node) write(w causal.Write) (session clock.Vector) {
	require.Equal(n.s.t, causal.ActionWrite, n.ask(w))
	n.sync()
	session.Learn(n.answers[len(n.answers)-1].(causal.Written).Dot)
	return session
}

func (n *node) put(key, value string) clock.Vector {
	return n.write(causal.Write{Key: key, Value: value, Blind: true})
}

// shows requires that the node has exactly these values, each as key=value.
func (n *node) shows(want ...string) {
	var got []string
	for _, v := range n.Shown().Values() {
		got = append(got, v.Key+"="+v.Value)
	}
	require.Equal(n.s.t, want, got, "node %d", n.id)
}

// take removes the mail from one node to another.
func (s *stage) take(from, to *node) (taken []letter) {
	s.mail = slices.DeleteFunc(s.mail, func(l letter) bool {
		is := l.from == from.id && l.to == to.id
		if is {
			taken = append(taken, l)
		}
		return is
	})
	return taken
}

// deliver lets messages arrive, and makes durable what comes of each.
func (s *stage) deliver(letters ...letter) {
	for _, l := range letters {
		s.nodes[l.to].step(machine.Receive{From: l.from, Message: l.message})
		s.nodes[l.to].sync()
	}
}

// pull lets a node send one digest, and goes on until neither side has more to say.
// It returns the number of answers.
func (s *stage) pull(n, from *node) (answers int) {
	require.True(s.t, n.fire(causal.ActionGossip, from.id))
	for {
		s.deliver(s.take(n, from)...)
		letters := s.take(from, n)
		if len(letters) == 0 {
			return answers
		}
		s.deliver(letters...)
		answers += len(letters)
		require.Less(s.t, answers, 10_000, "there is no end")
	}
}

func vector(counts ...uint64) (v clock.Vector) {
	for i, count := range counts {
		v.Learn(clock.Dot{Node: uint64(i + 1), Count: count})
	}
	return v
}

// small is the size of an update with a short key and a short value.
const small = causal.Overhead + 12
