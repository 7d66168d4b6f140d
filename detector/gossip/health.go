package gossip

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/host"
)

type warningKind int

const (
	unreadable warningKind = iota // a datagram
	unsent                        // a datagram
	unresolved                    // a seed
	unread                        // a broadcast
	unjoined                      // this member
	warningKinds
)

// warningPeriod is how long a warning counts as a problem, and the least time
// between two log messages of one kind.
const warningPeriod = 30 * time.Second

// startGrace is how long a member that has just started waits for its seeds
// without a log message. They may start a little later.
const startGrace = 15 * time.Second

// warning is the last error of a kind.
type warning struct {
	err        error
	at, logged time.Time
	count      uint64 // of all errors of the kind
}

func (n *Node) warn(kind warningKind, err error) {
	w := &n.warnings[kind]
	w.count++
	w.err, w.at = err, n.rt.Now()
	if (kind == unresolved || kind == unjoined) && w.at.Sub(n.started) < startGrace {
		return
	}
	if w.at.Sub(w.logged) >= warningPeriod {
		w.logged = w.at
		n.config.Logger.Warn("gossip: " + err.Error())
	}
}

func (n *Node) recent(kind warningKind) error {
	if w := n.warnings[kind]; w.err != nil && n.rt.Since(w.at) < warningPeriod {
		return w.err
	}
	return nil
}

// Health reports whether the member is [Node.Ready], and its problems: that it is
// alone, or has dropped datagrams or broadcasts in the last 30 seconds.
//
// A member is alone if no seed responds, if a seed has another label or key, or
// if all others have failed.
func (n *Node) Health(context.Context) host.Health {
	n.mu.Lock()
	defer n.mu.Unlock()
	problems := []error{n.mesh.Problem(), n.recent(unreadable), n.recent(unread)}
	if problems[0] != nil { // otherwise these may be about seeds that are gone
		problems = append(problems, n.recent(unresolved), n.recent(unsent))
	}
	h := host.Health{Ready: n.mesh.Ready()}
	for _, err := range problems {
		if err != nil {
			h.Problems = append(h.Problems, err.Error())
		}
	}
	h.Fail(n.closing())
	return h
}
