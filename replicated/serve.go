package replicated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Querier is implemented by applications that serve [Client.Query].
type Querier interface {
	// Query returns the result of a read-only query. Calls may run concurrently
	// with each other, but never with Apply.
	Query(question string) string
}

// clientKind is the kind of connection that a group's clients dial.
func clientKind(group uint64) string { return fmt.Sprintf("client of group %d", group) }

// maxUnderWay limits the concurrent requests of one connection. At the limit
// the node stops reading, so a client that never reads responses cannot exhaust
// its memory.
const maxUnderWay = 4096

const (
	// maxServing bounds the memory of the requests in progress on all
	// connections. Further requests are rejected as not applied.
	maxServing = 256 << 20
	// requestOverhead is the memory of a request besides its bytes.
	requestOverhead = 8 << 10
	// batchedOverhead is that of each further entry of a batch.
	batchedOverhead = 512
	// maxResults is how many results of queries one connection has in memory.
	maxResults = 32
)

// serve serves one client until it disconnects. It reports the leader so that
// the client can switch to it, but also serves a client that stays. A removed
// node only reports the members that it knows.
func (n *Node) serve(conn net.Conn) {
	defer conn.Close()
	if !n.join() {
		return
	}
	defer n.background.Done(n.rt)
	ctx, cancel := context.WithCancel(context.Background())
	var answering sched.WaitGroup
	defer answering.Wait(n.rt)
	defer cancel()
	f := newFrames(conn)
	f.patience, f.silence, f.mayIdle = clientSilence, clientSilence, true
	f.maxRead, f.memory = maxRequest, n.receiving
	free, results := make(chan struct{}, maxUnderWay), make(chan struct{}, maxResults)
	var paused atomic.Bool
	answering.Go(n.rt, func() { n.tellLeader(ctx, f, &paused) })
	defer n.rt.OnDone(n.running, func() { conn.Close() })()
	for {
		b, err := f.read()
		var m any
		if err == nil {
			m, err = decode(b)
		} else if !errors.Is(err, errFrameSize) && !errors.Is(err, errNoMemory) {
			return
		}
		if err != nil {
			n.config.Logger.Warn("closing a client connection after an invalid message", "from", conn.RemoteAddr(), "error", err)
			return
		}
		if m == pausesHellos {
			paused.Store(true)
			_ = f.awaitByte() // reading fails too then
			paused.Store(false)
			continue
		}
		if wait := n.admitLongPoll(m); wait != nil {
			answering.Go(n.rt, func() { n.serveLongPoll(ctx, f, results, m.(query), wait) })
			continue
		}
		requests := requestsIn(m)
		for range requests {
			sched.Acquire(n.rt, free) // each request ends after a while, see serveOne
		}
		size := int64(len(b) + requestOverhead + (requests-1)*batchedOverhead)
		release := func() {
			n.serving.Add(-size)
			for range requests {
				<-sched.Wait(n.rt, free)
			}
		}
		if n.serving.Add(size) > int64(n.rt.Scale(maxServing)) {
			release()
			reject(ctx, f, m)
			continue
		}
		if n.rt != nil { // which saves production the load
			n.rt.Observe(sched.Serving, int(n.serving.Load()))
		}
		answering.Go(n.rt, func() {
			defer release()
			n.serveOne(ctx, f, results, m)
		})
	}
}

// requestsIn returns for how many requests a message counts.
func requestsIn(m any) int {
	if f, ok := m.(forwardAll); ok {
		return len(f.entries)
	}
	return 1
}

// reject responds that a request was not applied. It pauses first, because
// released clients retry immediately.
func reject(ctx context.Context, f *frames, m any) {
	refused := rsm.Outcome{Kind: rsm.NotApplied}
	var a machine.Data = answer{outcome: refused}
	switch m := m.(type) {
	case forward:
		a = answer{m.id, refused}
	case forwardAll:
		a = answerAll{m.id, slices.Repeat([]rsm.Outcome{refused}, len(m.entries))}
	case query:
		a = answer{m.id, refused}
	case edit:
		a = answer{m.id, refused}
	}
	f.rt.Sleep(backoff.Pause)
	_, _ = f.write(ctx, a) // the reader sees that the connection is gone
}

// join counts a goroutine that Close waits for, unless the node is closing.
func (n *Node) join() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.closing {
		n.background.Add(n.rt, 1)
	}
	return !n.closing
}

// clientInterval is the heartbeat interval toward clients. A client abandons a
// node that has been silent for clientSilence. A client that has paused the
// heartbeats gets one in pausedIntervals, which fails if the client is gone.
const (
	clientInterval  = time.Second
	clientSilence   = 4 * clientInterval
	pausedIntervals = 60
)

// stalled reports whether the disk or the application keeps the node from
// serving. Its view may then be frozen.
func (n *Node) stalled() bool {
	_, slow := n.lag()
	return slow || n.lacksState() || n.host.Log().Writing > cmp.Or(n.config.StallTimeout, clientSilence/2)
}

// cannotSendTo reports whether the connection to a peer has failed. The node may
// hear that peer nevertheless, as when a firewall blocks one direction.
func (n *Node) cannotSendTo(id machine.NodeID) bool {
	link := n.host.Peer(id)
	return !link.Connected && link.LastError != nil
}

// tellLeader sends a client's heartbeats. A node that is stalled or cannot forward
// names no leader, which makes clients of all releases look for another node.
func (n *Node) tellLeader(ctx context.Context, f *frames, paused *atomic.Bool) {
	ticker := n.rt.NewTicker(clientInterval)
	defer ticker.Stop()
	told := hello{limits: n.config.Limits, origin: n.host.Identity().Origin}
	var members replog.Membership
	var toldFounders founders
	for due, announced, ticks := true, false, 0; ; {
		v := n.view.Load()
		address := n.host.AddressOf(v.leader)
		if n.stalled() || n.cannotSendTo(v.leader) {
			address = ""
		}
		if !v.Equal(members) {
			members, due = v.Membership, true
			told.version, told.members, told.removed = v.version, forClients(n.located(v.Members)), v.Removed
			if v.Changing {
				told.version = 0
			}
		}
		if due || address != told.leader && address != "" {
			told.leader = address
			if _, err := f.write(ctx, told); err != nil || v.Removed {
				f.conn.Close() // the client tries another node
				return
			}
		}
		// A node without a leader may be on an empty disk that its peers will reject.
		if address != "" && (due || toldFounders == nil) {
			if known := n.founders(); !maps.Equal(known, toldFounders) {
				toldFounders = known
				_, _ = f.write(ctx, known.announcement()) // the reader sees that the connection is gone
			}
		}
		if !announced { // after the first hello, which clients expect first
			for _, a := range announcements(n.config.Tracer) {
				_, _ = f.write(ctx, a) // the reader sees that the connection is gone
			}
		}
		due, announced = false, true
		select {
		case <-sched.Case(n.rt, v.changed):
		case <-sched.Case(n.rt, ticker.C):
			ticks++
			due = !paused.Load() || ticks%pausedIntervals == 0
		case <-sched.Wait(n.rt, ctx.Done()):
			return
		}
	}
}

// serveOne serves one request. It times out so that abandoned requests do not
// accumulate; a client that still waits retries. It does not time out once the
// leader has the entry, because a retry would add a second copy.
func (n *Node) serveOne(connected context.Context, f *frames, results chan struct{}, m any) {
	ctx, cancel := n.rt.WithTimeout(connected, 10*n.config.ElectionTimeout)
	defer cancel()
	var a answer
	switch m := m.(type) {
	case forward:
		a.id = m.id
		begun := n.rt.Now()
		deadline := m.deadline(begun)
		trace := n.tracing.resume(connected, m, StepServe)
		if trace.ctx != nil {
			connected = trace.ctx
		}
		if v, err := n.awaitLeader(ctx); err != nil {
			a.outcome.Kind = rsm.NotApplied
		} else {
			a.outcome = n.proposeFor(connected, v, m.entry, deadline)
		}
		trace.finish(a.outcome)
		if !managesSession(a.outcome) {
			n.host.Observe(begun, false, a.outcome.Err())
		}
	case forwardAll:
		n.serveBatch(connected, f, m)
		return
	case query:
		if v := n.view.Load(); v.witness {
			_ = n.pause(ctx, v)
			f.conn.Close() // the client tries another node
			return
		}
		a.id = m.id
		err := n.Read(ctx, func() {})
		sched.Acquire(n.rt, results) // a write ends when the client stops reading
		defer func() { <-sched.Wait(n.rt, results) }()
		a.outcome = n.query(m.question, cmp.Or(err, connected.Err()))
	case edit:
		a.id = m.id
		if err := n.permitEdit(f.conn, m); err != nil {
			a.outcome = refusal(cannot("%v", err))
		} else {
			a.outcome, _ = n.attempt(ctx, m) // the client retries
		}
	default:
		return
	}
	_, _ = f.write(context.Background(), a) // the reader sees that the connection is gone
}

// serveBatch proposes a client's commands with the time of this node, like proposeFor,
// and sends their outcomes as they come. Without a leader it refuses them: the client
// then retries each in a request that waits.
func (n *Node) serveBatch(connected context.Context, f *frames, m forwardAll) {
	begun, now := n.rt.Now(), session.Now(n.rt)
	for i, entry := range m.entries {
		c, ok := proposal.Command(entry)
		if !ok {
			_, _ = f.write(connected, answerAll{m.id, slices.Repeat([]rsm.Outcome{{Kind: rsm.Malformed}}, len(m.entries))})
			return
		}
		c.Now = now
		m.entries[i] = proposal.Encode(c)
	}
	answers := make(chan answerAll, len(m.entries))
	b := m.batch(begun, func(a answerAll) { answers <- answerAll{a.id, slices.Clone(a.outcomes)} })
	n.send(0, b)
	for pending := len(m.entries); pending > 0; {
		select {
		case a := <-sched.Case(n.rt, answers):
			pending -= len(a.outcomes)
			for _, o := range a.outcomes {
				if !managesSession(o) {
					n.host.Observe(begun, false, o.Err())
				}
			}
			_, _ = f.write(context.Background(), a) // the reader sees that the connection is gone
		case <-sched.Wait(n.rt, connected.Done()):
			for i := range m.entries {
				b.Withdraw(i)
			}
			return
		}
	}
}

// managesSession reports whether an outcome is a step by which a client opens,
// checks or replaces its session, and so neither a write nor a failure.
func managesSession(o rsm.Outcome) bool {
	return o.Kind == rsm.Registered || o.Kind == rsm.Crowded || o.Kind == rsm.Freed || o.Kind == rsm.Expired
}

// proposeFor proposes a client's entry with the time of this node instead of
// the client's. Otherwise one client whose clock is ahead would make the
// sessions of all others expire.
func (n *Node) proposeFor(ctx context.Context, v *view, entry string, deadline time.Time) rsm.Outcome {
	e, err := proposal.Decode(entry)
	if err != nil {
		return rsm.Outcome{Kind: rsm.Malformed}
	}
	switch stamped := e.(type) {
	case rsm.RequireVersion:
		return n.requireFor(ctx, stamped.Version)
	case rsm.Register:
		stamped.Now = session.Now(n.rt)
		e = stamped
	case rsm.Command:
		stamped.Now = session.Now(n.rt)
		e = stamped
	case proposal.Reference:
		stamped.Now = session.Now(n.rt)
		e = stamped
	}
	outcome, _ := n.proposeIn(ctx, v, string(e.AppendTo(nil)), deadline, nil) // the client knows its own limits
	return outcome
}

// query runs a query after a Read, unless that has failed with err.
func (n *Node) query(question string, err error) (o rsm.Outcome) {
	app, ok := n.app.(Querier)
	if !ok {
		return rsm.Outcome{Kind: rsm.Malformed}
	}
	if err != nil || n.read(func() { o = rsm.Outcome{Kind: rsm.Applied, Result: app.Query(question)} }) != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}
	}
	return o
}
