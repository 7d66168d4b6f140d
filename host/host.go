package host

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Host is one process of a cluster. Create it with Open. It is safe for
// concurrent use.
type Host struct {
	rt       *sched.Scheduler
	config   Config
	identity Identity
	folder   disk.Folder
	unlock   func() error
	log      *wal.Log
	network  *transport.Transport
	// online means that network is set. Its handlers may run before that.
	online atomic.Bool

	known     *acquaintances
	directory *directory
	agreement agreement
	keeping   sync.Mutex
	kept      map[machine.NodeID]int // by how many groups

	// certificate is the first of the node's certificates to expire, or nil.
	certificate atomic.Pointer[x509.Certificate]

	admission admission
	history   history
	opened    progress // at Open
	report    chore    // of the progress since then
	chores    sched.WaitGroup

	mu     sync.RWMutex
	groups map[uint64]*Group // those that run
	// closed has the storage of the groups that were closed. Their records stay
	// in the log, and must be summarized like those of other groups: otherwise
	// they would keep all later files of the log.
	closed map[uint64]machine.Durable
	serve  map[string]func(net.Conn)
	// doomed has the groups for the next write of DestroyGroup.
	doomed []uint64

	catalog atomic.Pointer[catalog]
	// creating is held while a group is created or started, before cataloging.
	creating sync.Mutex
	// cataloging is held while a group is created or destroyed. It
	// guards cataloged, which means that the stored identity has catalogFormat.
	cataloging sync.Mutex
	cataloged  bool

	requests requests
	polls    sync.Map // the channel for the responses to each pending poll

	groupValues sync.Map // see hostapi.Host.Shared

	unopened unopened
	failure  sync.Once
	err      error
	done     chan struct{}
	ctx      context.Context // ends with done
	cancel   context.CancelFunc
	closing  sched.Once
}

// ErrClosed means that the host or the group was closed.
var ErrClosed = outcome.Closed("host: closed")

// Open opens a data directory, reads its log, and listens for peers. If the
// configuration is invalid, the error lists all its problems.
//
// Open first asks the peers about their cluster, for at most 3 s, and fails with
// ErrTwoClusters or ErrRejected if this node does not belong to it. The peers
// need not run. A Dynamic host that founds a cluster alone listens for 300 ms
// instead, unless it has no address, port 0 or a loopback address.
func Open(c Config) (*Host, error) { return open(c, identify) }

func open(c Config, identify func(disk.Folder, *Config) (Identity, error)) (*Host, error) {
	if err := c.complete(c.hears()); err != nil {
		return nil, err
	}
	h := &Host{
		rt: c.scheduler(), config: c, groups: map[uint64]*Group{}, closed: map[uint64]machine.Durable{}, serve: map[string]func(net.Conn){},
		unopened: unopened{opened: map[uint64]bool{}, records: map[uint64][]machine.Record{}}, done: make(chan struct{}),
		kept: map[machine.NodeID]int{}, report: make(chore, 1), history: history{write: make(chore, 1)},
		admission: admission{recheck: make(chore, 1), callers: map[machine.NodeID]caller{}},
	}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	defer h.config.unreserve()
	var found survey
	if err := h.openFolder(func(folder disk.Folder, c *Config) (_ Identity, err error) {
		if found, err = h.firstSurvey(); err != nil {
			return Identity{}, err
		}
		return identify(folder, c)
	}); err != nil {
		return nil, c.inFolder(err)
	}
	if err := h.connect(found); err != nil {
		return nil, errors.Join(err, h.log.Close(), h.unlock())
	}
	if c.reachable() {
		h.awaitCallers()
	}
	if h.Err() != nil {
		return nil, c.inFolder(h.Close())
	}
	return h, nil
}

func (h *Host) openFolder(identify func(disk.Folder, *Config) (Identity, error)) (err error) {
	if h.folder, err = h.config.folder(); err != nil {
		return err
	}
	if h.unlock, err = h.folder.Lock(); err != nil {
		return fmt.Errorf("host: lock the data directory: %w", err)
	}
	// The last process may have ended between a rename and its sync. This one must
	// not build on a file that a power loss would take back.
	if err = h.folder.Sync(); err != nil {
		return errors.Join(fmt.Errorf("host: sync the data directory: %w", err), h.unlock())
	}
	if h.identity, err = identify(h.folder, &h.config); err == nil {
		var c *catalog
		c, err = readCatalog(h.folder, h.identity)
		h.catalog.Store(c)
		h.cataloged = h.identity.cataloged
	}
	if err == nil {
		h.config.ID, h.config.Cluster = h.identity.Node, h.identity.Cluster
		h.mu.Lock() // the log may call summarize at once, which needs h.log
		h.log, err = h.openLog()
		h.mu.Unlock()
	}
	if err == nil && !h.identity.Log {
		h.identity.Log = true
		if !h.identity.Unfinished { // Create writes it at its end
			if err = writeIdentity(h.folder, h.identity); err != nil {
				err = errors.Join(err, h.log.Close())
			}
		}
	}
	if err != nil {
		return errors.Join(err, h.unlock())
	}
	return nil
}

func (h *Host) openLog() (*wal.Log, error) {
	folder, err := h.folder.Sub("log")
	if err != nil {
		return nil, fmt.Errorf("host: open the log directory: %w", err)
	}
	log, err := wal.Open(folder, wal.Options{
		SegmentBytes: h.config.SegmentBytes,
		Existing:     h.identity.Log,
		Truncate:     !h.config.Offline && alone(h.folder, h.identity),
		Persisted: func(group uint64, seq machine.Seq) {
			if g := h.group(group); g != nil {
				g.inbox.persisted(seq)
			}
			if h.admission.strict.Load() {
				h.report.request()
			}
		},
		Failed: func(err error) {
			h.fail(fmt.Errorf("host: the disk failed, so the node has stopped; nothing acknowledged is lost: %w", err))
		},
		Summarize: h.summarize,
	})
	if err != nil {
		return nil, err
	}
	if s := log.Stats(); s.Truncated {
		h.config.Logger.Error("the end of the write-ahead log was corrupt; acknowledged data is lost", "node", h.config.ID, "found", s.Recovery)
	} else if s.Recovery != "" {
		h.rt.Reach(markRecovered)
		h.config.Logger.Warn("the end of the write-ahead log was recovered; nothing acknowledged is lost", "node", h.config.ID, "found", s.Recovery)
	}
	return log, nil
}

// alone reports whether the node is the only one that its cluster has ever had.
func alone(folder disk.Folder, id Identity) bool {
	return len(id.Nodes) == 1 && !id.Joined() && datadir.MetNoPeer(folder)
}

// summarize has a group rewrite its records.
func (h *Host) summarize(group uint64) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if g := h.groups[group]; g != nil {
		g.inbox.put(event{kind: summarize})
		return
	}
	storage, closed := h.closed[group]
	if s, ok := storage.(machine.Summarized); ok {
		finish := h.log.BeginReplace(group)
		h.rt.Go(func() { finish(s.Records()) }) // all groups wait for this goroutine
	} else if !closed {
		h.rt.Go(func() { h.rewrite(group) }) // it reads the disk
	}
}

func (h *Host) group(id uint64) *Group {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.groups[id]
}

// running returns the groups that run, in order.
func (h *Host) running() []*Group {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return slices.SortedFunc(maps.Values(h.groups), func(a, b *Group) int { return cmp.Compare(a.config.ID, b.config.ID) })
}

// Scheduler is for Tenet's own services. It returns nil outside a simulation.
func (h *Host) Scheduler() *sched.Scheduler { return h.rt }

// Identity returns the identity stored in the data directory.
func (h *Host) Identity() Identity { return h.identity }

// Recorded returns the sorted IDs of the groups that have records in the log.
func (h *Host) Recorded() []uint64 { return slices.DeleteFunc(h.log.Groups(), h.Destroyed) }

// TLS returns Config.TLS, with which a service checks the roles of its clients.
func (h *Host) TLS() *transport.TLS { return h.config.TLS }

// Address returns the address at which the host listens.
func (h *Host) Address() net.Addr { return h.network.Address() }

// Peers returns the state of the connections to the other nodes.
func (h *Host) Peers() map[machine.NodeID]transport.PeerStats { return h.network.Stats() }

// Log returns the statistics of the write-ahead log.
func (h *Host) Log() wal.Stats { return h.log.Stats() }

// Serve registers f as the handler for client connections of the given kind. f
// runs in a new goroutine for each connection, and owns the connection. A nil f
// removes the handler.
func (h *Host) Serve(kind string, f func(net.Conn)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.serve[kind] = f; f == nil {
		delete(h.serve, kind)
	}
}

// Done returns a channel that is closed when the host has stopped, by Close or
// because it failed.
func (h *Host) Done() <-chan struct{} { return h.done }

// Err returns why the host has stopped, ErrClosed after Close, or nil while it
// runs.
func (h *Host) Err() error {
	select {
	case <-h.done:
		return h.err
	default:
		return nil
	}
}

// failed reports whether the host has stopped for another reason than Close.
func (h *Host) failed() bool {
	err := h.Err()
	return err != nil && !byClose(err)
}

// byClose reports whether Close has stopped the host. errors.Is would also match
// a failure whose cause is the ErrClosed of another service.
func byClose(err error) bool {
	return err == ErrClosed //nolint:errorlint // see above
}

// fail stops all groups, because the machines may know things that are not
// durable.
func (h *Host) fail(err error) {
	h.failure.Do(func() {
		h.err = err
		if !byClose(err) {
			h.config.Logger.Error("the node has stopped", "node", h.config.ID, "error", err)
		}
		close(h.done)
		h.cancel()
	})
}

// Close stops all groups, flushes the log, and unlocks the data directory. It
// waits at most half a second for queued messages to be sent, and at most
// Config.StallTimeout for a stalled disk. If the host had already failed, Close
// returns the cause.
func (h *Host) Close() error {
	var err error
	h.closing.Do(h.rt, func() {
		h.fail(ErrClosed)
		for _, g := range h.running() {
			<-sched.Wait(h.rt, g.stopped)
		}
		err = h.release()
		if !byClose(h.err) {
			err = h.err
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
		if h.admission.strict.Load() {
			h.eachConnected(h.reportProgress)
		}
		err := errors.Join(h.network.Close(), h.log.Close())
		h.chores.Wait(h.rt)
		h.storeHistory()
		released <- errors.Join(err, h.unlock())
	})
	patience := h.rt.NewTimer(transport.DrainTimeout + h.config.StallTimeout)
	defer patience.Stop()
	select {
	case err := <-sched.Case(h.rt, released):
		return err
	case <-sched.Wait(h.rt, patience.C):
		return fmt.Errorf("host: the disk has been stalled for %v: the data directory stays locked until it responds", h.config.StallTimeout)
	}
}
