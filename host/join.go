package host

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/internal/jsonread"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// joinKind is the kind of connection that a joining node dials.
	joinKind = "host: join"
	// joinTimeout is how long a welcome may take.
	joinTimeout = 5 * time.Second
)

// welcome describes the cluster to a node that joins or surveys, as JSON.
type welcome struct {
	Origin   string           `json:"origin"`
	Settings string           `json:"settings"`
	Nodes    []machine.NodeID `json:"nodes"`
	// Folders are passed on, so that a node that has lost its data is refused
	// even when all nodes that have met it were replaced.
	Folders   map[machine.NodeID]string `json:"folders"`
	Addresses map[machine.NodeID]string `json:"addresses"`
	// Shared has the settings of the handshake. Release 20c9781 sends none.
	Shared values `json:"shared"`
	// Restored is Identity.Restored.
	Restored bool `json:"restored,omitempty"`

	// Releases up to d16ed477 send none of the following. Node is the sender.
	Node machine.NodeID `json:"node,omitempty"`
	// Age is the least time since the cluster was founded, or nil if that is unknown.
	// Unlike a date, it does not need synchronized clocks.
	Age *time.Duration `json:"age,omitempty"`
	// Progress has the last report of each peer.
	Progress map[machine.NodeID]progress `json:"progress,omitempty"`
	// Former is storedHistory.Former.
	Former []machine.NodeID `json:"former,omitempty"`
	// Connected lists the peers to which the sender has a connection.
	Connected []machine.NodeID `json:"connected,omitempty"`
	// Overridden has the advertised addresses that differ from Addresses.
	Overridden map[machine.NodeID]string `json:"overridden,omitempty"`

	// Quorum means that the sender reaches a quorum of its cluster. Releases up to
	// 81f45b62 do not send it.
	Quorum *bool `json:"quorum,omitempty"`
}

// foundedAt converts Age to a date, which is zero if it is unknown.
func (w *welcome) foundedAt(now time.Time) time.Time {
	if w.Age == nil {
		return time.Time{}
	}
	return now.Add(-*w.Age)
}

// describe returns the welcome of a node that knows no peer.
func (c *Config) describe(id Identity) *welcome {
	shared, _ := c.shared()
	return &welcome{Origin: id.Origin, Settings: c.settingsText(id), Nodes: id.Nodes, Shared: shared, Restored: id.Restored, Node: id.Node}
}

func (h *Host) describe() *welcome {
	w, past := h.config.describe(h.identity), h.history.read()
	w.Folders, w.Addresses, w.Progress = h.folders(), h.directory.all(), past.Progress
	w.Former, w.Overridden = past.Former, h.directory.overridden()
	if now := h.rt.Now(); !past.Claimed.IsZero() {
		w.Age = new(now.Sub(h.history.datesAt(now).Claimed))
	}
	if h.online.Load() {
		h.eachConnected(func(id machine.NodeID) { w.Connected = append(w.Connected, id) })
	}
	w.Quorum = new(h.hasQuorum(w))
	return w
}

// welcome responds to a node that joins or surveys. It changes nothing.
func (h *Host) welcome(conn net.Conn) {
	defer conn.Close()
	w := h.describe()
	_ = conn.SetDeadline(h.rt.Now().Add(joinTimeout))
	_ = json.NewEncoder(conn).Encode(w) // the other end reports what is missing
}

// join completes a new node's identity from the responses of running nodes, and
// stores what they know about their peers.
func join(folder disk.Folder, c *Config, id *Identity) error {
	welcomes, err := askAll(c)
	if err != nil {
		return fmt.Errorf("host: node %d cannot join: %w", c.ID, err)
	}
	id.Origin, id.Nodes, id.Restored = welcomes[0].Origin, welcomes[0].Nodes, welcomes[0].Restored
	folders, addresses := map[machine.NodeID]string{}, map[machine.NodeID]string{}
	shared, _ := c.shared()
	for _, w := range welcomes {
		switch differ := shared.compare("at this node", w.Shared, "in the cluster"); {
		case w.Origin != id.Origin || !slices.Equal(w.Nodes, id.Nodes):
			return fmt.Errorf("host: node %d cannot join: its peers belong to different clusters named %q, expected one cluster", c.ID, c.Cluster)
		case w.Settings != c.settingsText(*id):
			return fmt.Errorf("host: node %d cannot join: its settings are %q, and the cluster has %q", c.ID, c.settingsText(*id), w.Settings)
		case differ != nil:
			return fmt.Errorf("host: node %d cannot join: %w", c.ID, differ)
		case w.Folders[c.ID] != "" || slices.Contains(w.Nodes, c.ID):
			return fmt.Errorf("host: node %d cannot join: %w; an empty data directory needs a new one", c.ID, hostapi.ErrUsedID)
		}
		maps.Copy(folders, w.Folders)
		maps.Copy(addresses, w.Addresses)
	}
	if err := errors.Join(metafile.WriteJSON(folder, peersFile, folders), metafile.WriteJSON(folder, addressesFile, addresses)); err != nil {
		return fmt.Errorf("host: store the cluster's peers: %w", err)
	}
	return nil
}

// ErrNoResponse means that a node with Config.Join has reached no running node.
// Open can be retried.
var ErrNoResponse = errors.New("none of its peers responds")

// askAll returns the welcomes of the peers that respond, and fails if none
// does.
func askAll(c *Config) ([]*welcome, error) {
	others := slices.DeleteFunc(c.nodes(), func(id machine.NodeID) bool { return id == c.ID })
	if len(others) == 0 {
		return nil, errors.New("it has no peers, expected the address of a running node")
	}
	answers, err := askEach(context.Background(), c, others)
	if len(answers) == 0 {
		return nil, fmt.Errorf("%w: %w", ErrNoResponse, err)
	}
	var welcomes []*welcome
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		welcomes = append(welcomes, answers[id])
	}
	return welcomes, nil
}

// askEach returns the welcomes of the peers that respond, and the errors of the
// others.
func askEach(ctx context.Context, c *Config, peers []machine.NodeID) (map[machine.NodeID]*welcome, error) {
	welcomes, failed := make([]*welcome, len(peers)), make([]error, len(peers))
	rt := c.scheduler()
	var asking sched.WaitGroup
	for i, id := range peers {
		asking.Go(rt, func() { welcomes[i], failed[i] = ask(ctx, c, c.Peers[id]) })
	}
	asking.Wait(rt)
	answers := map[machine.NodeID]*welcome{}
	for i, w := range welcomes {
		if w != nil {
			answers[peers[i]] = w
		}
	}
	return answers, errors.Join(failed...)
}

func ask(ctx context.Context, c *Config, address string) (*welcome, error) {
	conn, err := transport.Dial(ctx, c.Network, address, c.Cluster, c.welcomeKind(), c.TLS)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	rt := c.scheduler()
	defer rt.OnDone(ctx, func() { conn.Close() })()
	_ = conn.SetDeadline(rt.Now().Add(joinTimeout))
	var w welcome
	if err := jsonread.Value(conn, 1<<20, &w); err != nil {
		return nil, fmt.Errorf("the node at %s does not accept new nodes: %w", address, err)
	}
	return &w, nil
}
