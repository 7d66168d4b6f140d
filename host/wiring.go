package host

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/addresses"
	"github.com/tenet-go/tenet/host/internal/admission"
	"github.com/tenet-go/tenet/host/internal/agreement"
	"github.com/tenet-go/tenet/host/internal/binding"
	"github.com/tenet-go/tenet/host/internal/directoryid"
	"github.com/tenet-go/tenet/host/internal/expiry"
	"github.com/tenet-go/tenet/host/internal/fitness"
	"github.com/tenet-go/tenet/host/internal/former"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/lobby"
	"github.com/tenet-go/tenet/host/internal/members"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/poll"
	"github.com/tenet-go/tenet/host/internal/progress"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/finality"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/tlsfiles"
	"github.com/tenet-go/tenet/machine"
)

// maintenanceInterval is how often a host looks for former peers.
const maintenanceInterval = 30 * time.Second

// network is the host's transport. The parts are created before it, and its handlers may
// run before transport.Start has returned.
type network struct {
	*transport.Transport
	// online means that Transport is set.
	online atomic.Bool
}

// Stats returns no peers until the network is online.
func (n *network) Stats() map[machine.NodeID]transport.PeerStats {
	if !n.online.Load() {
		return nil
	}
	return n.Transport.Stats()
}

// connect creates the parts that concern peers and settings, acts on the first survey,
// and starts the transport.
func (h *Host) connect(first admission.FirstSurvey, selfCreates bool) error {
	c := &h.config
	if err := h.loadMetadata(); err != nil {
		return c.inDir(err)
	}
	if c.Offline {
		c.Listen = ""
		c.Peers = nil
	}
	h.wireLobby(selfCreates)
	h.wireUpgrade()
	h.wirePeers()
	h.wireAdmission()

	if c.trustsPeers() {
		if err := h.admit(first); err != nil {
			return c.inDir(err)
		}
	}
	if !c.Offline {
		if err := h.catalog.Sweep(); err != nil {
			c.Logger.Warn("the files of destroyed groups could not be removed", "error", err)
		}
	}

	h.Serve(survey.Kind(c.Dynamic), h.serveDescription)
	h.Serve(creation.Kind, h.serveInit)
	h.warnOfUnknownPeers()
	started, err := transport.Start(h.transportConfig())
	if err != nil {
		return h.Retract(err)
	}
	h.network.Transport = started
	h.network.online.Store(true)
	h.Serve(finality.Kind, h.serveFinalize) // it needs the transport
	h.startBackgroundTasks()
	return nil
}

// admit acts on the first survey.
func (h *Host) admit(first admission.FirstSurvey) error {
	h.progress.Begin(h.identity, h.rt.Rand().Uint64())
	if !h.lobby.IsWaiting() {
		return h.admission.Admit(first)
	}
	h.history.SetAddress(h.config.node().Address())
	return nil
}

// loadMetadata reads what the data directory stores about the peers and the settings.
func (h *Host) loadMetadata() error {
	c := &h.config
	if !c.Offline {
		metafile.Heal(h.dir, layout.MetadataFiles(), c.Logger)
	}
	var err error
	h.directoryIDs, err = directoryid.Open(h.rt, h.dir, c.Logger)
	if err != nil {
		return err
	}

	redialWithin := map[machine.NodeID]time.Duration{}
	if c.rule().Mode == creation.LikeEtcd && len(h.identity.Nodes) == 1 {
		redialWithin[h.identity.Nodes[0]] = lobby.FounderRedial
	}
	h.addresses, err = addresses.Open(h.rt, addresses.Config{
		Dir:           h.dir,
		Logger:        c.Logger,
		Self:          c.ID,
		Peers:         c.Peers,
		PeersAreHints: c.PeersAreHints,
		RedialWithin:  redialWithin,
	})
	if err != nil {
		return err
	}

	h.settings, err = settings.Open(h.rt, settings.Config{
		Dir:        h.dir,
		Life:       h.life,
		Logger:     c.Logger,
		HasRecords: h.hasRecords,
	})
	if err != nil {
		return err
	}
	if c.Offline {
		return nil // a tool's configuration was not compared with the stored settings
	}
	return h.settings.Begin(c.node().Fixed, h.unused())
}

func (h *Host) wirePeers() {
	c := &h.config
	h.members = members.New(members.Config{
		Node:      c.node(),
		Identity:  h.identity,
		Addresses: h.addresses,
		Keep:      func(ids []machine.NodeID) { h.network.Keep(ids) }, // the transport is not set yet
		Running:   h.memberLists,
		Recorded:  h.Recorded,
		Former:    func() []machine.NodeID { return h.history.Read().Former },
	})
	h.poller = poll.New(h.rt, poll.Config{
		Self:    c.ID,
		Network: &h.network,
		Available: func(group uint64) bool {
			g := h.groups.Get(group)
			return g != nil && g.unavailable() == nil
		},
	})
	h.agreement = agreement.New(h.rt, agreement.Config{
		Self:     c.ID,
		Nodes:    h.identity.Nodes,
		Shared:   c.node().Shared,
		Store:    h.settings,
		Network:  &h.network,
		Peers:    h.Addressed,
		Recorded: h.Recorded,
		Stopped:  h.life.Done(),
		Logger:   c.Logger,
	})
}

func (h *Host) wireAdmission() {
	h.progress = progress.New(progress.Config{
		Position: h.log.Position,
		Network:  &h.network,
		History:  h.history,
		Peers:    h.directoryIDs,
		Guests:   h.members.Guests,
	})
	h.fitness = fitness.New(fitness.Config{
		Identity: h.identity,
		History:  h.history,
		Progress: h.progress,
		Fail:     h.life.Stop,
	})
	h.admission = admission.New(h.rt, admission.Config{
		Local:       h.local(),
		Life:        h.life,
		Logger:      h.config.Logger,
		Members:     h.members,
		Fitness:     h.fitness,
		Describe:    h.describe,
		AddressOf:   h.addresses.Address,
		Connections: h.network.Stats,
	})
}

func (h *Host) transportConfig() transport.Config {
	c := &h.config
	self := c.node()
	t := transport.Config{
		Self:      c.ID,
		Cluster:   c.Cluster,
		Origin:    h.identity.Origin,
		Folder:    h.identity.Directory,
		Settings:  self.HandshakeSettings(h.identity),
		Shared:    self.HandshakeShared(),
		Listen:    c.Listen,
		Peers:     c.Peers,
		Network:   c.Network,
		TLS:       c.TLS,
		Insecure:  c.Insecure,
		NodeKinds: []string{survey.JoinKind, survey.FixedKind},
		Logger:    c.Logger,

		Handler:   receiver{h},
		Admit:     h.directoryIDs.Admit,
		Compare:   h.agreement.CheckHandshake,
		Refused:   h.peerRefused,
		Changed:   h.peerChanged,
		Stopped:   h.peerStopped,
		Forgotten: h.peerForgotten,
	}
	switch {
	case c.Offline:
	case c.AnyPeer:
		t.Directory = addresses.UnlistedOnly{Book: h.addresses}
	case c.Dynamic:
		t.Directory = h.addresses
		if h.identity.Joined() {
			t.Peers = nil // until a group has some
		}
		if c.PeersAreHints {
			t.Peers = nil // the transport would prefer them to the directory
		}
	}
	return t
}

func (h *Host) warnOfUnknownPeers() {
	if !h.config.Dynamic || h.identity.Joined() {
		return
	}
	unknown := members.Unknown(h.identity, h.config.Peers, h.directoryIDs.All())
	if len(unknown) == 0 {
		return
	}
	h.config.Logger.Warn("Peers lists unknown nodes: after the first start it only supplies addresses, "+
		`so they are not members until they start with Join and "tenet node add" adds them`,
		"first nodes", h.identity.Nodes, "unknown", unknown)
}

func (h *Host) startBackgroundTasks() {
	c := &h.config
	if c.trustsPeers() {
		h.admission.Start()
		h.progress.Start(h.life)
		h.history.Start(h.life)
		pruner := former.Pruner{
			Limit:        former.Limit(h.rt),
			DirectoryIDs: h.directoryIDs,
			Addresses:    h.addresses,
			History:      h.history,
			Members:      h.members.All,
		}
		h.life.Every(maintenanceInterval, func() {
			pruner.Prune()
			h.history.FlushSoon()
		})
	}
	if c.finalizes() {
		h.upgrade.Start()
		h.life.Go(h.agreeOnClusterID)
	}
	if c.Offline {
		return
	}
	h.binding.Start(h.life, binding.Config{
		Listener: lookup.Listener{Listen: c.Listen, Advertised: c.node().Address(), Bound: h.Address()},
		Peers:    h.listPeers,
		Logger:   c.Logger,
	})
	if c.TLS != nil {
		h.certificate.Start(h.life, expiry.Config{Read: h.inspectTLS, Now: h.rt.Now, Logger: c.Logger})
	}
}

// listPeers returns the peers that the transport keeps. A node that joins has none
// yet, so its configured ones are added.
func (h *Host) listPeers() (peers []binding.Peer) {
	stats := h.Peers()
	for _, id := range nodeset.Union(nodeset.Sorted(stats), nodeset.Sorted(h.config.Peers)) {
		if id != h.config.ID {
			inbound := h.network.StatsOf(private.Key{}, id).Inbound
			peers = append(peers, binding.Peer{Address: cmp.Or(h.AddressOf(id), h.config.Peers[id]), Inbound: inbound})
		}
	}
	return peers
}

func (h *Host) inspectTLS() tlsfiles.Inspection {
	c := &h.config
	return c.TLS.Inspect(private.Key{}, c.Cluster, c.ID, len(h.Peers()) > 0)
}
