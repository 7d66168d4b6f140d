package replicated

import (
	"sync"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// contact is when the last message of a leader has arrived.
type contact struct {
	mu   sync.Mutex
	last time.Time
}

// LastContact returns when the node last received a message of the log from the
// node that it took for the leader, or the zero time. It does not block.
func (n *Node) LastContact() time.Time {
	n.contact.mu.Lock()
	defer n.contact.mu.Unlock()
	return n.contact.last
}

// Ignores implements host.Filter, because only a filter sees each message of the log.
// It drops none.
func (n application) Ignores(from machine.NodeID) bool {
	if from == n.views.Current().Leader {
		n.contact.mu.Lock()
		defer n.contact.mu.Unlock()
		n.contact.last = n.rt.Now()
	}
	return false
}
