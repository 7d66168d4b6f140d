package monitor

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

var _ Node = (*replicated.Node)(nil)

// node is a Node in a given state.
type node struct {
	status replicated.Status
	ready  error
	err    error // why it has stopped
}

func (n node) Status() (replicated.Status, error) { return n.status, n.err }
func (n node) Ready(context.Context) error        { return n.ready }
func (n node) Err() error                         { return n.err }
func (n node) Done() <-chan struct{} {
	done := make(chan struct{})
	if n.err != nil {
		close(done)
	}
	return done
}

func TestHandler(t *testing.T) {
	full, leaderless := errors.New("the disk is full"), errors.New("node 1 has no leader")
	for _, test := range []struct {
		name, path string
		node       node
		code       int
		body       string // a part
	}{
		{"runs", "/live", node{ready: leaderless}, 200, "ok"},
		{"stopped", "/live", node{err: full}, 503, "the node has stopped: the disk is full"},
		{"takes part", "/ready", node{}, 200, "ok"},
		{"no leader", "/ready", node{ready: leaderless}, 503, "has no leader"},
		{"stopped, not ready", "/ready", node{err: full}, 503, "the disk is full"},
		{"status", "/status", node{status: busy}, 200, `"role": "leader"`},
		{"status of a stopped node", "/status", node{err: full}, 503, "the disk is full"},
		{"metrics", "/metrics", node{status: busy}, 200, "tenet_raft_term 7\n"},
		{"metrics of a stopped node", "/metrics", node{err: full}, 200, "tenet_node_running 0\n"},
		{"problems", "/problems", node{status: busy}, 200, "\nno connection to node 3: no response yet\n"},
		{"number of problems", "/metrics", node{status: busy}, 200, "tenet_node_problems 2\n"},
		{"a full database", "/metrics", node{status: replicated.Status{StoreFull: true}}, 200, "tenet_log_space_missing 1\n"},
		{"elsewhere", "/", node{}, 404, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := httptest.NewRecorder()
			Handler(test.node).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, test.path, http.NoBody))
			require.Equal(t, test.code, w.Code, w.Body)
			require.Contains(t, w.Body.String(), test.body)
		})
	}
}

func TestStatusIsWholeAsJSON(t *testing.T) {
	w := httptest.NewRecorder()
	Handler(node{status: busy}).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/status", http.NoBody))
	var read replicated.Status
	require.NoError(t, json.Unmarshal(w.Body.Bytes(), &read))
	require.Equal(t, busy, read)
}

// distant is a follower that needs two round trips to show that it is ready.
type distant struct {
	node
	roundTrip time.Duration
}

func (d distant) Ready(ctx context.Context) error {
	select {
	case <-time.After(2 * d.roundTrip):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func TestDistantFollowersGetReady(t *testing.T) {
	for roundTrip, code := range map[time.Duration]int{140 * time.Millisecond: 200, 600 * time.Millisecond: 200, time.Hour: 503} {
		synctest.Test(t, func(t *testing.T) {
			probe, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			w := httptest.NewRecorder()
			Handler(distant{roundTrip: roundTrip}).ServeHTTP(w, httptest.NewRequestWithContext(probe, http.MethodGet, "/ready", http.NoBody))
			require.Equal(t, code, w.Code, roundTrip)
			require.NoError(t, probe.Err(), "the probe gets the response")
		})
	}
}
