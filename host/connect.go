package host

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/host/transport"
)

// connect reads what the data directory stores about the peers and the settings,
// and starts the transport.
func (h *Host) connect(found survey) (err error) {
	if err := h.load(); err != nil {
		return h.config.inFolder(err)
	}
	if err := h.admit(found); err != nil {
		return h.config.inFolder(err)
	}
	h.sweep()
	if h.config.Offline {
		h.config.Listen, h.config.Peers = "", nil
	}
	c := transport.Config{
		Self: h.config.ID, Cluster: h.config.Cluster, Origin: h.identity.Origin, Folder: h.identity.Folder,
		Listen: h.config.Listen, Peers: h.config.Peers, Network: h.config.Network, TLS: h.config.TLS,
		Handler: receiver{h}, Admit: h.known.admit, Logger: h.config.Logger, Changed: h.peerChanged, Stopped: h.peerStopped,
		Settings: h.config.handshakeSettings(h.identity), Shared: h.config.handshake(), Compare: h.compareShared,
		Refused: h.peerRefused, Forgotten: h.peerForgotten, NodeKinds: []string{joinKind, surveyKind},
	}
	if h.config.AnyPeer && !h.config.Offline {
		c.Directory = unlisted{h.directory}
	}
	h.Serve(h.config.welcomeKind(), h.welcome)
	if h.config.Dynamic && !h.config.Offline {
		c.Directory, h.directory.founders = h.directory, h.identity.Nodes
		if h.identity.Joined() {
			c.Peers = nil // until a group has some
		} else if unknown := strangers(h.identity, h.config.Peers, h.known.all()); len(unknown) > 0 {
			h.config.Logger.Warn("Peers lists unknown nodes: after the first start it only supplies addresses, so they are not members "+
				`until they start with Join and "tenet node add" adds them`,
				"first nodes", h.identity.Nodes, "unknown", unknown)
		}
		if h.config.PeersAreHints {
			c.Peers = nil // the transport would prefer them to the directory
		}
	}
	if h.network, err = transport.Start(c); err != nil {
		return h.Retract(err)
	}
	h.online.Store(true)
	if h.config.trustsPeers() {
		h.watchPeers()
	}
	if h.config.TLS != nil && !h.config.Offline {
		h.watchExpiry()
	}
	return nil
}

func (h *Host) load() (err error) {
	if !h.config.Offline {
		healMetadata(h.folder, h.config.Logger)
	}
	if h.known, err = readAcquaintances(h.folder); err != nil {
		return err
	}
	if h.directory, err = readDirectory(h.folder, &h.config); err != nil {
		return err
	}
	return h.loadSettings()
}

// settingsText returns Settings, marked if the cluster is restored. Release
// 20c9781 compares the text, and so refuses the mark.
func (c *Config) settingsText(id Identity) string {
	if !id.Restored {
		return c.Settings
	}
	return strings.TrimPrefix(c.Settings+", restored or recovered by a release after 20c9781", ", ")
}

// handshakeSettings returns the text that peers compare byte for byte.
func (c *Config) handshakeSettings(id Identity) string {
	if !c.Dynamic {
		return c.settingsText(id)
	}
	// Nodes that began with other initial members have another history.
	return strings.TrimPrefix(fmt.Sprintf("%s, first nodes %v", c.settingsText(id), id.Nodes), ", ")
}

// handshake returns the settings that peers compare. It is never "", which
// marks release 20c9781.
func (c *Config) handshake() string {
	sent, _ := c.shared()
	text, _ := json.Marshal(sent) // it has only strings
	return string(text)
}
