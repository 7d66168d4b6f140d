// Package founding gives a data directory its identity, and checks it at later starts.
// A new identity comes from the configuration, from the cluster that the node joins, or
// from a restore or recovery. One from the configuration is Empty until an init: see package
// lobby.
//
// A node with a cluster has permanently stored the node ID, the cluster name and the initial
// members. A configuration with one mistake may have others, so all validation runs
// before the identity is stored.
package founding

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
)

// ErrUnfinished is host.ErrUnfinished.
var ErrUnfinished = errors.New(
	"host: the data directory is incomplete, because a restore, repair or detach did not finish: run it again")

// Start is one start of a node on a data directory.
type Start struct {
	Scheduler *sched.Scheduler
	Node      node.Config
	Dir       disk.Folder
	TLS       *transport.TLS
	// Client fetches the identity of the cluster that the node joins.
	Client survey.Client
	// Check validates the rest of a founder's configuration. It may be nil.
	Check func(identity.Identity) error
	// Reserve listens at the node's address, which is the last check of a first start.
	Reserve func() error
	// Final is Identity.Final for a founder. A node that joins gets that of its cluster.
	Final bool
	Rule  creation.Rule
}

// ReadFinished returns the identity of a directory in which a node could start.
func ReadFinished(dir disk.Folder) (identity.Identity, error) {
	id, err := identity.ReadWithData(dir)
	if err != nil {
		return identity.Identity{}, err
	}
	if id.Unfinished {
		return identity.Identity{}, ErrUnfinished
	}
	return id, nil
}

// Identify returns the identity of the directory if it matches the configuration. An
// empty directory gets a new identity.
func (s Start) Identify() (identity.Identity, error) {
	if id, err := identity.Read(s.Dir); err == nil && id.Empty {
		return s.restartEmpty(id)
	}
	id, err := ReadFinished(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		if err := layout.CheckEmpty(s.Dir, s.Node.Join); err != nil {
			return identity.Identity{}, err
		}
		return s.firstStart(newIdentity(s.Scheduler, s.Node))
	}
	if err != nil {
		return identity.Identity{}, err
	}

	correctable, err := s.isCorrectable(id)
	if err != nil {
		return identity.Identity{}, err
	}
	if correctable {
		id, err = s.correct(id)
		if err != nil {
			return identity.Identity{}, err
		}
	}
	return s.restart(id)
}

// restartEmpty repeats the first start of a node that has waited for its cluster. Nothing of
// the last configuration stays, because no peer relies on it.
func (s Start) restartEmpty(old identity.Identity) (identity.Identity, error) {
	// The identity must not promise a catalog that is gone.
	if old.HasCatalog {
		old.HasCatalog = false
		if err := identity.Write(s.Dir, old); err != nil {
			return identity.Identity{}, err
		}
	}
	if err := removeMetadata(s.Dir); err != nil {
		return identity.Identity{}, err
	}
	id := newIdentity(s.Scheduler, s.Node)
	id.Directory = old.Directory // an init may have recorded it
	id.Log = old.Log
	return s.firstStart(id)
}

func newIdentity(rt *sched.Scheduler, c node.Config) identity.Identity {
	id := identity.Identity{Cluster: c.Cluster, Node: c.ID, Nodes: c.Nodes()}
	rt.Read(id.Directory[:])
	return id
}

// firstStart validates a new identity, completes it, and stores it.
func (s Start) firstStart(id identity.Identity) (identity.Identity, error) {
	if err := s.validate(id); err != nil {
		return identity.Identity{}, err
	}
	id.Final = s.Final
	id.ClusterID = s.Rule.ClusterID
	id.Empty = !s.Node.Join && s.Rule.Mode != creation.AtOnce
	if !id.Empty {
		// Such a record is about the node that has lost this directory's data.
		if err := datadir.ForgetRivals(s.Dir); err != nil {
			return identity.Identity{}, err
		}
	}
	if s.Node.Join {
		var err error
		id, err = s.join(id)
		if err != nil {
			return identity.Identity{}, err
		}
	}
	if err := s.Reserve(); err != nil {
		return identity.Identity{}, err
	}
	return id, identity.Write(s.Dir, id)
}

// validate checks what the service and the transport would otherwise refuse only after
// the identity is stored.
func (s Start) validate(id identity.Identity) error {
	err := s.Node.CheckPeers()
	// A node that joins must have the name of its cluster, whatever that is.
	if !utf8.ValidString(s.Node.Cluster) && !s.Node.Join {
		err = errors.Join(err, fmt.Errorf("the cluster name is %q, expected valid UTF-8", s.Node.Cluster))
	}
	if s.Check != nil && !s.Node.Join {
		err = errors.Join(err, s.Check(id))
	}
	if err != nil {
		return fmt.Errorf("host: configuration: %w", err)
	}
	// A transport without connections checks the certificates, and never calls its handler.
	trial, err := transport.Start(transport.Config{
		Self:     s.Node.ID,
		Cluster:  s.Node.Cluster,
		Settings: s.Node.HandshakeSettings(id),
		TLS:      s.TLS,
		Handler:  struct{ transport.Handler }{},
	})
	if err != nil {
		return err
	}
	return trial.Close()
}

// isCorrectable reports whether the configuration may replace the identity, because a
// service has failed to start before the directory had any data.
func (s Start) isCorrectable(id identity.Identity) (bool, error) {
	stored, err := settings.Read(s.Dir)
	if err != nil {
		return false, err
	}
	if !stored.Provisional || !id.Original() {
		return false, nil
	}
	known, err := layout.ReadTable(s.Dir, layout.PeersFile)
	if err != nil {
		return false, err
	}
	if len(known) == 0 {
		return true, nil
	}
	// The peers that have connected have agreed on the node's name, and on the initial
	// members if it is Dynamic.
	sameName := id.Cluster == s.Node.Cluster && id.Node == s.Node.ID
	return sameName && !s.Node.Dynamic && id.ClusterID == "", nil
}

// correct drops the stored settings, and repeats the first start.
func (s Start) correct(old identity.Identity) (identity.Identity, error) {
	if err := settings.Write(s.Dir, settings.File{Provisional: true}); err != nil {
		return identity.Identity{}, err
	}
	id := newIdentity(s.Scheduler, s.Node)
	id.Directory = old.Directory // a peer may have seen it
	id.Log = old.Log
	return s.firstStart(id)
}

// restart compares a stored identity and the stored settings with the configuration.
func (s Start) restart(id identity.Identity) (identity.Identity, error) {
	c := s.Node
	if err := id.CheckOwner(c.ID, c.Cluster); err != nil {
		return identity.Identity{}, err
	}
	// The identity of a Dynamic host has the initial members, whatever Peers lists.
	membersChanged := !c.Dynamic && !slices.Equal(id.Nodes, c.Nodes())
	if membersChanged && !c.MembersChange {
		return identity.Identity{}, fmt.Errorf("host: %w: its cluster has the nodes %v, expected %v",
			identity.ErrMismatch, id.Nodes, c.Nodes())
	}
	if err := s.checkSettings(id); err != nil {
		return identity.Identity{}, err
	}
	if !membersChanged {
		return id, nil
	}
	id.Nodes = c.Nodes()
	return id, identity.Write(s.Dir, id)
}

func (s Start) checkSettings(id identity.Identity) error {
	stored, err := settings.Read(s.Dir)
	if err != nil {
		return err
	}
	known, err := layout.ReadTable(s.Dir, layout.PeersFile)
	if err != nil {
		return err
	}
	configured := maps.Clone(s.Node.Fixed)
	if s.Node.Dynamic && len(id.Nodes) > 1 && len(known) == 0 && id.Origin == "" {
		// Its groups need a majority, and no peer has ever connected. So nothing is
		// committed, and the setting that kept the node out can be corrected.
		maps.DeleteFunc(configured, func(name, _ string) bool { return name != settings.Application })
	}
	return settings.CompareStored(stored.Host, configured)
}
