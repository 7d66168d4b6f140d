package host

import (
	"errors"
	"net"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/machine"
)

// Each group has two channels: one of its machines, one of its applications.

func machineChannel(group uint64) uint64     { return 2 * group }
func applicationChannel(group uint64) uint64 { return 2*group + 1 }

// receiver handles what comes from the network, in the goroutines of its
// connections. It is the transport's Handler.
type receiver struct{ *Host }

// Lane lets messages overtake a large one of another group. None overtakes the
// host's own, which announce the settings of groups.
func (receiver) Lane(channel uint64) (id uint64, ok bool) {
	return channel / 2, channel < progressChannel
}

// Message gives a message to the machine or the application of its group.
func (r receiver) Message(from machine.NodeID, channel uint64, b []byte) {
	g := r.group(channel / 2)
	switch {
	case g == nil && channel == controlChannel:
		r.control(from, b)
	case g == nil && channel == progressChannel:
		r.progress(from, b)
	case g == nil: // it has not started yet, or is unknown here: messages may be lost
	case channel%2 == 1:
		g.app.Tell(from, b)
	default:
		g.receive(from, b)
	}
}

func (g *Group) receive(from machine.NodeID, b []byte) {
	if f, ok := g.app.(Filter); ok && f.Ignores(from) {
		return
	}
	m, ok := g.decode(from, b)
	if !ok {
		return
	}
	if m = g.throttle(m); m != nil {
		g.inbox.put(event{kind: receive, from: from, message: m, size: len(b)})
	}
}

func (g *Group) decode(from machine.NodeID, b []byte) (machine.Message, bool) {
	m, err := g.config.Codec.DecodeMessage(b)
	if err != nil && g.unread.first(from, g.rt.Now()) {
		g.host.config.Logger.Warn("dropping undecodable messages: the peer may run another version, or have other settings",
			"group", g.config.ID, "from", from, "error", err)
	}
	return m, err == nil
}

// unread records whose messages cannot be read. That is logged once an hour for
// each peer, because those that follow are seldom better.
type unread struct {
	mu     sync.Mutex
	logged map[machine.NodeID]time.Time
}

// first reports whether a message that cannot be read is the first one of a peer
// in an hour.
func (u *unread) first(from machine.NodeID, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if last, known := u.logged[from]; known && now.Sub(last) < time.Hour {
		return false
	}
	if u.logged == nil {
		u.logged = map[machine.NodeID]time.Time{}
	}
	u.logged[from] = now
	return true
}

// Part makes the bytes that came with a message durable, and then gives the
// message to the machine.
//
// A part that would leave a gap is not kept. The machine is still notified, so
// that it can request the right one: see loop.arrive.
func (r receiver) Part(from machine.NodeID, channel uint64, message, body []byte) {
	g := r.group(channel / 2)
	if g == nil {
		return
	}
	m, ok := g.decode(from, message)
	if !ok {
		return
	}
	with, ok := m.(machine.PartMessage)
	if !ok || with.Part().Length != uint64(len(body)) {
		g.host.config.Logger.Warn("dropped a message whose attachment does not match it", "group", g.config.ID, "from", from, "message", m, "bytes", len(body))
		return
	}
	g.rt.Reach(markPart)
	part := with.Part()
	g.blobs.hold(part.Blob)
	err := g.blobs.store.WritePart(part, body)
	missing := errors.Is(err, blob.ErrGap)
	if err != nil && !missing {
		if r.Destroyed(g.config.ID) {
			return
		}
		g.host.config.Logger.Warn("a part of a snapshot could not be written", "group", g.config.ID, "error", err)
		g.blobs.release(part.Blob)
		if errors.Is(err, blob.ErrDamaged) {
			g.rt.Reach(markRejected)
			// The machine would request the last part forever. Only another blob helps.
			g.host.network.Send(from, controlChannel, control{Group: g.config.ID, Rejected: part.Blob})
		}
		return
	}
	if !g.inbox.put(event{kind: arrive, from: from, message: m, size: len(message), blob: part.Blob, missing: missing}) {
		g.blobs.release(part.Blob)
	}
}

// Serve gives a client's connection to the function that serves its kind.
func (r receiver) Serve(kind string, conn net.Conn) {
	r.mu.RLock()
	serve := r.serve[kind]
	r.mu.RUnlock()
	if serve == nil {
		// Clients of a group retry while it is not created yet, or no longer exists.
		r.config.Logger.Debug("a client requested an unknown service", "kind", kind, "from", conn.RemoteAddr())
		conn.Close()
		return
	}
	serve(conn)
}
