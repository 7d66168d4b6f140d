package group

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Config configures one store on a host. It must be the same on all nodes. With
// the zero Config, each key has 3 replicas and both quorums are 2. Interval and
// Heartbeat are clamped to between 100 µs and 2 years. In a ring of more than 9
// nodes, they and the times of Suspicion are multiplied by the number of peers
// divided by 8, rounded up, so that the idle traffic of a node stays constant.
type Config struct {
	// ID is the group ID on the host.
	ID uint64
	// Nodes lists the members of the initial ring; nil means the nodes in the
	// host's Identity. After the first start, only [Store.Change] changes the
	// ring.
	Nodes []ring.Node
	// Replicas is the number of nodes that should own each key; 0 means 3. N is that
	// number, or the size of the ring if that is smaller. The ring cannot shrink below the
	// N with which it began. Partitions is the number of partitions; 0 means 256. Neither
	// setting can be changed later.
	Replicas, Partitions int
	// ReadQuorum (R) and WriteQuorum (W) are the numbers of nodes that a read and
	// a write wait for; 0 means a majority of N, and a value above N counts as N. If R + W > N and Sloppy
	// is false, a read sees every write that was acknowledged before it began.
	ReadQuorum, WriteQuorum int
	// Sloppy lets fallback nodes count toward quorums in place of owners that are
	// suspected to be down. A read may then miss an acknowledged write. With
	// Sloppy and quorums of 1, a partitioned node can read and write every key.
	Sloppy bool
	// Interval is the mean time between anti-entropy rounds with each peer; 0
	// means 500 ms.
	Interval time.Duration
	// Heartbeat is the interval between heartbeats to a peer; 0 means 100 ms.
	Heartbeat time.Duration
	// Suspicion configures the failure detector. nil means estimate.Phi with a
	// threshold of 8 and a pause of 5 heartbeats.
	Suspicion estimate.Settings
	// Timeout is how long a read or write waits for other nodes; 0 means 2 s. A
	// blind write (kv.Write.Blind) is a read followed by a write, each with this
	// timeout. While a quorum of a key's owners is reachable, the timeout grows by 1 s
	// for each 32 KiB of the largest entry that the node has seen in that partition.
	Timeout time.Duration
	// Logger receives log messages. With nil, warnings and errors go to
	// slog.Default().
	Logger *slog.Logger
}

// clockSkew is how far the time of a sibling may be ahead of this node's clock
// for later writes to be ordered after it.
const clockSkew = time.Minute

// Check returns the configuration error that [Start] would report on a host
// with this identity. Use it as host.Config.Check.
func (c Config) Check(identity host.Identity) error {
	_, _, err := c.complete(identity, nil)
	return err
}

// complete validates c, and fills in Nodes, Heartbeat and Suspicion. Warnings
// go to the logger, which may be nil.
func (c *Config) complete(identity host.Identity, logger *slog.Logger) (*eventual.Protocol, *estimate.Method, error) {
	c.Interval = durations.Clamp(logger, "the eventual store's Interval", c.Interval)
	c.Heartbeat = durations.Clamp(logger, "Heartbeat", c.Heartbeat)
	if c.Nodes == nil {
		for _, id := range identity.Nodes {
			c.Nodes = append(c.Nodes, ring.Node{ID: id})
		}
	}
	protocol, err := eventual.NewProtocol(eventual.Config{
		Nodes: c.Nodes, Replicas: c.Replicas, Partitions: c.Partitions,
		ReadQuorum: c.ReadQuorum, WriteQuorum: c.WriteQuorum, Sloppy: c.Sloppy, Interval: c.Interval,
	})
	if err != nil {
		return nil, nil, err
	}
	if c.Timeout < 0 {
		return nil, nil, fmt.Errorf("eventual: configuration: Timeout is %v, expected 0 or more", c.Timeout)
	}
	if err := errors.Join(durations.Check("Interval", c.Interval), durations.Check("Heartbeat", c.Heartbeat)); err != nil {
		return nil, nil, fmt.Errorf("eventual: configuration: %w", err)
	}
	c.Heartbeat = cmp.Or(c.Heartbeat, 100*time.Millisecond)
	if c.Suspicion == nil {
		c.Suspicion = estimate.Phi{Interval: c.Heartbeat, Threshold: 8, Pause: 5 * c.Heartbeat}
	}
	method, err := estimate.New(c.Suspicion)
	if err != nil {
		return nil, nil, fmt.Errorf("eventual: configuration: Suspicion: %w", err)
	}
	return protocol, method, nil
}

// quorums returns the settings that only the host compares. Reads and writes
// overlap only if all nodes have the same. The ring has the other settings.
func quorums(p *eventual.Protocol) []host.Setting {
	c := p.Config()
	settings := []host.Setting{
		{Name: "ReadQuorum", Value: fmt.Sprint(c.ReadQuorum), Changeable: true},
		{Name: "WriteQuorum", Value: fmt.Sprint(c.WriteQuorum), Changeable: true},
		{Name: "Sloppy", Value: fmt.Sprint(c.Sloppy), Changeable: true},
	}
	// Those are the quorums of the first ring, as release 7 announces them. Nodes may agree on
	// them, and yet differ in a larger ring.
	var later []string
	for replicas := c.Replicas + 1; replicas <= p.Target(); replicas++ {
		q := p.Quorums(replicas)
		later = append(later, fmt.Sprintf("N=%d R=%d W=%d", q.Replicas, q.Read, q.Write))
	}
	growth := cmp.Or(strings.Join(later, ", "), "none")
	return append(settings, host.Setting{Name: "the growth to Replicas", Value: growth, Changeable: true})
}

// Start starts the store on h, recovering any stored state.
func Start(h *host.Host, c Config) (*Store, error) { return start(h, c, nil) }

func start(h *host.Host, c Config, keeps *custody) (_ *Store, err error) {
	defer func() { err = h.Retract(err) }()
	identity := h.Identity()
	if identity.Repaired {
		// It would give the dots of its lost writes to new ones, which others would
		// take for replaced.
		return nil, fmt.Errorf("eventual: node %d was repaired and may have lost writes: replace it with a node that has a new ID", identity.Node)
	}
	protocol, method, err := c.complete(identity, cmp.Or(c.Logger, slog.Default()))
	if err != nil {
		return nil, err
	}
	hybrid, err := clock.NewHybrid(clockSkew, clock.Timestamp{})
	if err != nil {
		return nil, err
	}
	sizes := &sizes{placement: protocol.Empty(identity.Node).(*eventual.Storage).Placement(), largest: make([]atomic.Int64, protocol.Config().Partitions)}
	g, err := h.Recover(host.GroupConfig{ID: c.ID, Protocol: protocol, Codec: sizes})
	if err != nil {
		return nil, err
	}
	if err := h.Require(c.ID, quorums(protocol)...); err != nil {
		return nil, err
	}
	rt, timeout := sched.Of(h), cmp.Or(c.Timeout, 2*time.Second)
	s := &Store{
		rt: rt, id: identity.Node, number: c.ID, host: h, group: g, protocol: protocol, config: protocol.Config(), timeout: timeout,
		logger:         warnings.Logger(c.Logger).With("group", c.ID),
		contexts:       sync.OnceValue(func() contexts { return contextsOf(h.Identity(), c.ID) }),
		runner:         host.NewRunner(g, maxPending),
		peers:          peers{rt: rt, method: method, ticked: rt.Now(), all: map[machine.NodeID]*peer{}, heard: map[machine.NodeID]time.Time{}},
		writes:         admission.ForWrites(h, g, timeout),
		sizes:          sizes,
		wantedReplicas: c.Replicas,
		custody:        keeps,
		started:        rt.Now(),
		clock:          hybrid,
		stopped:        make(chan struct{}),
	}
	data := g.Storage().(*eventual.Storage)
	if r := data.Ring(); r.Version == 0 && !sameNodes(r.Nodes, c.Nodes) {
		s.logger.Warn("the configured nodes differ from the stored ring and are ignored; use Store.Change to add or remove nodes", "ring", r.Nodes, "configured", c.Nodes)
	}
	s.follow(data)
	g.StretchTimers(s.peers.stretchTimer)
	if err := g.Start(application{s.runner, s}); err != nil {
		return nil, err
	}
	rt.Go(func() { s.run(c.Heartbeat) })
	return s, nil
}
