package host

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/markers"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

func (h *Host) markers(group uint64) markers.Group { return markers.Group{Dir: h.dir, ID: group} }

// SetIncomplete durably records whether the data that a group keeps elsewhere,
// such as in a database, must be replaced before it is used. The record is not
// in the log, so Repair keeps it.
func (h *Host) SetIncomplete(group uint64, incomplete bool) error {
	return h.markers(group).SetIncomplete(incomplete)
}

// ReadIncomplete is for Tenet's own services. It returns what SetIncomplete has
// recorded, and fails if the data directory cannot be read.
func (h *Host) ReadIncomplete(_ private.Key, group uint64) (bool, error) {
	return h.markers(group).Incomplete()
}

// Quarantine durably records why a group's data must not be used again. The
// host does not enforce that: a service checks Quarantined before it starts the
// group. Repair removes the record.
func (h *Host) Quarantine(group uint64, reason string) error {
	return h.markers(group).Quarantine(reason)
}

// Quarantined returns the reason that Quarantine has recorded and the name of
// its file, or "".
func (h *Host) Quarantined(group uint64) (string, error) { return h.markers(group).Quarantined() }

// Discarded returns the reason of the last quarantine that Repair has ended, or
// "". Data that the group kept elsewhere before that must not be used either.
func (h *Host) Discarded(group uint64) (string, error) { return h.markers(group).Discarded() }

// replicatedLog is the part of replog.Protocol by which the offline tools can handle a group.
type replicatedLog interface {
	Survive(own machine.Durable, others []machine.Durable) ([]machine.Record, error)
}

// markKind tells the offline tools which groups they must leave alone.
func (g *Group) markKind() error {
	h, id := g.host, g.config.ID
	_, isLog := g.config.Protocol.(replicatedLog)
	dir, err := h.dir.Sub(layout.BlobsDir(id))
	if err == nil {
		err = datadir.MarkOther(dir, !isLog)
	}
	if err == nil || slices.Contains(h.Recorded(), id) {
		return nil // a full disk must not keep an upgraded node from starting
	}
	return fmt.Errorf("host: group %d: record its kind: %w", id, fileerr.Explain(err))
}
