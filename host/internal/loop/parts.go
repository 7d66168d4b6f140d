package loop

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/machine"
)

// A leader that compacts its log sends the first part of the snapshot at once, also to a
// follower that is down. Its machine repeats the part only after one or two election
// timeouts, which is longer than a small snapshot takes. So the Loop repeats a part that
// had no connection as soon as the receiver's machine sends a message. Machines tolerate
// that, because the network may duplicate any message.

// maxLostAge is how long a lost part is worth repeating. A leader's own retries renew it.
// An older one is probably from a former leadership, and sending it could make the
// application write a whole snapshot for nobody.
const maxLostAge = 3 * time.Second

// lostPart is the last part for a peer, which was sent while there was no connection.
type lostPart struct {
	to      machine.NodeID
	message machine.PartMessage
	sent    time.Time
}

func (l *Loop) sendPart(to machine.NodeID, m machine.PartMessage) {
	c := &l.config
	l.forgetOldParts()
	l.lostParts = slices.DeleteFunc(l.lostParts, func(p lostPart) bool { return p.to == to })
	if !c.Connected(to) {
		l.lostParts = append(l.lostParts, lostPart{to: to, message: m, sent: l.rt.Now()})
	}
	part := m.Part()
	c.Network.SendPart(to, control.MachineChannel(c.Group), m, part.Length, c.Blobs.Opener(part))
}

// repeatLostPart is called when a peer's machine is known to run.
func (l *Loop) repeatLostPart(to machine.NodeID) {
	l.forgetOldParts()
	i := slices.IndexFunc(l.lostParts, func(p lostPart) bool { return p.to == to })
	if i < 0 {
		return
	}
	// Without a connection, the copy would count as lost too, and each response to it
	// would cause another.
	if l.config.Connected(to) {
		l.sendPart(to, l.lostParts[i].message)
	}
}

func (l *Loop) forgetOldParts() {
	l.lostParts = slices.DeleteFunc(l.lostParts, func(p lostPart) bool {
		return l.rt.Since(p.sent) > maxLostAge
	})
}
