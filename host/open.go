package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"

	"github.com/tenet-go/tenet/host/internal/admission"
	"github.com/tenet-go/tenet/host/internal/catalog"
	"github.com/tenet-go/tenet/host/internal/founding"
	"github.com/tenet-go/tenet/host/internal/groups"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/room"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/internal/unopened"
	"github.com/tenet-go/tenet/host/internal/unwritten"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// This file opens the data directory and the log. wiring.go creates the parts that
// depend on them, and starts the transport.

// Open opens a data directory, reads its log, and listens for peers. If the
// configuration is invalid, the error lists all its problems.
//
// A node with data first asks its peers about their cluster, for at most 3 s, and
// fails with ErrTwoClusters or ErrRejected if it does not belong to it. The peers
// need not run. A slow lookup of a peer's name adds up to 35 s.
//
// An empty node without Config.Join opens too, but serves nothing until [Host.Init]
// has created its cluster. Only if Listen and all Peers are on loopback do the nodes
// create it themselves, once all of them run.
func Open(c Config) (*Host, error) { return open(context.Background(), c, (*Host).identify) }

// OpenWithin is for Tenet's own services. It is [Open] for a caller that has a
// context, which limits the wait for slow lookups.
func OpenWithin(ctx context.Context, _ private.Key, c Config) (*Host, error) {
	return open(ctx, c, (*Host).identify)
}

// identifier returns the identity of the locked directory.
type identifier func(*Host, admission.FirstSurvey) (identity.Identity, error)

// open is Open with another identifier.
func open(ctx context.Context, c Config, identify identifier) (*Host, error) {
	if err := c.complete(c.checkListen(), c.checkConsent()); err != nil {
		return nil, err
	}
	h := &Host{rt: c.scheduler(), config: c, handlers: map[string]func(net.Conn){}}
	h.life = lifecycle.New(h.rt, func(err error) {
		h.config.Logger.Error("the node has stopped", "node", h.config.ID, "error", err)
	})
	selfCreates := c.selfCreates() // before a first start wraps the network
	defer h.config.releaseAddress()

	if err := h.lockDir(); err != nil {
		return nil, c.inDir(err)
	}
	h.history = history.New(h.rt, h.dir, h.config.Logger)
	// The survey comes first, so that a node that is refused stores no identity.
	first, err := h.surveyFirst(ctx)
	if err == nil {
		h.identity, err = identify(h, first)
	}
	if err == nil {
		err = h.openStorage()
	}
	if err != nil {
		return nil, c.inDir(errors.Join(err, h.unlock()))
	}

	if err := h.connect(first, selfCreates); err != nil {
		return nil, errors.Join(fileerr.Explain(err), h.log.Close(), h.unlock())
	}
	h.lobby.Start()
	if h.Err() != nil {
		return nil, c.inDir(h.Close())
	}
	return h, nil
}

func (h *Host) lockDir() error {
	var err error
	h.plainDir, err = h.config.openDir(h.config.Offline)
	if err != nil {
		return err
	}
	h.unwritten = unwritten.New(h.rt)
	h.dir = h.unwritten.Watch(h.plainDir)
	h.unlock, err = h.dir.Lock()
	if err != nil {
		return fmt.Errorf("host: lock the data directory: %w", err)
	}
	// The last process may have ended between a rename and its sync. This one must
	// not build on a file that a power loss would take back.
	if err := h.dir.Sync(); err != nil {
		return errors.Join(fmt.Errorf("host: sync the data directory: %w", err), h.unlock())
	}
	return nil
}

func (h *Host) surveyFirst(caller context.Context) (admission.FirstSurvey, error) {
	if !h.config.trustsPeers() {
		return admission.FirstSurvey{}, nil
	}
	// The caller may cut short only the wait for slow lookups. Otherwise a start with
	// a short deadline would skip the survey.
	const least = 2 * survey.Timeout // a survey may be followed by a second one
	ctx, cancel := context.WithCancel(h.life.Context())
	defer cancel()
	patient, giveUp := lookup.Half(caller, h.rt, least)
	defer giveUp()
	timer := h.rt.AfterFunc(least, func() {
		<-sched.Wait(h.rt, patient.Done())
		cancel()
	})
	defer timer.Stop()
	return h.local().SurveyFirst(ctx)
}

// local returns what admission needs even before the node has an identity.
func (h *Host) local() admission.Local {
	return admission.Local{Node: h.config.node(), Rule: h.config.rule(), Dir: h.dir, History: h.history, Client: h.config.surveyClient()}
}

// identify reads the identity of the directory, or gives it one if it is empty.
func (h *Host) identify(first admission.FirstSurvey) (identity.Identity, error) {
	c := &h.config
	if c.Offline {
		return founding.ReadFinished(h.dir)
	}
	start := founding.Start{
		Scheduler: h.rt,
		Node:      c.node(),
		Dir:       h.dir,
		TLS:       c.TLS,
		Client:    c.surveyClient(),
		Reserve:   c.reserveAddress,
		Rule:      c.rule(),
		// An empty directory may also be that of a node that is added to an upgraded cluster.
		Final: c.finalizes() && first.AllAreFinal(),
	}
	if c.Check != nil {
		start.Check = func(id identity.Identity) error { return c.Check(exportIdentity(id)) }
	}
	return start.Identify()
}

// openStorage opens the log and the catalog of a directory that has an identity.
func (h *Host) openStorage() error {
	listed, err := catalog.Read(h.dir, h.identity)
	if err != nil {
		return err
	}
	// The configuration of an offline host need not have these.
	h.config.ID = h.identity.Node
	h.config.Cluster = h.identity.Cluster
	if err := h.openLog(); err != nil {
		return err
	}
	if err := h.recordLog(); err != nil {
		return errors.Join(err, h.log.Close())
	}
	h.storedIdentity = identity.NewStored(h.rt, h.dir, h.identity)
	h.catalog = catalog.New(h.rt, catalog.Config{
		Dir:       h.dir,
		Identity:  h.identity,
		Stored:    h.storedIdentity,
		Err:       h.life.Err,
		LogGroups: h.log.Groups,
		// The settings are read later, by connect.
		FinalizeIdentity: func() error { return h.settings.Finalize() },
		Release:          h.releaseGroup,
	}, listed)
	return nil
}

// recordLog stores in the identity that the log exists.
func (h *Host) recordLog() error {
	if h.identity.Log {
		return nil
	}
	h.identity.Log = true
	if h.identity.Unfinished {
		return nil // build writes the identity at its end
	}
	return identity.Write(h.dir, h.identity)
}

// openLog opens the log, and creates the parts that its callbacks use.
func (h *Host) openLog() error {
	// The log reports its own failures, since they decide which writes the node accepts.
	dir, err := h.plainDir.Sub(layout.LogDir)
	if err != nil {
		return fmt.Errorf("host: open the log directory: %w", err)
	}
	acceptsLoss, err := h.acceptsLoss()
	if err != nil {
		return err
	}
	// The log may request a summary at once. That must wait until the parts exist.
	var opening sync.Mutex
	opening.Lock()
	defer opening.Unlock()
	h.log, err = wal.Open(dir, wal.Options{
		SegmentBytes: h.config.SegmentBytes,
		Existing:     h.identity.Log,
		Truncate:     acceptsLoss,
		Persisted:    h.persisted,
		Failed: func(err error) {
			// All groups stop, because the machines may know things that are not durable.
			h.life.Stop(fmt.Errorf("host: the disk failed, so the node has stopped; "+
				"nothing acknowledged is lost: %w", err))
		},
		Summarize: func(group uint64) {
			opening.Lock()
			defer opening.Unlock()
			h.groups.Summarize(group)
		},
		Shortage: func() {
			opening.Lock()
			defer opening.Unlock()
			h.room.Update()
		},
	})
	if err != nil {
		return h.explainDamage(err)
	}
	h.logRecovery()
	if err := h.endAcceptance(acceptsLoss); err != nil {
		return errors.Join(err, h.log.Close())
	}

	h.room = room.New(h.rt, room.Config{
		Regained: func() {
			h.unwritten.NoteRoom()
			h.history.FlushSoon() // its last write may have failed
		},
		Life:    h.life,
		Log:     h.log.Stats,
		Left:    func() (int64, error) { return h.log.Left(private.Key{}) },
		Network: &h.network,
		Logger:  h.config.Logger,
	})
	h.unopened = unopened.New(h.rt, unopened.Config{
		Log:       h.log,
		Destroyed: h.Destroyed,
		Err:       h.life.Err,
		Logger:    h.config.Logger,
	})
	h.groups = groups.New(h.rt, groups.Config[Group]{
		Err:              h.life.Err,
		Destroyed:        h.Destroyed,
		BeginReplace:     h.log.BeginReplace,
		SummarizeRunning: func(g *Group) { g.inbox.RequestSummary() },
		CopyUnopened:     h.unopened.Copy,
	})
	return nil
}

// persisted is the log's Persisted. It follows an append, so all parts exist.
func (h *Host) persisted(group uint64, seq machine.Seq) {
	if g := h.groups.Get(group); g != nil {
		g.inbox.Persisted(seq)
	}
	h.progress.Persisted()
}

// unused reports whether the directory has never had any data. It is valid during Open.
func (h *Host) unused() bool {
	return !h.hasRecords() && h.identity.Original() && !h.identity.HasCatalog
}
