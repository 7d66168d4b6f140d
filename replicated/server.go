package replicated

import (
	"context"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Server is a process that replicates several applications, each in its own
// group. They share the server's write-ahead log, connections and data
// directory.
type Server struct {
	config Config
	host   *host.Host
	roster *roster.Roster // nil without a name
	// derived means that Start has taken Config.Application from its application.
	derived bool
	// owned means that the server has one node, whose Close closes it.
	owned bool

	mu    sync.Mutex
	nodes map[uint64]*Node // started, and not destroyed
	// reserved has the groups that are being started or destroyed. The channel is
	// closed afterwards.
	reserved map[uint64]chan struct{}
}

// Open opens a data directory and listens for peers. Call [Server.Start] for
// each application.
func Open(c Config) (*Server, error) { return openServer(context.Background(), c) }

// openServer is Open with a context, which limits the wait for slow lookups.
func openServer(ctx context.Context, c Config) (*Server, error) {
	if err := c.complete(); err != nil {
		return nil, err
	}
	log, err := c.Log(c.logConfig(host.Identity{Node: c.ID, Nodes: c.Peers.IDs()}))
	if err != nil {
		return nil, err
	}
	config := c.host()
	config.Settings, config.Join, config.Check = c.settings(log), c.Join, c.checkFirstStart
	if codec, ok := log.Codec().(vr.Codec); ok {
		config.Shared = append(config.Shared, host.Setting{Name: "the recovery strategy", Value: codec.Strategy.String(), Changeable: true})
	}
	if _, config.Dynamic = log.(replog.Changeable); c.Join && !config.Dynamic {
		return nil, fmt.Errorf("replicated: node %d cannot join: %w", c.ID, errFixed)
	}
	h, err := host.OpenWithin(ctx, private.Key{}, config)
	if err != nil {
		return nil, err
	}
	return &Server{config: c, host: h, nodes: map[uint64]*Node{}, reserved: map[uint64]chan struct{}{}}, nil
}

// Host returns the underlying host, which can also run other machines. Each
// such machine.Machine needs a group ID that no application uses.
func (s *Server) Host() *host.Host { return s.host }

// Config returns the server's configuration, with the defaults filled in. The
// caller must not modify its maps and slices.
func (s *Server) Config() Config { return s.config }

// Client returns the configuration with which a node with this configuration
// connects to a group, such as one that it is not a member of.
func (c Config) Client(group uint64) ClientConfig {
	return ClientConfig{Cluster: c.Cluster, TLS: c.TLS, Group: group, Network: c.Network, Tracer: c.Tracer}
}

// Close stops all nodes of the server immediately. For a graceful shutdown,
// close each node first.
func (s *Server) Close() error { return s.host.Close() }
