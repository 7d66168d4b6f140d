package host

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/addresses"
	"github.com/tenet-go/tenet/host/internal/admission"
	"github.com/tenet-go/tenet/host/internal/agreement"
	"github.com/tenet-go/tenet/host/internal/binding"
	"github.com/tenet-go/tenet/host/internal/catalog"
	"github.com/tenet-go/tenet/host/internal/directoryid"
	"github.com/tenet-go/tenet/host/internal/expiry"
	"github.com/tenet-go/tenet/host/internal/fitness"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/lobby"
	"github.com/tenet-go/tenet/host/internal/members"
	"github.com/tenet-go/tenet/host/internal/poll"
	"github.com/tenet-go/tenet/host/internal/progress"
	"github.com/tenet-go/tenet/host/internal/room"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/unopened"
	"github.com/tenet-go/tenet/host/internal/unwritten"
	"github.com/tenet-go/tenet/host/internal/upgrade"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/syncmap"
)

// Host is one process of a cluster. Create it with Open. It is safe for
// concurrent use.
type Host struct {
	// Most fields are parts from host/internal. open.go and wiring.go connect them.

	rt      *sched.Scheduler
	config  Config
	life    *lifecycle.Lifecycle
	closing sched.Once
	// dir is plainDir, with its failed writes reported by unwritten.
	dir, plainDir disk.Folder
	unwritten     *unwritten.Watcher
	unlock        func() error
	identity      identity.Identity
	// storedIdentity has the fields of the file that change while the host runs.
	storedIdentity *identity.Stored
	upgrade        *upgrade.State
	lobby          *lobby.Lobby
	idAgreement    *upgrade.IDAgreement

	// The log, and the groups that have records in it.
	log      *wal.Log
	groups   groupTable
	unopened *unopened.Copier
	catalog  *catalog.Catalog
	room     *room.Reporter

	// The peers.
	network      network
	directoryIDs *directoryid.Registry
	addresses    *addresses.Book
	members      *members.Tracker
	poller       *poll.Poller
	certificate  expiry.Watcher
	// refuseClient is nil, or that of RefuseClients.
	refuseClient atomic.Pointer[func(kind string) error]
	binding      binding.Watcher

	// The checks that this node belongs to its peers' cluster.
	settings  *settings.Store
	agreement *agreement.Agreement
	history   *history.History
	progress  *progress.Reporter
	fitness   *fitness.Guard
	admission *admission.Monitor

	requests requests
	shared   syncmap.Map // see hostapi.Host.Shared

	mu       sync.RWMutex
	handlers map[string]func(net.Conn) // of Serve
}

// ErrClosed means that the host or the group was closed.
var ErrClosed = lifecycle.ErrClosed

// Scheduler is for Tenet's own services. It returns nil outside a simulation.
func (h *Host) Scheduler() *sched.Scheduler { return h.rt }

// Identity returns the identity stored in the data directory.
func (h *Host) Identity() Identity {
	id := exportIdentity(h.identity)
	id.ClusterID = h.lobby.ClusterID()
	return id
}

// Recorded returns the sorted IDs of the groups that have records in the log.
func (h *Host) Recorded() []uint64 { return slices.DeleteFunc(h.log.Groups(), h.Destroyed) }

func (h *Host) hasRecords() bool { return len(h.Recorded()) > 0 }

// TLS returns Config.TLS, with which a service checks the roles of its clients.
func (h *Host) TLS() *transport.TLS { return h.config.TLS }

// Address returns the address at which the host listens.
func (h *Host) Address() net.Addr { return h.network.Address() }

// Log returns the statistics of the write-ahead log.
func (h *Host) Log() wal.Stats { return h.log.Stats() }

// Serve registers f as the handler for client connections of the given kind. f
// runs in a new goroutine for each connection, and owns the connection. A nil f
// removes the handler.
func (h *Host) Serve(kind string, f func(net.Conn)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if f == nil {
		delete(h.handlers, kind)
		return
	}
	h.handlers[kind] = f
}

// Done returns a channel that is closed when the host has stopped, by Close or
// because it failed.
func (h *Host) Done() <-chan struct{} { return h.life.Done() }

// Err returns why the host has stopped, ErrClosed after Close, or nil while it
// runs.
func (h *Host) Err() error { return h.life.Err() }

// Close stops all groups, flushes the log, and unlocks the data directory. It
// waits at most half a second for queued messages to be sent, and at most
// Config.StallTimeout for a stalled disk. If the host had already failed, Close
// returns the cause.
func (h *Host) Close() error {
	var err error
	h.closing.Do(h.rt, func() {
		h.life.Stop(ErrClosed)
		for _, g := range h.groups.Running() {
			<-sched.Wait(h.rt, g.Stopped())
		}
		err = h.release()
		if failure := h.life.Failure(); failure != nil {
			err = failure
		}
	})
	return err
}

// release waits for the disk, unless it is stalled. The transport also waits
// for the disk, because it stores incoming snapshot parts and the directory IDs
// of new peers.
func (h *Host) release() error {
	released := make(chan error, 1)
	h.rt.Go(func() {
		h.progress.ReportLast()
		err := errors.Join(h.network.Close(), h.log.Close())
		// The background tasks may still write to the directory, or change the history.
		h.life.Wait()
		h.history.Flush()
		released <- errors.Join(err, h.unlock())
	})
	timeout := h.rt.NewTimer(transport.DrainTimeout + h.config.StallTimeout)
	defer timeout.Stop()
	select {
	case err := <-sched.Case(h.rt, released):
		return err
	case <-sched.Wait(h.rt, timeout.C):
		return fmt.Errorf("host: the disk has been stalled for %v: "+
			"the data directory stays locked until it responds", h.config.StallTimeout)
	}
}
