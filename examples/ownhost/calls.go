package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	maxCalls    = 128 // that wait for the core
	callTimeout = 5 * time.Second
)

// response is the result of a call. The body of a redirect is its target.
type response struct {
	status int
	body   string
}

var (
	notApplied = response{http.StatusServiceUnavailable, "the request had no effect: retry it\n"}
	unknown    = response{http.StatusGatewayTimeout, "the outcome is unknown: the request may still take effect\n"}
)

// call is a client's request.
type call struct {
	ctx             context.Context
	path, key, body string
	readAt          *raft.ReadAt  // set when the core has confirmed a read
	done            chan response // has room for the only response
}

// handler returns an HTTP handler that runs start on the loop's goroutine.
func (s *store) handler(start func(*call)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxCommandBytes))
		if err != nil {
			http.Error(w, fmt.Sprintf("%v: send at most %d bytes", err, maxCommandBytes), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), callTimeout)
		defer cancel()
		c := &call{ctx: ctx, path: r.URL.EscapedPath(), key: r.PathValue("key"), body: string(body), done: make(chan response, 1)}
		result := unknown
		select {
		case s.host.events <- func() { start(c) }:
		case <-ctx.Done():
		}
		select {
		case result = <-c.done:
		case <-ctx.Done():
		}
		if result.status == http.StatusTemporaryRedirect {
			w.Header().Set("Location", result.body)
		}
		w.Header().Set("Content-Type", "text/plain")
		w.WriteHeader(result.status)
		fmt.Fprint(w, result.body)
	}
}

func (s *store) startGet(c *call) { s.submit(c, raft.Read{}) }

func (s *store) startPut(c *call) {
	command := url.Values{c.key: {c.body}}.Encode()
	if len(command) > maxCommandBytes {
		c.done <- response{http.StatusBadRequest, fmt.Sprintf("key and value may have at most %d bytes, URL-encoded\n", maxCommandBytes)}
		return
	}
	s.submit(c, raft.Propose{Data: command})
}

// startChange replaces the members. The core lets new ones catch up first.
func (s *store) startChange(c *call) {
	var ids []machine.NodeID
	err := json.Unmarshal([]byte(c.body), &ids)
	if err != nil || slices.ContainsFunc(ids, func(id machine.NodeID) bool { return s.peers[id].address == "" }) {
		c.done <- response{http.StatusBadRequest, "expected the IDs of nodes in -peers, such as [2,3,4]\n"}
		return
	}
	s.submit(c, raft.ChangeMembers{Members: replog.Voters(ids...)})
}

// status is this node's view, which may be stale.
type status struct {
	Leader            machine.NodeID
	Membership        replog.Membership
	SnapshotIndex     raft.Index
	SnapshotsRestored int
}

func (s *store) startStatus(c *call) {
	text, _ := json.Marshal(status{s.node.Leader(), s.node.Membership(), s.node.Snapshot().Index, s.restored}) // cannot fail
	c.done <- response{http.StatusOK, string(text) + "\n"}
}

// submit asks Check first, because the core never replies to a request that it
// refuses.
func (s *store) submit(c *call, op machine.Op) {
	var notLeader *raft.NotLeaderError
	switch err := s.node.Check(op); {
	case errors.As(err, &notLeader) && notLeader.Leader != raft.None:
		c.done <- response{http.StatusTemporaryRedirect, "http://" + s.peers[notLeader.Leader].address + c.path}
	case errors.Is(err, raft.ErrMembers):
		c.done <- response{http.StatusBadRequest, fmt.Sprintln(err)}
	case err != nil:
		c.done <- response{http.StatusServiceUnavailable, fmt.Sprintln(err)}
	case len(s.calls) >= maxCalls:
		c.done <- notApplied
	default:
		id := newRequestID()
		s.calls[id] = c
		s.host.step(machine.Request{ID: id, Op: op})
	}
}

// newRequestID is random and not 0. A counter would start again after a crash,
// and a late reply to an old read could then confirm a new one.
func newRequestID() machine.RequestID { return machine.RequestID(1 + rand.Uint64N(math.MaxUint64)) }

// reply handles the core's result. A successful proposal has none: see apply.
func (s *store) reply(id machine.RequestID, result machine.Result) {
	switch result := result.(type) {
	case raft.ReadAt:
		if c := s.calls[id]; c != nil {
			c.readAt = &result
		}
	case raft.MembersChanged:
		s.respond(id, response{status: http.StatusNoContent})
	case raft.NotApplied, raft.ReadFailed:
		s.respond(id, notApplied)
	default:
		s.respond(id, unknown)
	}
}

// finishCalls serves the reads whose index is applied. It also forgets the calls
// whose clients have left, because the core may never reply to them.
func (s *store) finishCalls() {
	for id, c := range s.calls {
		switch {
		case c.ctx.Err() != nil:
			delete(s.calls, id)
		case c.readAt == nil || c.readAt.Index > s.applied:
			// The call keeps waiting.
		case s.values.Has(c.key):
			s.respond(id, response{http.StatusOK, s.values.Get(c.key)})
		default:
			s.respond(id, response{http.StatusNotFound, "key not found\n"})
		}
	}
}

// respond does nothing if no call waits under the ID.
func (s *store) respond(id machine.RequestID, r response) {
	if c := s.calls[id]; c != nil {
		c.done <- r
		delete(s.calls, id)
	}
}
