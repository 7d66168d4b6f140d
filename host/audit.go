package host

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// ErrDiverged means that the host stopped because a peer contradicted a
// committed entry. That happens only if a node has lost data without noticing,
// for example by starting from an old copy of its data directory.
var ErrDiverged = errors.New("host: the replicas have diverged")

// deliver gives a message to the machine, unless the machine's audit fails.
func (l *loop) deliver(from machine.NodeID, m machine.Message) {
	if l.host.failed() { // the rest of the burst may build on a contradiction
		return
	}
	var probe machine.Message
	if l.auditor != nil {
		var err error
		if probe, err = l.auditor.Audit(from, m); err != nil {
			l.host.fail(fmt.Errorf("%w in group %d: %w. A node has lost acknowledged data, so this node has stopped. "+
				"Copy all data directories before any restart, and see \"Diverged replicas\" in docs/operate/failures.md", ErrDiverged, l.config.ID, err))
			return
		}
	}
	l.step(machine.Receive{From: from, Message: m})
	if probe != nil {
		l.send(from, probe)
	}
}
