package group

import (
	"bufio"
	"cmp"
	"context"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
)

// caller is a client's connection. It waits for one batch at a time. The fields
// are guarded by Node.mu.
type caller struct {
	batch    format.ID
	begun    time.Time // when batch first arrived
	response string    // the latest, until it is sent
	sent     string    // the response to batch that has begun, if any
	send     signal
	waiting  *format.Batch // until there is a response
}

// serve reads the batches of a client until the connection fails. A client that
// sends anything but its own signed batches is disconnected.
func (n *Node) serve(client int, conn net.Conn) {
	if !n.started.Load() {
		return // the client connects again
	}
	ctx, cancel := context.WithCancel(n.ctx)
	c := &caller{begun: n.rt.Now(), send: newSignal()}
	var responding sched.WaitGroup
	responding.Go(n.rt, func() {
		defer conn.Close()
		n.respond(ctx, c, conn)
	})
	for in := bufio.NewReaderSize(conn, 1024); ; {
		_ = conn.SetReadDeadline(n.rt.Now().Add(idleTimeout)) // if it fails, so does the read
		if _, err := in.Peek(1); err != nil {
			break
		}
		begun := n.rt.Now()
		signed, err := readFrame(in, format.MaxBatch)
		took := n.rt.Since(begun)
		if err != nil {
			break
		}
		b, err := format.DecodeBatch(format.Signed(signed))
		if err != nil || int(b.Client) != client || !n.admit(b, c) {
			break
		}
		n.mu.Lock()
		n.pool.arrived(b.Signed, took)
		n.mu.Unlock()
	}
	n.mu.Lock()
	n.forget(c)
	n.mu.Unlock()
	cancel()
	conn.Close()
	responding.Wait(n.rt)
}

// respond sends responses, off the goroutine that executes blocks.
func (n *Node) respond(ctx context.Context, c *caller, conn net.Conn) {
	for {
		select {
		case <-sched.Case(n.rt, c.send):
		case <-sched.Wait(n.rt, ctx.Done()):
			return
		}
		n.mu.Lock()
		body := c.response
		c.response = ""
		if body == c.sent && len(body) > deadline.SmallResponse {
			body = "" // the client has repeated its batch while the first copy was in flight
		} else if body != "" {
			c.sent = body
		}
		n.mu.Unlock()
		if body != "" && n.hooks.Respond != nil {
			body = n.hooks.Respond(body)
		}
		if body != "" && n.writeFrame(conn, body) != nil {
			return
		}
	}
}

// admit adds a batch to the pool, if it is new. c is nil if a peer has forwarded
// it. admit returns false if the signature is invalid.
func (n *Node) admit(b *format.Batch, c *caller) bool {
	wanted := func() bool {
		v, _ := n.sessions.check(b.ID)
		return (v == fresh || v == early && c != nil) && n.pool.wants(b)
	}
	n.mu.Lock()
	if c != nil {
		if c.batch != b.ID {
			c.begun = n.rt.Now()
			// The client has given up the earlier batch, or has its result.
			c.response, c.sent = "", ""
		}
		n.forget(c)
		c.batch, n.callers[b.Session] = b.ID, c
		c.waiting = b
		n.answer(b.Session)
	}
	verify := wanted()
	n.mu.Unlock()
	if !verify {
		return true
	}
	if !n.keys.VerifyBatch(b) {
		return false
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if wanted() { // still
		n.pool.add(b)
		n.group.Request(submitting, bft.Submit{Command: string(b.Signed)})
	}
	return true
}

// readmit retries the batches for which clients wait, so that these need not resend
// them: the pool may have had no room, or a snapshot may have brought the response.
func (n *Node) readmit() {
	var batches []*format.Batch
	n.mu.Lock()
	for _, s := range slices.SortedFunc(maps.Keys(n.callers), compareSessions) {
		if n.answer(s); n.callers[s] != nil {
			batches = append(batches, n.callers[s].waiting)
		}
	}
	n.mu.Unlock()
	for _, b := range batches {
		if !n.admit(b, nil) { // its signature is checked only once
			n.mu.Lock()
			delete(n.callers, b.Session)
			n.mu.Unlock()
		}
	}
}

func compareSessions(a, b format.Session) int {
	return cmp.Or(cmp.Compare(a.Nonce, b.Nonce), cmp.Compare(a.Client, b.Client), cmp.Compare(a.Generation, b.Generation))
}

// answer responds to the caller that waits in a session, if its response is
// known. The caller holds mu.
func (n *Node) answer(s format.Session) {
	if c := n.callers[s]; c != nil {
		if _, response := n.sessions.check(c.batch); response != "" {
			c.response = response
			c.send.raise()
			n.host.Observe(c.begun, false, nil)
			n.forget(c)
		}
	}
}

// forget ends the wait of c. The caller holds mu.
func (n *Node) forget(c *caller) {
	c.waiting = nil
	if n.callers[c.batch.Session] == c {
		delete(n.callers, c.batch.Session)
	}
}
