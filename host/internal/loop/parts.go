package loop

import (
	"slices"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/machine"
)

// A leader that compacts its log sends the first part of the snapshot at once, also to a
// follower that is down. Its machine repeats the part only after one or two election
// timeouts, which is longer than a small snapshot takes. So the Loop repeats a part that
// had no connection as soon as the receiver's machine sends a message. Machines tolerate
// that, because the network may duplicate any message.

// maxLostParts bounds the lost parts of a group, because a removed peer never returns.
const maxLostParts = 8

// lostPart is the last part for a peer, which was sent while there was no connection.
type lostPart struct {
	to      machine.NodeID
	message machine.PartMessage
}

func (l *Loop) sendPart(to machine.NodeID, m machine.PartMessage) {
	c := &l.config
	l.takeLostPart(to) // m replaces it
	if !c.Connected(to) {
		if len(l.lostParts) == maxLostParts {
			l.lostParts = slices.Delete(l.lostParts, 0, 1)
		}
		l.lostParts = append(l.lostParts, lostPart{to: to, message: m})
	}
	part := m.Part()
	c.Network.SendPart(to, control.MachineChannel(c.Group), m, part.Length, c.Blobs.Opener(part))
}

// repeatLostPart is called when a peer's machine is known to run.
func (l *Loop) repeatLostPart(to machine.NodeID) {
	if m := l.takeLostPart(to); m != nil && !l.withholds(to) {
		l.sendPart(to, m)
	}
}

// takeLostPart removes and returns the lost part of a peer, or nil.
func (l *Loop) takeLostPart(to machine.NodeID) machine.PartMessage {
	for i, p := range l.lostParts {
		if p.to == to {
			l.lostParts = slices.Delete(l.lostParts, i, i+1)
			return p.message
		}
	}
	return nil
}
