//go:build extended && unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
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
	t.Cleanup(func() { goleak.VerifyNone(t, others) })
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "map.log")
	o := options{id: "1", founders: "1=" + addresses[0], file: file, listen: addresses[0], snapshotEntries: 10}
	require.NoError(t, createLog(file, identity(1, o.founders)))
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

func TestAFullMapSurvivesARestart(t *testing.T) {
	node := newSingle(t)
	stop := node.start()
	value := strings.Repeat("\xff", maxValueBytes) // not UTF-8, like the keys
	fitting := maxMapBytes/maxValueBytes - 1
	for i := range fitting {
		require.Equal(t, http.StatusNoContent, node.do("PUT", fmt.Sprintf("/keys/%%FF%d", i), value).status)
	}
	for range 2 * fitting {
		require.Equal(t, http.StatusInsufficientStorage, node.do("PUT", "/keys/more", value).status)
	}
	stop()
	info, err := os.Stat(node.options.file)
	require.NoError(t, err)
	require.Less(t, info.Size(), int64(2*maxMapBytes), "the commands were three times the map")

	defer node.start()()
	for i := range fitting {
		require.Equal(t, response{http.StatusOK, value}, node.do("GET", fmt.Sprintf("/keys/%%FF%d", i), ""))
	}
	require.Equal(t, http.StatusInsufficientStorage, node.do("PUT", "/keys/more", value).status)
	require.Equal(t, http.StatusNoContent, node.do("PUT", "/keys/%FF0", "shorter").status)
}

func TestBadRequests(t *testing.T) {
	node := newSingle(t)
	defer node.start()()
	encoded := func(e envelope) string {
		text, err := json.Marshal(e)
		require.NoError(t, err)
		return string(text)
	}
	cluster := node.options.founders
	call := raft.Call{}.AppendTo(nil)
	meta := raft.SnapshotMeta{Index: 9, Term: 9, Size: 1, Handle: handleOf([]byte("a"))}
	snapshot := raft.SnapshotRequest{Term: 9, Snapshot: meta, Length: 1}.AppendTo(nil)
	for _, c := range []struct {
		method, path, body string
		status             int
		reason             string
	}{
		{"PUT", "/keys/k", strings.Repeat("x", maxValueBytes+1), 400, "at most 65536 bytes"},
		{"PUT", "/members/0", node.options.listen, 400, "invalid node ID"},
		{"PUT", "/members/2", "nowhere", 400, "missing port"},
		{"DELETE", "/members/x", "", 400, "invalid node ID"},
		{"DELETE", "/members/1", "", 400, "no voter"},
		{"POST", "/raft", "{", 400, "EOF"},
		{"POST", "/raft", encoded(envelope{Cluster: cluster, From: 2, To: 1}), 400, "raft: message"},
		{"POST", "/raft", encoded(envelope{Cluster: "other", From: 2, To: 1, Message: call}), 421, "this is node 1"},
		{"POST", "/raft", encoded(envelope{Cluster: cluster, From: 2, To: 3, Message: call}), 421, "this is node 1"},
		{"POST", "/raft", encoded(envelope{Cluster: cluster, From: 2, To: 1, Message: snapshot, Snapshot: []byte("b")}), 400, "not those of"},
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
		"invalid node ID":   func(o *options) { o.id = "" },
		"each ID once":      func(o *options) { o.founders += "," + o.founders },
		"a flag is missing": func(o *options) { o.listen = "" },
		"already exists":    func(o *options) { o.create = true },
		"use -init":         func(o *options) { o.file += ".lost" },
		"not to node 2":     func(o *options) { o.id = "2" },
		"check -id and":     func(o *options) { o.founders += ",2=" + o.listen },
	} {
		o := node.options
		change(&o)
		require.ErrorContains(t, run(t.Context(), o), reason)
	}
}
