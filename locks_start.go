package tenet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// awaitEarlierHolders waits for ttl if a lock server's data directory is empty, and no init
// will do that.
//
// Such a node cannot know whether an earlier cluster has granted locks. Every
// majority of that cluster shares a machine with every majority of the new one.
// So once a majority has waited, each earlier lock has expired for its holder.
// The wait comes before anything is stored, so that a crash does not shorten it.
func awaitEarlierHolders(ctx context.Context, node Config, ttl time.Duration) error {
	if ttl == 0 || !isLocal(node) {
		return nil
	}
	if empty, err := lacksIdentity(node); err != nil || !empty {
		return err
	}
	// Start would report this mistake only after the wait.
	if !roster.Naming(node.Naming).Set() && node.Peers[node.ID] == "" {
		return fmt.Errorf("lock: no address for this node (ID %d) in Peers %q: add it", node.ID, node.Peers)
	}
	wait := time.Duration(lock.Ticks(ttl)) * lock.Tick // clients round their TTL up too
	if node.Logger != nil {
		node.Logger.Info("the data directory is empty: waiting until the locks of an earlier cluster have expired", "wait", wait)
	}
	rt := sched.Of(node.Folder, node.Network)
	timer := rt.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-sched.Case(rt, timer.C):
		return nil
	case <-sched.Wait(rt, ctx.Done()):
		return fmt.Errorf("lock: wait %v before the first start: %w", wait, ctx.Err())
	}
}

// isLocal reports whether the node's cluster creates itself.
func isLocal(node Config) bool {
	addresses := slices.Concat([]string{node.Listen, node.Naming.Advertise}, node.Naming.Seeds)
	return creation.IsLocal(node.Network, slices.AppendSeq(addresses, maps.Values(node.Peers))...)
}

// lacksIdentity reports whether no node has used the data directory yet.
func lacksIdentity(node Config) (_ bool, err error) {
	folder := node.Folder
	if folder == nil && node.Dir == "" {
		return false, nil // replicated.Start reports that
	}
	if folder == nil {
		if folder, err = disk.OS(node.Dir); err != nil {
			return false, fmt.Errorf("lock: open the data directory: %w", fileerr.Explain(err))
		}
	}
	_, err = host.ReadIdentity(folder)
	if errors.Is(err, metafile.ErrUnreadable) {
		// The cause may pass, and a first start would then skip its wait.
		return false, fmt.Errorf("lock: %w", err)
	}
	return errors.Is(err, fs.ErrNotExist), nil // replicated.Start reports any other error
}
