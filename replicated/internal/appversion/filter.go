package appversion

import (
	"log/slog"
	"slices"

	"github.com/tenet-go/tenet/internal/syncmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// FilterConfig configures a Filter.
type FilterConfig struct {
	GroupID uint64
	Logger  *slog.Logger
	// Required is Checker.Required.
	Required func() uint64
	// Founders returns the initial members.
	Founders func() []machine.NodeID
	// Upgraded reports whether a node's handshake has shown release 3 or later.
	Upgraded func(machine.NodeID) bool
	// Unannounced reports whether a peer has announced no version.
	Unannounced func(machine.NodeID) bool
}

// Filter decides which members get no entries from the leader, because they may run
// release 2. That release would skip a requirement instead of stopping. A
// Filter is safe for concurrent use.
//
// In its methods, leads means that this node is the leader.
type Filter struct {
	config FilterConfig
	// logged has the IDs of the members that LogWithheld has logged.
	logged syncmap.Map
}

// NewFilter returns a Filter.
func NewFilter(c FilterConfig) *Filter { return &Filter{config: c} }

// Ignores reports whether to drop the messages from a node. The leader ignores a
// learner that has announced no version, and so sends it no entries.
func (f *Filter) Ignores(from machine.NodeID, members []replog.Member, leads bool) bool {
	// The old release also cannot decode more members than this.
	tooMany := len(members) > replog.MostMembers
	if f.config.Required() == 0 && !tooMany {
		return false
	}
	if !leads {
		return false
	}
	member, known := replog.Find(members, from)
	if !known || member.Kind != replog.Learner {
		return false
	}
	return f.config.Unannounced(from)
}

// Withholds reports whether to drop the messages to a node. The leader sends nothing
// to a founder until its handshake shows a later release. Ignoring the founder is not
// enough: the first probe of a log carries entries.
func (f *Filter) Withholds(to machine.NodeID, leads bool) bool {
	if f.config.Required() == 0 {
		return false
	}
	if f.config.Upgraded(to) {
		return false
	}
	return leads && slices.Contains(f.config.Founders(), to)
}

// LogWithheld logs, once for each founder that has sent a message, why it gets no
// entries.
func (f *Filter) LogWithheld(from machine.NodeID, leads bool) {
	if !f.Withholds(from, leads) {
		return
	}
	_, logged := f.logged.LoadOrStore(from, true)
	if logged {
		return
	}
	f.config.Logger.Error("a member gets no entries, because it runs release 2 (20c9781) "+
		"and the log requires a later version: upgrade it",
		"group", f.config.GroupID, "member", from, "required", f.config.Required())
}
