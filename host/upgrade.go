package host

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/tenet-go/tenet/host/internal/upgrade"
	"github.com/tenet-go/tenet/internal/finality"
)

// IsFinal reports whether the node may write forms that release 7 cannot read. That is so in
// a new or restored cluster, and in an upgraded one after [Host.Finalize].
func (h *Host) IsFinal() bool { return h.upgrade.Flag().Load() }

// Finalize ends an upgrade of Tenet in the whole cluster, which keeps serving. Afterwards
// there is no rollback: release 7 refuses the data directories, and is refused as a peer.
//
// All members must be running this release. Otherwise Finalize changes nothing, and its error
// names the others. It is safe to call it again, and on any member.
func (h *Host) Finalize(ctx context.Context) error {
	if !h.config.finalizes() {
		return errors.New("host: only a running node that knows its members can finalize an upgrade, and bft and gossip need no such step")
	}
	if err := h.upgrade.Finalize(ctx); err != nil {
		return fmt.Errorf("host: %w", err)
	}
	return nil
}

// finalizes reports whether the host can find out that all its peers are upgraded.
func (c *Config) finalizes() bool { return !c.Offline && !c.Byzantine && !c.AnyPeer }

func (h *Host) wireUpgrade() {
	h.upgrade = upgrade.New(h.rt, upgrade.Config{
		IsFinal:  h.identity.Final,
		Identity: h.storedIdentity,
		Life:     h.life,
		Network:  &h.network,
		Client:   h.config.surveyClient(),
		Describe: h.describe,
		Logger:   h.config.Logger,
	})
	h.idAgreement = upgrade.NewIDAgreement(upgrade.IDConfig{
		Life:     h.life,
		Client:   h.config.surveyClient(),
		Describe: h.describe,
		Logger:   h.config.Logger,
		Store:    h.lobby.SetClusterID,
	})
}

// agreeOnClusterID returns when the node has a cluster with an ID, or the host stops.
func (h *Host) agreeOnClusterID() {
	if h.AwaitCluster(h.life.Context()) == nil && h.lobby.ClusterID() == "" {
		h.idAgreement.Run()
	}
}

// serveFinalize responds to "tenet node finalize".
func (h *Host) serveFinalize(conn net.Conn) {
	defer conn.Close()
	err := h.config.TLS.RequireAdmin(conn, h.config.Cluster)
	if err == nil {
		ctx, cancel := h.rt.WithTimeout(h.life.Context(), finality.Timeout)
		defer cancel()
		err = h.Finalize(ctx)
	}
	finality.Respond(h.rt, conn, err)
}

// IsFinal lets the transport refuse the peers of release 7.
func (r receiver) IsFinal() bool { return r.host.IsFinal() }
