package group

import (
	"errors"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// ErrUnavailable means that too few nodes responded in time.
var ErrUnavailable = errors.New("too few nodes responded")

// errRingChanged ends requests that wait while the node takes another ring, or
// begins to serve their partition.
var errRingChanged = errors.New("the ring has changed")

// maxPending limits the requests of a node, including those that it forwards or
// coordinates for other nodes.
const maxPending = 1 << 16

// local returns a request to this node's machine.
func (s *Store) local(op machine.Op, deadline time.Time) (host.Request, error) {
	if err := s.outvoted.Load(); err != nil {
		return host.Request{}, outcome.NotApplied(*err)
	}
	return host.Request{Op: op, Deadline: deadline, Cancel: eventual.Cancel{}}, nil
}

// failure returns the error of a request, which its response may contain.
func failure(result machine.Result, err error) error {
	switch result := result.(type) {
	case eventual.Answer:
		if result.Failed {
			return outcome.Unknown(errRingChanged)
		}
	case remoteError:
		if result.is != 0 {
			return result
		}
	}
	return err
}

// application is the side of a Store that the host sees.
type application struct {
	*host.Runner
	*Store
}

// Stepped implements host.Application.
func (a application) Stepped(m machine.Machine) {
	if data := m.(*eventual.Node).Data(); data.Epoch() != a.peers.view.Load().epoch {
		a.logger.Info("the store's ring has changed", "version", data.Ring().Version, "nodes", data.Ring().Nodes)
		a.follow(data)
	}
}
