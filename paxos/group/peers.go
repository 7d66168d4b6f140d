package group

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"maps"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// report is a query for a node's status, or the response. It keeps a register
// from moving to absent nodes. Safety does not depend on it.
type report struct {
	// Survey joins answers to their question.
	Survey uint64 `json:"survey"`
	Answer bool   `json:"answer"`
	Joined bool   `json:"joined"`
	Keeps  bool   `json:"keeps"`
	// Epoch counts the moves that the node knows of.
	Epoch uint64 `json:"epoch,omitempty"`
	// Stalled means that a write of any group has waited for stallTimeout.
	Stalled bool `json:"stalled,omitempty"`
	// First are the nodes that it was configured with, if they count: see fingerprint.
	First string `json:"first"`

	from machine.NodeID
}

func (r report) String() string { return string(r.AppendTo(nil)) }

func (r report) AppendTo(b []byte) []byte {
	text, _ := json.Marshal(r) // numbers, booleans and a string
	return append(b, text...)
}

// fingerprint makes an encoded quorum.System fit for JSON.
func fingerprint(encoded string) string { return hex.EncodeToString([]byte(encoded)) }

// survey queries the status of nodes, and reports whether enough responses
// arrived within the time limit.
func (a *application) survey(ctx context.Context, nodes []machine.NodeID, limit time.Duration, enough func(map[machine.NodeID]report) bool) bool {
	ctx, cancel := a.rt.WithTimeout(ctx, limit)
	defer cancel()
	question, answers := report{Survey: a.rt.Rand().Uint64()}, make(chan report, len(nodes))
	a.surveys.Store(question.Survey, answers)
	defer a.surveys.Delete(question.Survey)
	for _, id := range nodes {
		if id != a.id {
			a.group.Tell(id, question)
		}
	}
	for reports := map[machine.NodeID]report{a.id: {Joined: true, Keeps: true}}; !enough(reports); {
		select {
		case r := <-sched.Case(a.rt, answers):
			reports[r.from] = r
		case <-sched.Wait(a.rt, ctx.Done()):
			return false
		}
	}
	return true
}

// Tell implements host.Application.
func (a *application) Tell(from machine.NodeID, message []byte) {
	if n, err := decodeNotice(message); err == nil {
		a.handleNotice(from, n)
		return
	}
	r := report{from: from}
	if json.Unmarshal(message, &r) != nil {
		return // like one that is lost
	}
	if !r.Answer {
		a.group.Decide(0, func(m machine.Machine) machine.Op {
			response := reportOf(m.(*register.Node), r.Survey)
			response.Stalled = a.host.Log().Writing > stallTimeout
			a.group.Tell(from, response)
			return nil
		})
	} else if answers, waits := a.surveys.Load(r.Survey); waits {
		select {
		case answers.(chan report) <- r:
		default:
		}
	}
}

func reportOf(n *register.Node, survey uint64) report {
	storage := n.Acceptor()
	r := report{Survey: survey, Answer: true, Joined: storage.Standing() == paxos.Voting, Keeps: n.Keeps(), Epoch: n.Epoch()}
	if n.Epoch() == 0 {
		r.First = fingerprint(n.Nodes().Encode())
	}
	return r
}

// connect tells the host which nodes the register has or moves to, and where they are.
func (a *application) connect(n *register.Node) {
	a.epoch, a.membership = n.Epoch(), n.Membership()
	var noted map[machine.NodeID]string
	_ = json.Unmarshal([]byte(a.membership.Note), &noted) // there is none before the first move
	peers := map[machine.NodeID]string{}
	for _, id := range n.Nodes().Members() {
		peers[id] = ""
	}
	maps.Copy(peers, noted)
	if !n.Keeps() && !n.Deleted() {
		clear(peers)
	}
	a.group.SetPeers(peers)
}

// introduce tells the host where nodes are. It dials them when something is sent to
// them, and keeps no connection for a move that may never be made.
func (a *application) introduce(ctx context.Context, addresses map[machine.NodeID]string) error {
	if len(addresses) == 0 {
		return nil
	}
	return a.group.Look(ctx, func(m machine.Machine) {
		a.group.SetPeers(addresses)
		a.connect(m.(*register.Node))
	})
}
