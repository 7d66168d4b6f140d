package replicated

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// This file decides whether commands may share log entries. Every node can apply such
// entries, whatever its application. An earlier release would skip them, and only a
// required version of the application makes it stop instead.

// sharedEntriesVersion returns the version from which an application shares entries, or 0
// if it does not.
func sharedEntriesVersion(group uint64, app rsm.StateMachine) (since uint64, _ error) {
	// This is half of rsm.EntrySharer, so that a missing ApplicationVersion is reported.
	sharer, asks := app.(interface{ SharedEntriesVersion() uint64 })
	if !asks {
		return private.SharedEntriesVersionOf(app), nil
	}
	err := atStart(group, "SharedEntriesVersion", func() error {
		since = sharer.SharedEntriesVersion()
		return nil
	})
	if err != nil {
		return 0, err
	}
	if own := private.VersionOf(app); since == 0 || since > own {
		return 0, fmt.Errorf("replicated: SharedEntriesVersion returns %d, expected at least 1 and at most ApplicationVersion, which is %d: "+
			"raise the application's version, and return the new one from both methods", since, own)
	}
	return since, nil
}

// runLength is session.Config.RunLength.
func (n *Node) runLength() int {
	if !n.sharesEntries() {
		return 0
	}
	return n.applier.RunLength()
}

// sharesEntries reports whether commands may share log entries. Once true, it stays so.
func (n *Node) sharesEntries() bool {
	if n.sharing.Load() {
		return true
	}
	if n.sharedSince == 0 || n.versions.Required() < n.sharedSince {
		return false
	}
	// The active version suffices, unless the application has reused one that a build
	// with an earlier release has too. A shared entry in the log shows that some node has
	// ruled this out, so a member that is down does not slow down the others.
	if n.applier.SawSharedEntry() || n.membersReadSharedEntries() {
		n.sharing.Store(true)
	}
	return n.sharing.Load()
}

// membersReadSharedEntries reports whether the last handshake of each member that applies
// entries has shown a release that knows shared ones.
func (n *Node) membersReadSharedEntries() bool {
	v := n.views.Current()
	if _, isMember := replog.Find(v.Members, v.Self); !isMember {
		return false // it may know none of the members
	}
	for _, members := range [][]replog.Member{v.Members, v.Outgoing} {
		for _, m := range members {
			if m.ID != v.Self && m.Kind != replog.Witness && n.host.Peer(m.ID).Version < peerversion.SharedEntries {
				return false
			}
		}
	}
	return true
}
