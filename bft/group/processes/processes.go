// Package processes runs package bft/group as real processes under the faults of
// package processtest, for Tenet's own tests.
//
// Node 4 of four tells all lies of package grouptest. Each process also has a
// correct client. The checks are those of package lists, and that every proof of
// equivocation is valid and accuses node 4.
//
// A program that calls [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/lists"
	"github.com/tenet-go/tenet/machine"
)

const (
	nodeCount = 4
	liar      = nodeCount
	// proofs is the request for a node's proofs, as JSON.
	proofs = "proofs"
)

var config = lists.Workload{
	Program: processtest.Register("bft", start), Nodes: nodeCount, Things: "lists", Time: 4 * time.Second,
	Begin: func(_ context.Context, c *processtest.Cluster) lists.Beside { return &auditor{cluster: c} },
}.Config()

// Evidence runs four nodes, one of which lies, as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

func members(address func(machine.NodeID) string) group.Membership {
	m := grouptest.Members([]string{address(1), address(2), address(3), address(4)}, nodeCount)
	m.CheckpointBlocks = 16 // so that a restarted node needs a snapshot
	return m
}

func start(s *processtest.Settings) (_ processtest.Node, err error) {
	c := group.Config{
		Members: members(func(id machine.NodeID) string { return s.Peers[id] }), Key: grouptest.Key("node", int(s.ID)),
		Listen: s.Listen, Timeout: 50 * time.Millisecond, SegmentBytes: 64 << 10, Logger: s.Logger, Folder: s.Folder, Network: s.Network,
	}
	if s.ID == liar {
		c.Network = grouptest.Liar(s.Network, grouptest.AllLies)
	}
	n := &node{sender: fmt.Sprintf("%d %d ", s.ID, time.Now().UnixNano())}
	if n.client, err = group.NewClient(group.ClientConfig{Members: c.Members, Key: grouptest.Key("client", int(s.ID))}); err != nil {
		return nil, err
	}
	if n.Node, err = group.Start(&state{}, c); err != nil {
		return nil, errors.Join(err, n.client.Close())
	}
	return n, nil
}

type node struct {
	*group.Node
	client *group.Client
	sender string // the node ID and the time of its start
}

func (n *node) Close(ctx context.Context) error {
	return errors.Join(n.client.Close(), n.Shutdown(ctx))
}

func (n *node) Ask(ctx context.Context, request string) (result string, err error) {
	switch {
	case request == proofs:
		return asJSON(n.Proofs()), nil
	case strings.HasPrefix(request, lists.Read):
		result, err = n.client.Query(ctx, request)
	default:
		result, err = n.client.Do(ctx, n.sender+request)
	}
	if errors.Is(err, group.ErrNotApplied) {
		err = faultrun.NoEffect(err)
	}
	return result, err
}

func asJSON(v any) string {
	text, _ := json.Marshal(v) // it has only numbers and bytes
	return string(text)
}

// state is the state machine. It ignores the commands of a process after one of
// its successor, which package lists requires between rounds.
type state struct {
	Lists   [lists.Count + 1][]int64
	Started [nodeCount + 1]int64
}

func (s *state) Apply(_ uint64, command string) string {
	var id, which int
	var started, element int64
	var verb string
	if _, err := fmt.Sscan(command, &id, &started, &verb, &which, &element); err != nil || started < s.Started[id] {
		return "ignored"
	}
	if s.Started[id] = started; verb == lists.Append {
		s.Lists[which] = append(s.Lists[which], element)
	} else {
		s.Lists[which] = nil
	}
	return "null"
}

func (s *state) Query(request string) string {
	_, which, _, _ := lists.Parse(request) // list 0 is empty
	return asJSON(s.Lists[which])
}

func (s *state) Snapshot() io.WriterTo     { return strings.NewReader(asJSON(s)) }
func (s *state) Restore(r io.Reader) error { *s = state{}; return json.NewDecoder(r).Decode(s) }

// auditor verifies the proofs of the correct nodes, as a third party.
type auditor struct {
	cluster *processtest.Cluster
	found   int
}

// Work implements lists.Beside.
func (*auditor) Work(context.Context) {}

// Settle implements lists.Beside.
func (a *auditor) Settle(ctx context.Context) error {
	public := members(func(id machine.NodeID) string { return a.cluster.Members[id-1].Address() })
	a.found = 0
	for _, m := range a.cluster.Members[:liar-1] {
		var all []group.Proof
		text, err := m.Ask(ctx, proofs)
		if err == nil {
			err = json.Unmarshal([]byte(text), &all)
		}
		if err != nil {
			return faultrun.At(m, err)
		}
		for _, p := range all {
			if verified, err := public.VerifyProof(p.Data); err != nil || verified.Node != liar {
				a.cluster.Violate("node %d has a proof against node %d, whose verification returns: %v", m.ID, p.Node, err)
			}
		}
		a.found += len(all)
	}
	return nil
}

func (a *auditor) String() string {
	return fmt.Sprintf("node %d lied, and %d nodes have a verified proof of that", liar, a.found)
}
