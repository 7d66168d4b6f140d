package founding

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ErrDetached means that BeginDetach has nothing to do.
var ErrDetached = errors.New("host: the data directory is already detached")

// BeginDetach makes a directory of the cluster copyOf the only node of another cluster,
// and marks it as unfinished. It continues an earlier call with the same new name.
func BeginDetach(rt *sched.Scheduler, dir disk.Folder, copyOf, cluster string) (identity.Identity, error) {
	id, err := identity.ReadWithData(dir)
	if err != nil {
		return id, err
	}
	begun := id.Cluster == cluster && datadir.DetachedFrom(id.Origin) != "" && !id.Joined()
	switch {
	case begun && !id.Unfinished:
		return id, ErrDetached // the new cluster may have members and data of its own by now
	case begun && !id.Repaired:
		return id, forgetPeers(dir)
	case id.Unfinished:
		return id, ErrUnfinished
	case id.Cluster != copyOf:
		return id, fmt.Errorf("host: %w: it belongs to cluster %q, expected a copy of %q",
			identity.ErrMismatch, id.Cluster, copyOf)
	}

	id.Origin = datadir.DetachedOrigin(id.Origin, rt.Text(), id.DirectoryID())
	id.Cluster = cluster
	id.ClusterID = ""
	id.Nodes = []machine.NodeID{id.Node}
	id.Repaired = false
	id.Restored = true
	id.Unfinished = true
	rt.Read(id.Directory[:])
	// The identity is first. A node of the old cluster must not start without its peers' IDs.
	if err := identity.Write(dir, id); err != nil {
		return id, err
	}
	return id, forgetPeers(dir)
}
