package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	maxCalls      = 1024 // that wait for the core
	maxValueBytes = 64 << 10
	callTimeout   = 5 * time.Second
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
	ctx                 context.Context
	path, name, content string // name is the key or the node ID in the path
	// confirmed is set when a read has its index, readAt.
	confirmed bool
	readAt    raft.Index
	done      chan response // has room for the only response
}

// handler returns an HTTP handler that runs start on the loop's goroutine.
func (s *store) handler(start func(*call)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		content, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxValueBytes))
		if err != nil {
			http.Error(w, fmt.Sprintf("%v: send at most %d bytes", err, maxValueBytes), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), callTimeout)
		defer cancel()
		c := &call{ctx: ctx, path: r.URL.EscapedPath(), name: r.PathValue("name"), content: string(content), done: make(chan response, 1)}
		if !s.host.post(func() { start(c) }) {
			c.done <- notApplied
		}
		result := unknown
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

func (s *store) startPut(c *call) {
	s.submit(c, raft.Propose{Data: string(appendFields(nil, c.name, c.content))})
}

func (s *store) startGet(c *call) { s.submit(c, raft.Read{}) }

// startAdd adds a voter, or changes its address.
func (s *store) startAdd(c *call) {
	id, idErr := parseID(c.name)
	_, _, addressErr := net.SplitHostPort(c.content)
	if err := errors.Join(idErr, addressErr); err != nil {
		c.done <- response{http.StatusBadRequest, fmt.Sprintln(err)}
		return
	}
	members := append(s.membersWithout(id), replog.Member{ID: id, Kind: replog.Voter, Address: c.content})
	slices.SortFunc(members, func(a, b replog.Member) int { return cmp.Compare(a.ID, b.ID) })
	s.submit(c, raft.ChangeMembers{Members: members})
}

func (s *store) startRemove(c *call) {
	id, err := parseID(c.name)
	if err != nil {
		c.done <- response{http.StatusBadRequest, fmt.Sprintln(err)}
		return
	}
	s.submit(c, raft.ChangeMembers{Members: s.membersWithout(id)})
}

// membersWithout starts from the goal of the latest change. So removing a node
// that never catches up cancels its addition.
func (s *store) membersWithout(id machine.NodeID) []replog.Member {
	config, _ := s.node.Configuration()
	return slices.DeleteFunc(slices.Clone(config.New), func(m replog.Member) bool { return m.ID == id })
}

// status is this node's view, which may be stale.
type status struct {
	Leader                            machine.NodeID
	Members                           []machine.NodeID
	Changing, Removed                 bool
	Applied                           raft.Index
	SnapshotsTaken, SnapshotsRestored int
}

func (s *store) startStatus(c *call) {
	membership := s.node.Membership()
	view := status{
		Leader: s.node.Leader(), Changing: membership.Changing, Removed: membership.Removed,
		Applied: s.applied, SnapshotsTaken: s.taken, SnapshotsRestored: s.restored,
	}
	for _, m := range membership.Members {
		view.Members = append(view.Members, m.ID)
	}
	text, _ := json.Marshal(view) // numbers and booleans cannot fail
	c.done <- response{http.StatusOK, string(text) + "\n"}
}

// submit asks Check first, because the core never replies to a request that it
// refuses.
func (s *store) submit(c *call, op machine.Op) {
	var notLeader *raft.NotLeaderError
	switch err := s.node.Check(op); {
	case errors.As(err, &notLeader) && s.address(notLeader.Leader) != "":
		c.done <- response{http.StatusTemporaryRedirect, "http://" + s.address(notLeader.Leader) + c.path}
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
			c.confirmed, c.readAt = true, result.Index
		}
	case raft.MembersChanged:
		s.respond(id, response{status: http.StatusNoContent})
	case raft.SnapshotTaken:
		s.taken++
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
		case c.confirmed && c.readAt <= s.applied:
			s.respond(id, s.get(c.name))
		}
	}
}

func (s *store) get(key string) response {
	value, exists := s.values[key]
	if !exists {
		return response{http.StatusNotFound, "key not found\n"}
	}
	return response{http.StatusOK, value}
}

// respond does nothing if no call waits under the ID.
func (s *store) respond(id machine.RequestID, r response) {
	if c := s.calls[id]; c != nil {
		c.done <- r
		delete(s.calls, id)
	}
}
