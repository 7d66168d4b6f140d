// Package lobby keeps an empty host until it has a cluster, and has the ID of that cluster.
//
// An empty host listens, but its groups get no input, and it has no connections to peers. It
// keeps surveying its Peers, and leaves the lobby in one of two ways. It creates the cluster
// itself, for an init. Or it finds a node whose init has recorded its directory. Package
// clusterid has the rules.
package lobby

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// minPause is the least time between two surveys. The pause doubles up to that many times
	// the number of members, and at least up to idlePause, so that a large cluster stays quiet.
	minPause  = 20 * time.Millisecond
	idlePause = time.Second
	// warnAfter is how long a node waits without a warning. Nodes that start together
	// need less.
	warnAfter = 3 * time.Second
	// lateMember replaces it if the cluster only lacks a member to create itself. Somebody may be
	// starting the nodes by hand.
	lateMember = 15 * time.Second
)

// Config connects a Lobby to its host.
type Config struct {
	Node node.Config
	Rule creation.Rule
	// SelfCreates means that the node needs no command.
	SelfCreates bool
	Dir         disk.Folder
	// Identity is that of the start, and Stored its file.
	Identity identity.Identity
	Stored   *identity.Stored
	Client   survey.Client
	Life     *lifecycle.Lifecycle
	Logger   *slog.Logger
	// Describe returns the current description of this node.
	Describe func() *survey.Description
	// SetDirectories is directoryid.Registry.Replace.
	SetDirectories func(map[machine.NodeID]string) error
	// CheckProgress is fitness.Guard.CheckProgress.
	CheckProgress func(peer machine.NodeID, seen control.Progress)
}

// Lobby is safe for concurrent use.
type Lobby struct {
	rt     *sched.Scheduler
	config Config

	// id is set before left is closed, if the cluster has one.
	id   atomic.Pointer[string]
	left chan struct{}
	// reason is what the last survey has found. It is nil after the node has left.
	reason atomic.Pointer[error]

	// initDelay is the highest argument of DelayInit.
	initDelay atomic.Int64

	// turn is held for a survey and its decision.
	turn chan struct{}
	// due shortens the pause before the next survey.
	due lifecycle.Trigger
	// caller is the last node of a cluster that has dialed a lone founder, or nil.
	caller atomic.Pointer[survey.Target]
}

// New returns the Lobby of a host, which may have a cluster already.
func New(rt *sched.Scheduler, c Config) *Lobby {
	l := &Lobby{rt: rt, config: c, left: make(chan struct{}), turn: make(chan struct{}, 1), due: lifecycle.NewTrigger()}
	l.id.Store(&c.Identity.ClusterID)
	if c.Identity.Empty {
		l.reason.Store(new(errors.New("it is starting")))
	} else {
		close(l.left)
	}
	return l
}

// ClusterID returns the ID of the cluster, or "" if the node has none yet.
func (l *Lobby) ClusterID() string { return *l.id.Load() }

// SetClusterID stores the ID on which the members of a cluster with data have agreed.
func (l *Lobby) SetClusterID(id string) error {
	if err := l.config.Stored.Change(func(stored *identity.Identity) { stored.ClusterID = id }); err != nil {
		return err
	}
	l.id.Store(&id)
	return nil
}

// Left returns a channel that is closed once the node has a cluster.
func (l *Lobby) Left() <-chan struct{} { return l.left }

// IsWaiting reports whether the node has no cluster.
func (l *Lobby) IsWaiting() bool { return l.reason.Load() != nil }

// Waiting returns why the node has no cluster, with the remedies, or nil.
func (l *Lobby) Waiting() error {
	reason := l.reason.Load()
	if reason == nil {
		return nil
	}
	c := &l.config
	return creation.Explain(l.rejoinAdvice(), creation.Advice(c.SelfCreates, c.Node.Cluster, c.Node.Address()), *reason)
}

func (l *Lobby) rejoinAdvice() string {
	c := &l.config
	switch {
	case c.Rule.Rejoin != "":
		return c.Rule.Rejoin
	case c.Node.Dynamic:
		return fmt.Sprintf(`remove node %d ("tenet node remove"), start this one with a new ID and Join (flag -join), and add it ("tenet node add")`, c.Node.ID)
	case c.Node.MembersChange:
		return "give this node a new ID, and restart all nodes with the new Peers"
	}
	return "leave this node down, because the members of its service are fixed"
}

// Start makes the first survey of an empty host, and starts the goroutine that repeats it.
// So the last node of a local cluster has created it when it has opened. The host must listen.
func (l *Lobby) Start() {
	if !l.IsWaiting() {
		return
	}
	if l.mayBeWiped() {
		l.awaitFormerMembers()
	}
	// A slow lookup must not delay the start. The later surveys wait for it.
	ctx, cancel := l.rt.WithTimeout(l.config.Life.Context(), survey.Timeout)
	defer cancel()
	l.attempt(ctx, "")
	if l.IsWaiting() {
		l.config.Life.Go(l.run)
	} else if l.config.SelfCreates {
		l.awaitMembers()
	}
}

// awaitMembers gives the other initial members a moment to store the cluster, as an init does.
// A program may stop this node as soon as it has opened.
func (l *Lobby) awaitMembers() {
	life := l.config.Life
	ctx, cancel := l.rt.WithTimeout(life.Context(), survey.Timeout)
	defer cancel()
	for pause := time.Millisecond; l.checkMembers(ctx) != nil && ctx.Err() == nil; pause *= 2 {
		life.Sleep(pause)
	}
}

// run surveys until the node has a cluster, or the host stops.
func (l *Lobby) run() {
	c := &l.config
	began := l.rt.Now()
	warned := ""
	maxPause := max(idlePause, minPause*time.Duration(len(c.Identity.Nodes)))
	for pause := minPause; l.IsWaiting() && l.sleep(pause); pause = min(2*pause, maxPause) {
		l.attempt(c.Life.Context(), "")
		why := l.Waiting()
		if why != nil && why.Error() != warned && l.rt.Since(began) >= l.patience(why) && c.Life.Err() == nil {
			warned = why.Error()
			c.Logger.Warn(warned, "node", c.Node.ID)
		}
	}
}

// patience returns how long the node waits for some reason without a warning.
func (l *Lobby) patience(why error) time.Duration {
	if l.config.SelfCreates && !errors.Is(why, clusterid.ErrNoInit) && !errors.Is(why, errCalled) {
		return lateMember
	}
	return warnAfter
}

// sleep waits for the next survey, and reports false if the host stops first.
func (l *Lobby) sleep(pause time.Duration) bool {
	timer := l.rt.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-sched.Case(l.rt, timer.C):
		return true
	case <-sched.Case(l.rt, l.due):
		return l.config.Life.Sleep(time.Millisecond) // the callers must not keep the node busy
	case <-sched.Wait(l.rt, l.config.Life.Done()):
		return false
	}
}

// Called reports that a node has dialed this one as a peer, so that node has a cluster.
func (l *Lobby) Called(id machine.NodeID, address string) {
	if l.mayBeWiped() {
		l.caller.Store(&survey.Target{ID: id, Address: address})
	}
	l.due.Request()
}

// attempt surveys the peers, and leaves the lobby if the rules allow it. accepted is
// clusterid.Facts.Accepted. It returns the response to such a request.
func (l *Lobby) attempt(ctx context.Context, accepted string) creation.Response {
	sched.Acquire(l.rt, l.turn)
	defer func() { <-sched.Wait(l.rt, l.turn) }()
	if !l.IsWaiting() {
		return creation.Response{Exists: true, ClusterID: l.ClusterID()}
	}

	responses, d := l.decide(ctx, accepted)
	if d.Action != clusterid.Wait {
		err := l.leave(d, responses)
		if err == nil {
			return creation.Response{Exists: true, ClusterID: l.ClusterID()}
		}
		d = clusterid.Decision{Action: clusterid.Wait, Reason: err}
	}
	l.reason.Store(&d.Reason)
	rule := l.config.Rule
	rule.Delay = max(rule.Delay, time.Duration(l.initDelay.Load()))
	return rule.Waits(d)
}

// DelayInit raises creation.Rule.Delay to at least this long.
func (l *Lobby) DelayInit(delay time.Duration) {
	for {
		before := l.initDelay.Load()
		if l.initDelay.CompareAndSwap(before, max(before, int64(delay))) {
			return
		}
	}
}

// leave stores the cluster of a decision, and lets the groups run.
func (l *Lobby) leave(d clusterid.Decision, responses []survey.Response) error {
	c := &l.config
	isFinal := true
	for _, r := range responses {
		if r.Empty {
			continue
		}
		// The directory may be a copy from before the init.
		c.CheckProgress(r.Node, r.Progress[c.Node.ID])
		isFinal = isFinal && r.Upgrade == control.UpgradeFinal
	}
	if c.Identity.Final && !isFinal {
		// The node has offered forms to its services that release 7 cannot read.
		c.Life.Stop(errors.New("host: the cluster has not finalized its upgrade, and did not respond when this empty node started: restart the node"))
	}

	err := c.Life.Err()
	if err != nil {
		return err
	}
	c.Life.Hold(func() { err = l.store(d.Met) })
	if err := errors.Join(err, c.Life.Err()); err != nil {
		return err
	}
	l.id.Store(&d.Met.ID)
	l.reason.Store(nil)
	close(l.left)
	c.Logger.Info("the node has its cluster", "node", c.Node.ID, "cluster ID", d.Met.ID)
	return nil
}

// store makes the node a member of a cluster. The identity is last, so after a crash the
// node is either empty, or knows all directories.
func (l *Lobby) store(cluster clusterid.Cluster) error {
	c := &l.config
	peers := map[machine.NodeID]string{}
	for id, directory := range cluster.Directories {
		if id != c.Node.ID {
			peers[id] = directory
		}
	}
	if err := errors.Join(c.SetDirectories(peers), datadir.ForgetRivals(c.Dir)); err != nil {
		return fmt.Errorf("the node cannot store its cluster: %w", err)
	}
	return c.Stored.Change(func(stored *identity.Identity) {
		stored.Empty = false
		stored.ClusterID = cluster.ID
	})
}
