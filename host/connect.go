package host

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/host/transport"
)

// connect reads what the data directory stores about the peers, and starts the
// transport.
func (h *Host) connect() (err error) {
	if h.known, err = readAcquaintances(h.folder); err == nil {
		h.directory, err = readDirectory(h.folder, &h.config)
	}
	if err != nil {
		return h.config.inFolder(err)
	}
	if h.config.Offline {
		h.config.Listen, h.config.Peers = "", nil
	}
	c := transport.Config{
		Self: h.config.ID, Cluster: h.config.Cluster, Origin: h.identity.Origin, Folder: h.identity.Folder,
		Listen: h.config.Listen, Peers: h.config.Peers, Network: h.config.Network, TLS: h.config.TLS,
		Handler: receiver{h}, Admit: h.known.admit, Logger: h.config.Logger, Settings: h.config.Settings, Changed: h.peerChanged,
	}
	if h.config.Dynamic && !h.config.Offline {
		// Nodes that began with other first nodes have another history.
		c.Settings = strings.TrimPrefix(fmt.Sprintf("%s, first nodes %v", c.Settings, h.identity.Nodes), ", ")
		c.Directory = h.directory
		h.Serve(joinKind, h.welcome)
		if h.identity.Joined() {
			c.Peers = nil // until a group has some
		}
	}
	h.network, err = transport.Start(c)
	return err
}
