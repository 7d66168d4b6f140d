package replicated

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Naming lets all nodes start with the same configuration, apart from their own
// name and address. A named node gets a new node ID for each empty data
// directory. It then joins the cluster as a voter, or replaces its
// predecessor of the same name. A node that is not a founder gives up its vote
// when it shuts down. A founder keeps it until other nodes have taken its place.
// See [docs/operate/names.md].
//
// [docs/operate/names.md]: https://github.com/tenet-go/tenet/blob/main/docs/operate/names.md
type Naming struct {
	// Name is unique in the cluster, such as the name of a pod or host. It has 1
	// to 253 letters, digits, dots, hyphens or underscores.
	Name string
	// Seeds are addresses of nodes, as host:port. A DNS name stands for all its
	// addresses, and is resolved every few seconds.
	Seeds []string
	// Founders are the names of the initial members, at most 31. [Init] creates
	// the cluster only if all are running, and none has met a node with data. The
	// cluster never shrinks by itself below their number.
	Founders []string
	// Advertise is the address at which others reach this node. It may change at
	// any restart. The default is Config.Listen, and vice versa.
	Advertise string
}

// Flags registers the flags -name, -seeds, -founders and -advertise.
// Parsing the flag set fills in n.
func (n *Naming) Flags(set *flag.FlagSet) {
	list := func(to *[]string) func(string) error {
		return func(s string) error {
			for item := range strings.SplitSeq(s, ",") {
				*to = append(*to, strings.TrimSpace(item))
			}
			return nil
		}
	}
	set.StringVar(&n.Name, "name", "", "this node's `name`, instead of -id, -peers and -join")
	set.Func("seeds", "where to find other nodes, as `host:port,...`; a DNS name stands for all its addresses", list(&n.Seeds))
	set.Func("founders", "the initial members, as `name,name,...`", list(&n.Founders))
	set.StringVar(&n.Advertise, "advertise", "", "`address` at which other nodes reach this one (default -listen)")
}

// OpenNamed is for Tenet's own services. It is [Open] for a node that may have a name,
// and runs only group 1. Without a name, the roster is nil.
func OpenNamed(ctx context.Context, key private.Key, c Config) (*Server, *roster.Roster, error) {
	isOnlyLog := func(group uint64) bool { return group == 1 }
	return OpenNamedWith(ctx, key, c, roster.Data{IsLog: isOnlyLog})
}

// OpenNamedWith is for Tenet's own services with several groups. It is [OpenNamed] with
// a description of those groups, which a removed node needs to erase them.
func OpenNamedWith(ctx context.Context, _ private.Key, c Config, data roster.Data) (*Server, *roster.Roster, error) {
	naming := roster.Naming(c.Naming)
	if !naming.Set() {
		s, err := openServer(ctx, c)
		return s, nil, err
	}
	if c.ID != 0 || len(c.Peers) > 0 || c.Join {
		return nil, nil, errors.New("replicated: configuration: a named node takes no ID, Peers or Join (flags -id, -peers and -join): its data directory keeps the node ID")
	}
	c.Naming = Naming{}
	trial := c // mistakes must not surface only after the wait for other nodes
	trial.ID, trial.Peers = 1, Peers{1: "localhost:0"}
	if err := trial.complete(); err != nil {
		return nil, nil, err
	}
	if log, err := trial.Log(trial.logConfig(host.Identity{Node: trial.ID, Nodes: trial.Peers.IDs()})); err != nil {
		return nil, nil, err
	} else if _, ok := log.(replog.Changeable); !ok {
		return nil, nil, fmt.Errorf("replicated: configuration: the node cannot have a name: %w", errFixed)
	}
	for rt := sched.Of(c.Folder, c.Network); ; {
		s, r, err := enterCluster(ctx, c, roster.Config{
			Naming: naming, Cluster: trial.Cluster, Dir: c.Dir, Listen: c.Listen, TLS: c.TLS, Insecure: c.Insecure,
			Logger: trial.Logger, Folder: c.Folder, Network: c.Network,
			Data: data, Rule: c.creation, HasOpenDatabase: c.setsDatabaseAside,
		})
		if !errors.Is(err, host.ErrNoResponse) {
			return s, r, err
		}
		trial.Logger.Warn("the nodes with data are not running, so the node waits to join", "name", naming.Name, "error", err)
		select {
		case <-sched.Case(rt, rt.After(joinInterval)):
		case <-sched.Wait(rt, ctx.Done()):
			return nil, nil, fmt.Errorf("replicated: %w: %w", err, ctx.Err())
		}
	}
}

// enterCluster makes one attempt to open a named node.
func enterCluster(ctx context.Context, c Config, names roster.Config) (*Server, *roster.Roster, error) {
	r, start, err := roster.Enter(ctx, names)
	if err != nil {
		return nil, nil, fmt.Errorf("replicated: %w", err)
	}
	c.ID, c.Peers, c.Join, c.PeersAreHints = start.ID, start.Peers, start.Join, true
	c.creation = start.Rule
	if start.HandOver {
		if names.Receipt, err = handOverData(ctx, c, r); err != nil {
			return nil, nil, fmt.Errorf("replicated: %w", err)
		}
		return enterCluster(ctx, c, names) // with the receipt, so this happens once
	}
	s, err := openServer(ctx, c)
	if errors.Is(err, clusterid.ErrUsedID) {
		return nil, nil, fmt.Errorf("replicated: %w", r.GiveUpID())
	} else if err != nil {
		return nil, nil, err
	}
	err = r.Opened(s.host)
	if err == nil {
		err = r.Arrive(ctx, s.host)
	}
	if err != nil {
		_ = s.Close() // it may return the same error again
		return nil, nil, fmt.Errorf("replicated: %w", err)
	}
	s.roster = r
	return s, r, nil
}

// handOverData runs the host of a removed node until the members have its data.
func handOverData(ctx context.Context, c Config, r *roster.Roster) (roster.Receipt, error) {
	s, err := openServer(ctx, c)
	if err != nil {
		return roster.Receipt{}, r.Undelivered(err)
	}
	// Nothing that the host has yet to write is needed, whether the data is erased or not.
	defer func() { _ = s.Close() }()
	if err := r.Opened(s.host); err != nil {
		return roster.Receipt{}, err
	}
	return r.HandOver(ctx, s.host)
}

// joinInterval is the time between two attempts to join.
const joinInterval = 2 * time.Second
