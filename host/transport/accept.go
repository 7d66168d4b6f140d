package transport

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// accept takes connections until the listener is closed.
func (t *Transport) accept() {
	for {
		conn, err := t.listener.Accept()
		switch {
		case err == nil:
			t.others.Go(t.rt, func() { t.welcome(conn) })
		case t.closing.Err() != nil || errors.Is(err, net.ErrClosed):
			return
		default: // perhaps there are too many open files
			t.refusals.report(t.config.Logger, "", 0, err)
			select {
			case <-sched.Case(t.rt, t.rt.After(leastBackOff)):
			case <-sched.Wait(t.rt, t.closing.Done()):
			}
		}
	}
}

// welcome does the handshake on a new connection, and serves it.
func (t *Transport) welcome(raw net.Conn) {
	t.open(raw)
	release := t.forget
	defer func() { release(raw) }()
	host := raw.RemoteAddr().String()
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	raw.SetDeadline(t.rt.Now().Add(handshakeTimeout)) //nolint:errcheck // reading fails too then
	conn, err := t.config.TLS.server(raw)
	if err != nil {
		t.handshakeFailed(host, err)
		return
	}
	theirs, err := readHello(conn)
	if err != nil {
		t.handshakeFailed(host, err)
		return
	}
	version, refused := t.judge(conn, theirs, t.offerOn(raw, theirs.purpose))
	if refused != nil {
		t.reject(conn, host, theirs, refused)
		return
	}
	if theirs.purpose == forClient {
		defer t.countClient(theirs.kind, -1)
		if t.countClient(theirs.kind, 1) > t.clientLimit() {
			refused := refuse(Busy, "node %d already serves %d connections of kind %q: close unused clients, or share one", t.config.Self, t.clientLimit(), theirs.kind)
			t.refusals.report(t.config.Logger, host, 0, refused)
			t.answer(conn, theirs, 0, refused) //nolint:errcheck // the connection ends anyway
			return
		}
		if t.answer(conn, theirs, version, nil) == nil && conn.SetDeadline(time.Time{}) == nil {
			release = t.leaveOpen
			t.serveClient(theirs.kind, conn, version)
		}
		return
	}
	began := t.rt.Now()
	if err := t.listen(conn, host, theirs, version); err != nil {
		t.config.Logger.Debug("transport: a connection ended", "node", theirs.from, "error", err)
	}
	if theirs.purpose == forMessages && t.rt.Since(began) < t.config.KeepAlive {
		t.config.Refused(theirs.from, theirs.address)
	}
}

// reject sends a refusal, and tells the handler about a node that may be of another cluster.
func (t *Transport) reject(conn net.Conn, host string, theirs *hello, refused *RefusedError) {
	if refused.Reason != NoCluster { // the node logs that itself
		t.refusals.report(t.config.Logger, host, theirs.from, refused)
	}
	t.answer(conn, theirs, 0, refused) //nolint:errcheck // the connection ends anyway
	if refused.Reason == NoCommonVersion {
		t.reportIncompatible(theirs, refused)
	}
	if theirs.purpose != forClient && refused.Reason.mayShowOtherCluster() {
		t.config.Refused(theirs.from, theirs.address)
	}
}

// handshakeFailed logs why an accepted connection has brought no hello. A node
// that shuts down ends its handshakes at any point, and so does a health check.
func (t *Transport) handshakeFailed(host string, err error) {
	if hungUp(err) || isProbe(err) {
		t.config.Logger.Debug("transport: a connection ended during its handshake", "from", host, "error", err)
		return
	}
	t.refusals.report(t.config.Logger, host, 0, err)
}

// maxClients bounds the connections of one kind that [Handler.Serve] has at a
// time. So clients at their limit do not lock out peers or tools.
const maxClients = 10_000

// clientLimit is maxClients, except in a simulation that scales limits.
func (t *Transport) clientLimit() int { return max(t.rt.Scale(maxClients), 64) }

// countClient changes the number of connections of a kind, and returns it.
func (t *Transport) countClient(kind string, by int) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.clients[kind] += by; t.clients[kind] == 0 {
		delete(t.clients, kind)
	}
	return t.clients[kind]
}

// answer sends the response to a hello.
func (t *Transport) answer(conn net.Conn, to *hello, version uint16, refused *RefusedError) error {
	return t.response(to, version, refused).write(conn)
}

// response returns the response to a hello.
func (t *Transport) response(to *hello, version uint16, refused *RefusedError) *hello {
	h := &hello{versions: t.versions, from: t.config.Self, to: to.from, folder: t.config.Folder, cluster: t.config.Cluster, version: version}
	t.describeCluster(h, to)
	if refused != nil {
		h.refusal, h.text = refused.Reason, refused.Detail
	}
	return h
}

// clientRefuser is a Handler that may close some kinds of connection.
type clientRefuser interface {
	// RefuseClient returns why, or nil. An error that matches Busy is temporary.
	RefuseClient(kind string) error
}

func (t *Transport) refuseClient(kind string) *RefusedError {
	h, ok := t.config.Handler.(clientRefuser)
	if !ok {
		return nil
	}
	switch why := h.RefuseClient(kind); {
	case why == nil:
		return nil
	case errors.Is(why, Busy):
		return refuse(Busy, "%v", why)
	default:
		return refuse(WrongRole, "%v", why)
	}
}

// judge decides whether to accept the sender of a hello.
func (t *Transport) judge(conn net.Conn, h *hello, offered versions) (version uint16, refused *RefusedError) {
	wrongRole := t.config.TLS.require(conn, t.config.Cluster, t.config.roleFor(h))
	version, ok := offered.common(h.versions)
	waiting := t.refuseWhileWaiting(h)
	switch {
	case h.cluster != t.config.Cluster:
		return 0, refuse(OtherCluster, "node %d belongs to cluster %q, but the connecting program to %q", t.config.Self, t.config.Cluster, h.cluster)
	case wrongRole != nil:
		return 0, wrongRole
	case !ok: // after the name and the role, so that this refusal is never about a stranger
		return 0, t.refuseVersions(h, offered)
	case waiting != nil:
		return 0, waiting
	case h.purpose == forClient:
		return version, t.refuseClient(h.kind)
	case h.origin != t.config.Origin:
		return 0, refuseOrigin(t.config.Self, t.config.Origin, h.from, h.origin)
	case clusterid.Differ(h.clusterID, t.clusterID()):
		return 0, refuseClusterID(t.config.Self, t.clusterID(), h.from, h.clusterID)
	case h.to != t.config.Self:
		return 0, refuse(OtherNode, "node %d dialed node %d, but reached node %d", h.from, h.to, t.config.Self)
	case h.purpose >= purposes || h.purpose == forExpress && h.from > h.to:
		return 0, refuse(NoCommonVersion, "node %d requested a connection of unknown purpose %d", h.from, h.purpose)
	case h.settings != t.config.Settings && h.settings != "" && t.config.Settings != "":
		return 0, refuse(OtherSettings, "node %d has %q, node %d has %q", t.config.Self, t.config.Settings, h.from, h.settings)
	case !t.hears(h):
		return 0, refuse(UnknownNode, "node %d is not among the peers of node %d", h.from, t.config.Self)
	}
	return version, nil
}

// admit passes a hello to Config.Compare and to meet. The caller has a hold, so
// Config.Forgotten cannot undo what they record.
func (p *peer) admit(h *hello) *RefusedError {
	if compare := p.t.config.Compare; compare != nil {
		if err := compare(p.id, h.shared); err != nil {
			return refuse(OtherSettings, "%v", err)
		}
	}
	return p.meet(h.folder)
}

// listen receives from a peer that has connected from host.
func (t *Transport) listen(conn net.Conn, host string, theirs *hello, version uint16) error {
	// The caller means a node with another data directory, and will refuse the response.
	// It may be a stranger at this node's address, so nothing about it is stored.
	if theirs.expects != "" && theirs.expects != hex.EncodeToString(t.config.Folder[:]) {
		return t.answer(conn, theirs, version, nil)
	}
	p := t.hold(theirs.from)
	if p == nil {
		return net.ErrClosed
	}
	defer p.unhold()
	if refused := p.admit(theirs); refused != nil {
		t.refusals.report(t.config.Logger, host, p.id, refused)
		return errors.Join(refused, t.answer(conn, theirs, 0, refused))
	}
	defer p.leave()
	turn := &p.turns[theirs.purpose]
	if !turn.take(conn, handshakeTimeout/2) {
		refused := refuse(Busy, "node %d is still handling an earlier connection from node %d", t.config.Self, p.id)
		return errors.Join(refused, t.answer(conn, theirs, 0, refused))
	}
	defer turn.leave()
	if _, _, err := net.SplitHostPort(theirs.address); err == nil && t.config.Directory != nil {
		t.config.Directory.Introduce(p.id, theirs.address)
	}
	if theirs.purpose == forMessages { // the turn admits one at a time
		p.inboundUp.Store(true)
		defer p.inboundUp.Store(false)
	}
	if err := t.answer(conn, theirs, version, nil); err != nil {
		return err
	}
	for _, c := range p.alive {
		signal(c)
	}
	handle := t.message
	if theirs.purpose == forParts {
		handle = t.part
	}
	s := t.newStream(conn)
	var from frameSource
	if theirs.purpose == forExpress {
		from = p.express
		defer p.openExpress()()
	} else if version > guardedVersion {
		s.receipts = t.newReceipts()
		from = s.receipts
	}
	deliver := func(b []byte) error { return handle(p.id, b) }
	if theirs.purpose == forMessages && version > guardedVersion {
		deliver = reassembling(deliver)
	}
	return t.hear(s, from, deliver)
}

// hear receives frames. Meanwhile it sends keep-alive frames, even while the
// handler is busy, and the frames of from, which may be nil.
func (t *Transport) hear(s stream, from frameSource, handle func([]byte) error) error {
	broken := make(chan struct{})
	sent := make(chan struct{})
	t.others.Go(t.rt, func() {
		defer close(sent)
		if err := t.send(s, from, broken, func() bool { return false }); err != nil {
			s.Close() // so that the read fails
		}
	})
	err := receive(s, handle)
	close(broken)
	s.Close() // so that a write that waits fails
	<-sched.Wait(t.rt, sent)
	return vanished(err, s.silence)
}

func (t *Transport) message(from machine.NodeID, b []byte) error {
	channel, n := binary.Uvarint(b)
	if n <= 0 {
		return errors.New("a message without a channel")
	}
	t.config.Handler.Message(from, channel, b[n:])
	return nil
}

func (t *Transport) part(from machine.NodeID, b []byte) error {
	channel, message, body, err := splitPart(bytes.Clone(b))
	if err != nil {
		return err
	}
	t.config.Handler.Part(from, channel, message, body)
	return nil
}

// turn lets only one connection at a time be handled. Messages on a new
// connection must not overtake those that came on the last one.
type turn struct {
	rt   *sched.Scheduler
	free chan struct{}

	mu      sync.Mutex
	current net.Conn
}

func newTurn(rt *sched.Scheduler) turn { return turn{rt: rt, free: make(chan struct{}, 1)} }

// take ends the connection that is being handled, and waits until it has ended.
func (r *turn) take(conn net.Conn, patience time.Duration) bool {
	r.mu.Lock()
	if r.current != nil {
		r.current.Close() // the peer has given it up
	}
	r.mu.Unlock()
	timer := r.rt.NewTimer(patience)
	defer timer.Stop()
	select {
	case sched.Slot(r.rt, r.free) <- struct{}{}:
	case <-sched.Wait(r.rt, timer.C):
		return false
	}
	r.mu.Lock()
	r.current = conn
	r.mu.Unlock()
	return true
}

func (r *turn) leave() {
	r.mu.Lock()
	r.current = nil
	r.mu.Unlock()
	<-sched.Wait(r.rt, r.free)
}
