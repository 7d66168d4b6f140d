package host

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/sched"
)

// This file handles a log whose end is corrupt. A node with peers is repaired from them. A single
// node can only drop that end, and does so if its operator has accepted the loss.

var markRecovered = sched.NewMark("host: the end of the log is recovered")

// alwaysAlone reports whether the node is the only one that its cluster has ever had.
func (h *Host) alwaysAlone() bool {
	return len(h.identity.Nodes) == 1 && !h.identity.Joined() && datadir.MetNoPeer(h.dir)
}

// acceptsLoss reports whether this start may truncate the log.
func (h *Host) acceptsLoss() (bool, error) {
	if h.config.Offline || !h.alwaysAlone() {
		return false, nil
	}
	names, err := h.dir.Names()
	if err != nil {
		return false, fmt.Errorf("host: list the data directory: %w", err)
	}
	return slices.Contains(names, datadir.LossFile), nil
}

// endAcceptance makes sure that the operator's consent covers no later corruption.
func (h *Host) endAcceptance(accepted bool) error {
	if !accepted {
		return nil
	}
	if err := errors.Join(h.dir.Remove(datadir.LossFile), h.dir.Sync()); err != nil {
		return fmt.Errorf("host: remove %s: %w", datadir.LossFile, err)
	}
	return nil
}

// explainDamage adds the remedies of a single node to the error of its log.
func (h *Host) explainDamage(err error) error {
	_, isDamage := errors.AsType[*wal.DamageError](err)
	switch {
	case !isDamage || !h.alwaysAlone():
		return err
	case errors.Is(err, wal.ErrEnd):
		return fmt.Errorf(`%w. This node has no peer, so restore a backup. `+
			`Or accept the loss of its latest acknowledged writes, with "tenet node unblock --dir DIR log"`, err)
	}
	return fmt.Errorf("%w. This node has no peer, so restore a backup", err)
}

func (h *Host) logRecovery() {
	s := h.log.Stats()
	switch {
	case s.Truncated:
		h.config.Logger.Error("the end of the write-ahead log was corrupt; acknowledged data is lost",
			"node", h.config.ID, "found", s.Recovery)
	case s.Recovery != "":
		h.rt.Reach(markRecovered)
		h.config.Logger.Warn("the end of the write-ahead log was recovered; nothing acknowledged is lost",
			"node", h.config.ID, "found", s.Recovery)
	}
}
