package kvtest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// planted returns a bug for each property.
func planted() []evidence.Planted {
	all := []evidence.Planted{
		{Name: "a-refused-transaction-is-said-to-be-done", Property: Atomicity, Bug: evidence.OnReply(func(t told) machine.Result {
			t.outcome = kv.Done
			return t
		})},
		{Name: "the-index-of-a-snapshot-is-behind-its-data", Property: ReplicasAgree, Bug: evidence.OnReceive(func(s Snapshot) Snapshot {
			s.Index--
			return s
		})},
		{Name: "only-the-leader-knows-the-lease", Property: KeysEndWithTheirLease, Bug: evidence.OnReceive(func(m Log) Log {
			return Log{append([]string{kv.Command{Do: kv.Pass{}}.Encode()}, m.Commands[1:]...)}
		})},
		{Name: "a-follower-reads-at-once", Property: ReadsAreFresh, Bug: evidence.OnRequest(func(w wish) wish {
			if w.action == ActionRead {
				return wish{action: ActionRead}
			}
			return w
		})},
		{Name: "a-watcher-is-told-one-change-of-each-revision", Property: WatchHasNoGap, Bug: evidence.OnReply(func(t told) machine.Result {
			t.changes = slices.Clone(t.changes)
			for i := range t.changes {
				t.changes[i].Pairs = t.changes[i].Pairs[:1]
			}
			return t
		})},
		{Name: "the-last-command-is-not-applied", Property: ReplicasCatchUp, Bug: evidence.OnReceive(func(m Log) Log {
			return Log{m.Commands[:len(m.Commands)-1]}
		})},
	}
	small := Config{Commands: [][]string{{"grant", "attach"}, {"attach both"}}, Replicas: 2, Watched: everything, Reading: true, SnapshotAt: []int{2}}
	for i := range all {
		all[i].Sound = bounds.Bind(System, small)
	}
	return all
}
