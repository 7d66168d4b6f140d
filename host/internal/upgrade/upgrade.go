// Package upgrade ends the period in which a cluster can go back to release 7, and gets an
// ID for a cluster that has none.
//
// A node's upgrade is final once its identity file says so. Release 7 then refuses the
// data directory, and the node refuses such peers. Only then may it write forms that
// release 7 cannot read.
//
// A new cluster is final from its start. In an upgraded one, [State.Finalize] makes the
// first node final, once every member has confirmed that it runs this release. So any node
// that is final proves that check, and the others simply follow it. A node that is not final
// keeps asking its peers, in case it was partitioned, or was about to join.
package upgrade

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/finality"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// askInterval is how often a node that is not final asks its peers.
	askInterval = time.Second
	// pollInterval is how often Finalize checks whether the members have followed.
	pollInterval = 50 * time.Millisecond
)

// Config connects a State to its host.
type Config struct {
	// IsFinal is what the identity says at the start.
	IsFinal  bool
	Identity *identity.Stored
	Life     *lifecycle.Lifecycle
	Network  control.Network
	Client   survey.Client
	Describe func() *survey.Description
	Logger   *slog.Logger
}

// State says whether a node's upgrade is final. It is safe for concurrent use.
type State struct {
	rt        *sched.Scheduler
	config    Config
	isFinal   atomic.Bool
	finalized chan struct{}
}

// New returns the State of a node.
func New(rt *sched.Scheduler, c Config) *State {
	s := &State{rt: rt, config: c, finalized: make(chan struct{})}
	if c.IsFinal {
		s.isFinal.Store(true)
		close(s.finalized)
	}
	return s
}

// Flag is true once the upgrade is final. The caller must not change it.
func (s *State) Flag() *atomic.Bool { return &s.isFinal }

// Finalized returns a channel that is closed when the upgrade is final.
func (s *State) Finalized() <-chan struct{} { return s.finalized }

// Start reports that the step is due, and starts to ask the peers. The network must run.
func (s *State) Start() {
	if s.isFinal.Load() {
		return
	}
	s.config.Logger.Warn(finality.Due)
	s.config.Life.Every(askInterval, func() {
		if s.isFinal.Load() {
			return
		}
		for _, peer := range control.Connected(s.config.Network) {
			s.config.Network.Send(peer, control.Channel, control.Message{Upgrade: control.UpgradeDue})
		}
	})
}

// Receive handles what a peer has said about its upgrade. It may wait for the disk.
func (s *State) Receive(peer machine.NodeID, theirs control.Upgrade) {
	switch {
	case theirs == control.UpgradeDue && s.isFinal.Load():
		s.announce(peer)
	case theirs == control.UpgradeFinal:
		if err := s.becomeFinal(); err != nil {
			// The next question leads here again.
			s.config.Logger.Warn("the node cannot store that its upgrade is final", "error", err)
		}
	}
}

func (s *State) announce(peer machine.NodeID) {
	s.config.Network.Send(peer, control.Channel, control.Message{Upgrade: control.UpgradeFinal})
}

func (s *State) becomeFinal() error {
	if s.isFinal.Load() {
		return nil
	}
	var err error
	s.config.Life.Hold(func() {
		err = s.config.Identity.Change(func(id *identity.Identity) { id.Final = true })
		if err == nil && s.isFinal.CompareAndSwap(false, true) {
			close(s.finalized)
			s.config.Logger.Info("the upgrade of Tenet is final")
		}
	})
	if err == nil && !s.isFinal.Load() {
		return s.config.Life.Err() // the host has stopped, so Hold has done nothing
	}
	return err
}

// Finalize is host.Host.Finalize.
func (s *State) Finalize(ctx context.Context) error {
	members, err := findMembers(ctx, s.config.Client, s.config.Describe())
	// If an earlier call has made the decision, a member that is down will follow it.
	if err != nil && !s.isFinal.Load() {
		return fmt.Errorf("the upgrade is not final, and nothing has changed: %w", err)
	}
	if err := s.becomeFinal(); err != nil {
		return fmt.Errorf("the upgrade may or may not be final, so finalize it again: %w", err)
	}
	for _, member := range members {
		if err := s.await(ctx, member); err != nil {
			return fmt.Errorf("the upgrade is final, but node %d has not confirmed that; it follows when it reaches a peer: %w", member.Node, err)
		}
	}
	return nil
}

// await returns once a member is final.
func (s *State) await(ctx context.Context, member survey.Response) error {
	for member.Upgrade != control.UpgradeFinal {
		s.announce(member.Node)
		select {
		case <-sched.Case(s.rt, s.rt.After(pollInterval)):
		case <-sched.Case(s.rt, s.config.Life.Done()):
			return s.config.Life.Err()
		case <-sched.Wait(s.rt, ctx.Done()):
			return ctx.Err()
		}
		responses, _ := s.config.Client.FetchEach(ctx, []survey.Target{member.Target}) // it may be restarting
		if len(responses) == 1 && responses[0].DirectoryID() == member.DirectoryID() {
			member = responses[0]
		}
	}
	return nil
}
