package demo

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) {
	Main()
	goleak.VerifyTestMain(m)
}

// testTimeout is generous: it only tells a stuck cluster from a slow one.
const testTimeout = 2 * time.Minute

// user operates a running demo through its HTTP interface.
type user struct {
	t      *testing.T
	url    string
	client *http.Client
}

// startDemo runs the demo until the test ends. It then checks that no node has
// exited by itself, and that no file is left.
func startDemo(t *testing.T) *user {
	t.Helper()
	if err := proctree.Supported(); err != nil {
		t.Skipf("run this test on Linux or macOS: %v", err)
	}
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	printed, out := io.Pipe()
	var warnings bytes.Buffer
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		err := Run(ctx, "", out, &warnings)
		_ = out.CloseWithError(err) // it always returns nil
		done <- err
	}()
	t.Cleanup(func() {
		stop()
		assert.NoError(t, <-done)
		assert.Empty(t, warnings.String())
		left, err := os.ReadDir(temporary)
		assert.NoError(t, err)
		assert.Empty(t, left)
	})
	for lines := bufio.NewReader(printed); ; {
		line, err := lines.ReadString('\n')
		require.NoError(t, err)
		if url, found := strings.CutPrefix(strings.TrimSpace(line), "Open "); found {
			return &user{t, url, &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
		}
	}
}

func (u *user) request(method, path, body string, header ...string) (status int, content []byte) {
	u.t.Helper()
	request, err := http.NewRequestWithContext(u.t.Context(), method, u.url+path, strings.NewReader(body))
	require.NoError(u.t, err)
	for pair := range slices.Chunk(header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	request.Host = request.Header.Get("Host")
	response, err := u.client.Do(request)
	require.NoError(u.t, err)
	content, err = io.ReadAll(response.Body)
	require.NoError(u.t, err)
	require.NoError(u.t, response.Body.Close())
	return response.StatusCode, content
}

func (u *user) view() (v view) {
	u.t.Helper()
	_, content := u.request(http.MethodGet, "state", "")
	require.NoError(u.t, json.Unmarshal(content, &v))
	return v
}

// try returns why an action was refused, or "".
func (u *user) try(name string, node machine.NodeID) string {
	u.t.Helper()
	body, err := json.Marshal(action{Name: name, Node: node})
	require.NoError(u.t, err)
	_, content := u.request(http.MethodPost, "action", string(body))
	var result actionResult
	require.NoError(u.t, json.Unmarshal(content, &result))
	return result.Refused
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

func (u *user) awaitEvent(text string) {
	u.t.Helper()
	u.await(text, func(v view) bool {
		return slices.ContainsFunc(v.Events, func(e event) bool { return strings.Contains(e.Text, text) })
	})
}

// awaitService waits until many more operations have succeeded and were checked.
func (u *user) awaitService() {
	u.t.Helper()
	before := u.view().Verdict.Linearizable
	v := u.await("service", func(v view) bool { return v.Verdict.Linearizable > before+200 || v.Verdict.Violation != nil })
	require.Nil(u.t, v.Verdict.Violation)
	require.Zero(u.t, v.Verdict.Undecided, v.Verdict.Why)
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
	found := u.await("a violation of the partitioned node", func(v view) bool {
		return v.Verdict.Violation != nil && v.Verdict.Violation.Node == follower
	}).Verdict.Violation
	assert.True(t, found.Certified)
	assert.NotEmpty(t, found.Ops)

	// With the leader check, the same partition does no harm.
	u.do("leader-reads", 0)
	u.awaitService()
}

func TestOtherSitesAndBadRequestsAreRefused(t *testing.T) {
	u := startDemo(t)
	const kill = `{"name": "kill", "node": 1}`
	for name, c := range map[string]struct {
		method, path, body string
		header             []string
		want               int
	}{
		"a script":        {"POST", "action", kill, []string{"Origin", "https://example.com"}, http.StatusForbidden},
		"another port":    {"POST", "action", kill, []string{"Sec-Fetch-Site", "same-site"}, http.StatusForbidden},
		"a form":          {"POST", "action", kill, []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "document"}, http.StatusForbidden},
		"DNS rebinding":   {"POST", "action", kill, []string{"Host", "example.com"}, http.StatusForbidden},
		"a foreign fetch": {"GET", "state", "", []string{"Sec-Fetch-Site", "cross-site"}, http.StatusForbidden},
		"a link":          {"GET", "", "", []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "document"}, http.StatusOK},
		"a link to kill":  {"GET", "action", kill, nil, http.StatusNotFound},
		"no JSON":         {"POST", "action", "kill", nil, http.StatusBadRequest},
		"a wrong field":   {"POST", "action", `{"name": "kill", "id": 1}`, nil, http.StatusBadRequest},
		"a long body":     {"POST", "action", strings.Repeat(" ", maxBody) + kill, nil, http.StatusBadRequest},
	} {
		status, _ := u.request(c.method, c.path, c.body, c.header...)
		assert.Equal(t, c.want, status, name)
	}
	assert.Equal(t, "there is no node 9", u.try("kill", 9))
	assert.Equal(t, `there is no action "explode"`, u.try("explode", 1))
	assert.Equal(t, "node 1 is running", u.try("restart", 1))
}
