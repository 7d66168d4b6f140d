package replicated

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/naming"
)

const (
	// defaultDeadAfter is how long a named voter may be silent before it is
	// removed, unless Config.ReplaceDead is set.
	defaultDeadAfter = 5 * time.Minute
	// leaveTimeout leaves a part of closeTimeout for the rest of the shutdown.
	leaveTimeout = 8 * time.Second
)

// managesRoster reports whether the node has a name, and its group decides the members
// of the cluster.
func (n *Node) managesRoster() bool { return n.owned && n.roster != nil }

// runRoster keeps the members of a cluster of named nodes up to date.
func (n *Node) runRoster() {
	n.roster.Run(n.host, n.rosterService(), cmp.Or(n.config.ReplaceDead, defaultDeadAfter))
}

// leaveRoster gives up the vote of a named node that is closing.
func (n *Node) leaveRoster(ctx context.Context) {
	ctx, cancel := n.rt.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	n.life.WhileLeaving(func() { n.roster.Leave(ctx, n.rosterService()) })
}

func (n *Node) rosterService() roster.Service {
	return naming.New(n.rt, naming.Config{
		Life:     n.life,
		Views:    n.views,
		Peers:    n.host,
		Editor:   n.editor(),
		Identity: n.identity,
		Look:     n.group.Look,
	})
}

// checkOldCopy fails if a named node can tell, before its log runs, that its data
// directory is an old copy.
func (n *Node) checkOldCopy() error {
	// A host with several groups compares the length of its whole log with its peers'
	// records instead.
	if !n.managesRoster() {
		return nil
	}
	var unused machine.Output // this machine is only read
	recovered := n.log.Recover(n.config.ID, n.group.Storage(), &unused)
	if err := n.roster.CheckLog(naming.Evidence(recovered, n.identity())); err != nil {
		return fmt.Errorf("replicated: %w", err)
	}
	return nil
}
