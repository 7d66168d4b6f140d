package host

import (
	"context"

	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/machine"
)

// Setting is a configuration value that must be equal on all nodes. See
// Config.Shared and Host.Require.
//
// A setting is compared only if both sides (two peers, or the configuration and
// the data directory) have a setting with that name. So a program can add a
// setting in a rolling upgrade, and an existing data directory adopts it at the
// next start. Names, and the text of values, must stay the same between
// versions of a program.
type Setting struct {
	// Name is the setting's name in messages, such as "Limits.Idle".
	Name  string
	Value string
	// Changeable allows another value after a restart. Such a setting is compared
	// with peers, but not stored.
	Changeable bool
}

func importSettings(list []Setting) []settings.Setting {
	converted := make([]settings.Setting, len(list))
	for i, s := range list {
		converted[i] = settings.Setting(s)
	}
	return converted
}

// ErrSettings means that a Setting or the application's name differs from the
// value in the data directory or at a peer.
var ErrSettings = settings.ErrDiffer

// Settings returns the settings that the data directory stores, by name. The
// settings from Host.Require are named "group ID: NAME".
func (h *Host) Settings() map[string]string { return h.settings.All() }

// ForgetSetting removes a setting from the data directory, which adopts the
// configured value at its next start. name is a key of Host.Settings. Use
// ForgetSetting to rename an application, or to correct a value that was
// adopted by mistake. It does not convert the stored data to match the new
// value.
func (h *Host) ForgetSetting(name string) error { return h.settings.Forget(name) }

// Retract rolls back the settings of a failed service start, and returns err.
// It does nothing if err is nil. If the data directory has data from an earlier
// start, Retract removes the settings that the failed start adopted. If the
// directory has no data and no group has started, Retract lets the next start
// replace all settings and the initial members.
func (h *Host) Retract(err error) error {
	if err != nil && h != nil {
		h.settings.RollBack()
	}
	return err
}

// Claim compares an application's name with the name stored in the data
// directory. It is for programs that know the name only after Open. Claim fails
// with ErrSettings if the names differ; unlike in Config.Application, "" counts
// as a name. If the directory had no name before this start, Claim stores the
// given name, unless check fails.
func (h *Host) Claim(application string, check func() error) error {
	return h.settings.BindApplication(application, check)
}

// Require declares the settings that must be equal on all nodes of a group.
// Call it between Host.Recover and Group.Start. It fails with ErrSettings if
// the data directory has stored other values.
//
// Peers with other values are logged and listed by Problems, but their messages
// are still delivered. A group that must not act on unconfirmed values calls
// Confirm first. The values are stored once a majority has confirmed them, or
// immediately if the group has records in the log. Until the values are stored,
// a node can restart with corrected ones.
func (h *Host) Require(group uint64, settings ...Setting) error {
	return h.agreement.Require(group, importSettings(settings))
}

// Confirm waits until a majority of Identity.Nodes has announced the settings
// that Require declared for a group, so no two nodes are confirmed with
// different settings. Once the settings are stored, Confirm returns
// immediately, even after a restart. It fails with ErrSettings if too many
// nodes have other values.
func (h *Host) Confirm(ctx context.Context, group uint64) error {
	if err := h.AwaitCluster(ctx); err != nil {
		return err
	}
	return h.agreement.Confirm(ctx, group)
}

// Outvoted returns an error matching ErrSettings if a majority of nodes last
// announced group settings that differ from those passed to Require. Unlike
// Confirm, it never blocks.
func (h *Host) Outvoted(group uint64, nodes []machine.NodeID) error {
	return h.agreement.Outvoted(group, nodes)
}
