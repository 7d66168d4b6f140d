package lobby

import (
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// This file is about the lone first member of a service with creation.LikeEtcd. It has no
// peer to ask, but may be a member of a cluster that has grown, and have lost its disk. The
// other members keep dialing it then, so it listens for a moment.

const (
	// listenTime is that moment. A program may have one second for Open and its first call.
	listenTime = 300 * time.Millisecond
	// FounderRedial limits the pause between two attempts to reach a lone first member.
	FounderRedial = listenTime * 3 / 4
)

var errCalled = errors.New("a member of an existing cluster has dialed this node, so it creates no other by itself")

// mayBeWiped reports whether the node is such a first member, at an address that nodes on
// other machines may know.
func (l *Lobby) mayBeWiped() bool {
	c := &l.config
	return c.Rule.Mode == creation.LikeEtcd && len(c.Identity.Nodes) == 1 && c.Node.Reachable()
}

func (l *Lobby) awaitFormerMembers() {
	l.config.Logger.Info("listening for members of an existing cluster before creating one", "for", listenTime)
	l.config.Life.Sleep(listenTime)
}

// checkWiped returns an error if a member has dialed the node, now or before a restart.
// Their later silence does not show that the cluster is gone.
func (l *Lobby) checkWiped() error {
	c := &l.config
	if c.Rule.Mode != creation.LikeEtcd {
		return nil
	}
	wasCalled, err := datadir.HasRivals(c.Dir)
	if err != nil {
		return err
	}
	if wasCalled {
		return errCalled
	}
	caller := l.caller.Load()
	if caller == nil {
		return nil
	}
	c.Life.Hold(func() { err = datadir.RecordRivals(c.Dir, map[machine.NodeID]string{caller.ID: caller.Address}) })
	return errors.Join(errCalled, err)
}
