//go:build extended && unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/raft"
)

var httpClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}

// request follows redirects.
func request(ctx context.Context, method, address, path, body string) (response, error) {
	q, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, strings.NewReader(body))
	if err != nil {
		return response{}, err
	}
	r, err := httpClient.Do(q)
	if err != nil {
		return response{}, err
	}
	defer func() { _ = r.Body.Close() }()
	content, err := io.ReadAll(r.Body)
	return response{r.StatusCode, string(content)}, err
}

// single is a cluster of one node, in the test's process.
type single struct {
	t       *testing.T
	options options
}

func newSingle(t *testing.T) single {
	others := goleak.IgnoreCurrent()
	// After a body that is too large, net/http sleeps for longer than goleak waits.
	lingering := goleak.IgnoreAnyFunction("net/http.(*conn).closeWriteAndWait")
	t.Cleanup(func() { goleak.VerifyNone(t, others, lingering) })
	three := founders
	founders = founders[:1]
	t.Cleanup(func() { founders = three })
	addresses, err := loopback.Addresses(2) // node 2 never runs
	require.NoError(t, err)
	o := options{id: 1, peers: strings.Join(addresses, ","), file: filepath.Join(t.TempDir(), "map"), listen: addresses[0]}
	create := o
	create.create = true
	require.NoError(t, run(t.Context(), create))
	return single{t, o}
}

// start returns when the node leads.
func (s single) start() (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	done := make(chan error, 1)
	go func() { done <- run(ctx, s.options) }()
	require.Eventually(s.t, func() bool {
		r, _ := request(ctx, http.MethodGet, s.options.listen, "/keys/absent", "")
		return r.status == http.StatusNotFound
	}, time.Minute, 10*time.Millisecond)
	return func() {
		cancel()
		require.ErrorIs(s.t, <-done, context.Canceled)
		httpClient.CloseIdleConnections()
	}
}

// do repeats a request that has timed out on a busy machine.
func (s single) do(method, path, body string) response {
	for range 10 {
		r, err := request(s.t.Context(), method, s.options.listen, path, body)
		require.NoError(s.t, err)
		if r != unknown {
			return r
		}
	}
	return unknown
}

// snapshotFrom2 returns the body of a request with a snapshot of the bytes "a=1".
func (s single) snapshotFrom2(term raft.Term, bytes string) string {
	meta := raft.SnapshotMeta{Index: 9, Term: 1, Size: 3, Handle: handleOf("a=1")}
	m := raft.SnapshotRequest{Term: term, Snapshot: meta, Length: meta.Size}
	return s.encode(envelope{Cluster: s.options.listen, From: 2, To: 1, Message: m.AppendTo(nil), Snapshot: []byte(bytes)})
}

func (s single) encode(e envelope) string {
	text, err := json.Marshal(e)
	require.NoError(s.t, err)
	return string(text)
}

func TestTheSnapshotSurvivesAnOutdatedOneAndARestart(t *testing.T) {
	node := newSingle(t)
	stop := node.start()
	const value = "\xff&a=b;%\n" // not UTF-8, like the keys
	for i := range snapshotEntries {
		require.Equal(t, http.StatusNoContent, node.do("PUT", fmt.Sprintf("/keys/%%FF%d", i), value).status)
	}
	require.Equal(t, http.StatusOK, node.do("POST", "/raft", node.snapshotFrom2(1, "a=1")).status)
	require.Equal(t, http.StatusNoContent, node.do("PUT", "/keys/last", "").status, "this rewrites the file")
	stop()

	defer node.start()()
	require.Contains(t, node.do("GET", "/status", "").body, `"SnapshotsRestored":1`)
	for i := range snapshotEntries {
		require.Equal(t, response{http.StatusOK, value}, node.do("GET", fmt.Sprintf("/keys/%%FF%d", i), ""))
	}
	require.Equal(t, response{http.StatusOK, ""}, node.do("GET", "/keys/last", ""))
}

func TestBadRequests(t *testing.T) {
	node := newSingle(t)
	defer node.start()()
	cluster := node.options.listen
	call := raft.Call{}.AppendTo(nil)
	for _, c := range []struct {
		method, path, body string
		status             int
		reason             string
	}{
		{"PUT", "/keys/k", strings.Repeat("x", maxCommandBytes+1), 400, "at most 1024 bytes"},
		{"PUT", "/keys/k", strings.Repeat("&", maxCommandBytes/2), 400, "at most 1024 bytes, URL-encoded"},
		{"PUT", "/members", "1,2", 400, "such as [2,3,4]"},
		{"PUT", "/members", "[1,3]", 400, "nodes in -peers"},
		{"PUT", "/members", "[1,1]", 400, "raft: "},
		{"PUT", "/members", "[]", 400, "no voter"},
		{"POST", "/raft", "{", 400, "EOF"},
		{"POST", "/raft", node.encode(envelope{Cluster: cluster, From: 2, To: 1}), 400, "raft: message"},
		{"POST", "/raft", node.encode(envelope{Cluster: "other", From: 2, To: 1, Message: call}), 421, "this is node 1"},
		{"POST", "/raft", node.encode(envelope{Cluster: cluster, From: 2, To: 3, Message: call}), 421, "this is node 1"},
		{"POST", "/raft", node.encode(envelope{Cluster: cluster, From: 3, To: 1, Message: call}), 421, "the same -peers"},
		{"POST", "/raft", node.snapshotFrom2(9, "a=2"), 400, "not those of"},
	} {
		r := node.do(c.method, c.path, c.body)
		require.Equal(t, c.status, r.status, r.body)
		require.Contains(t, r.body, c.reason)
	}
	require.Equal(t, http.StatusNoContent, node.do("PUT", "/keys/k", "v").status)
}

func TestBadStarts(t *testing.T) {
	node := newSingle(t)
	for reason, change := range map[string]func(*options){
		"-id is a position": func(o *options) { o.id = 3 },
		"missing port":      func(o *options) { o.peers += ",nowhere" },
		"a flag is missing": func(o *options) { o.listen = "" },
		"already exists":    func(o *options) { o.create = true },
		"use -init":         func(o *options) { o.file += ".lost" },
		"not to node 2":     func(o *options) { o.id = 2 },
		"check the flags":   func(o *options) { o.peers = strings.TrimPrefix(o.peers, o.listen+",") },
	} {
		o := node.options
		change(&o)
		require.ErrorContains(t, run(t.Context(), o), reason)
	}
}
