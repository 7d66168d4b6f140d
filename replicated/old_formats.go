package replicated

import (
	"encoding/json"
	"strings"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/storedlog"
	"github.com/tenet-go/tenet/rsm/replog"
)

// This file handles what only earlier releases have stored.

// dropFirstEntry completes a compaction of release 6 or earlier. Those kept the
// first entry of a short log beside a snapshot, so a leader with such a log would send
// all entries to a node that joins. Announcing the snapshot again drops that entry.
//
// It runs before the group starts, so the request precedes every other input.
func (n *Node) dropFirstEntry(snapshot machine.Blob) {
	replacer, replaces := n.log.(replog.Replacer)
	if !replaces || snapshot.Index == 0 {
		return
	}
	stored, err := storedlog.Of(n.group.Storage())
	if err == nil && stored.First == 1 {
		n.requests.Post(replacer.ReplaceSnapshot(snapshot))
	}
}

// withRemedy corrects the reason in a quarantine file, for a node that cannot be repaired.
// Earlier releases stored the advice to repair for every kind of node.
func withRemedy(reason, remedy string) string {
	const stored = `delete the application's database on this node, and run "tenet node repair"`
	return strings.Replace(reason, stored, remedy, 1)
}

// resultOfRelease7 returns what Typed.Apply of that release has made of a value. Logs have
// the hash of that text: see typedresult.Revised.
func resultOfRelease7[R any](value R) string {
	encoded, err := json.Marshal(&value)
	if err != nil {
		return resultUnencodable
	}
	return resultValue + string(encoded)
}
