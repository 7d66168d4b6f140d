//go:build extended

package demo

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func (u *user) view() (v view) {
	u.t.Helper()
	_, content := u.request(http.MethodGet, "state", "")
	require.NoError(u.t, json.Unmarshal(content, &v))
	return v
}

func (u *user) do(name string, node machine.NodeID) {
	u.t.Helper()
	require.Empty(u.t, u.try(name, node))
}

// await returns the first view that meets a condition.
func (u *user) await(what string, holds func(view) bool) view {
	u.t.Helper()
	for deadline := time.Now().Add(testTimeout); ; time.Sleep(20 * time.Millisecond) {
		v := u.view()
		if holds(v) {
			return v
		}
		if time.Now().After(deadline) {
			require.FailNow(u.t, "timed out", "waiting for %s\n%+v\n%+v\n%+v", what, v.Nodes, v.Events, v.Verdict)
		}
	}
}

// awaitLeader returns a leader other than the given node.
func (u *user) awaitLeader(except machine.NodeID) (id machine.NodeID) {
	u.t.Helper()
	u.await("a leader", func(v view) bool {
		at := slices.IndexFunc(v.Nodes, func(n nodeView) bool { return n.Responds && n.Role == "leader" && n.ID != except })
		if at >= 0 {
			id = v.Nodes[at].ID
		}
		return at >= 0
	})
	return id
}

// awaitService waits until many more operations have succeeded and were checked.
func (u *user) awaitService() {
	u.t.Helper()
	before := u.view().Verdict.Linearizable
	v := u.await("service", func(v view) bool { return v.Verdict.Linearizable > before+200 || v.Verdict.Violation != nil })
	require.Nil(u.t, v.Verdict.Violation)
	require.Zero(u.t, v.Verdict.Undecided, v.Verdict.Why)
}

func (u *user) awaitEvent(text string) {
	u.t.Helper()
	u.await(text, func(v view) bool {
		return slices.ContainsFunc(v.Events, func(e event) bool { return strings.Contains(e.Text, text) })
	})
}

func TestTheClusterSurvivesEveryButton(t *testing.T) {
	u := startDemo(t)
	u.awaitService()
	for _, c := range []struct{ fault, repair string }{{"kill", "restart"}, {"pause", "resume"}, {"partition", "heal"}} {
		old := u.awaitLeader(0)
		u.do(c.fault, old)
		assert.NotEmpty(t, u.try(c.fault, old), "a second %s", c.fault)
		u.awaitLeader(old)
		u.awaitService()
		u.do(c.repair, old)
		committed := u.view().Nodes[u.awaitLeader(old)-1].Committed
		u.await("the old leader to catch up", func(v view) bool { return v.Nodes[old-1].Committed > committed })
	}
	u.awaitEvent("has caught up")

	// The new node must vote: without it, two of four other nodes are no majority.
	old := u.awaitLeader(0)
	u.do("replace", old)
	assert.Contains(t, u.try("replace", 6), "one disk at a time")
	u.awaitEvent("Node 6 has copied the data")
	u.do("kill", old%nodeCount+1)
	u.do("kill", (old+1)%nodeCount+1)
	u.awaitLeader(0)
	u.awaitService()

	u.do("kill", 6)
	u.awaitEvent("No majority is left")
	u.do("restart", 6)
	u.awaitService()
}

func TestAnEmptyNodeDoesNotCountTowardAMajority(t *testing.T) {
	u := startDemo(t)
	leader := u.awaitLeader(0)
	u.do("kill", leader%nodeCount+1)
	u.do("kill", (leader+1)%nodeCount+1)
	u.awaitLeader(0)
	u.do("replace", (leader+2)%nodeCount+1)
	events := u.view().Events
	at := slices.IndexFunc(events, func(e event) bool { return strings.Contains(e.Text, "has lost its disk") })
	assert.Contains(t, events[at].Text, "No majority is left")

	u.do("restart", leader%nodeCount+1)
	u.awaitEvent("Node 6 has copied the data")
	u.awaitService()
}

func TestANewNodeBehindThePartitionKeepsTrying(t *testing.T) {
	u := startDemo(t)
	follower := u.awaitLeader(0)%nodeCount + 1
	u.do("partition", follower)
	u.do("replace", follower)
	u.awaitEvent("It tries again")
	u.do("heal", 0)
	u.awaitEvent("Node 6 has copied the data")
}

func TestLocalReadsOfAPartitionedNodeAreCaught(t *testing.T) {
	u := startDemo(t)
	leader := u.awaitLeader(0)
	u.awaitService()
	follower := leader%nodeCount + 1
	u.do("partition", follower)
	u.do("local-reads", 0)
	found := u.await("a certified violation of the partitioned node", func(v view) bool {
		shown := v.Verdict.Violation
		return shown != nil && shown.Node == follower && shown.Certified
	}).Verdict.Violation
	assert.NotEmpty(t, found.Ops)

	// With the leader check, the same partition does no harm.
	u.do("leader-reads", 0)
	u.awaitService()
}
