package client

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// A watcher that is woken in vain reads the whole revision, and fails with
// ErrCompacted if the history has no room for it.
func TestNotifyAfterALargeCommand(t *testing.T) {
	const keys = 2*maxTouched + 1
	name := func(i int) string { return fmt.Sprintf("k%05d", i) }
	touched := []kv.Span{{Key: name(0)}, {Key: name(keys - 1)}, kv.Prefix(name(maxTouched)), {Key: name(keys - 1), End: "l"}}
	others := []kv.Span{{Key: "k"}, {Key: "a", End: name(0)}, {Key: name(7) + "x", End: name(8)}, {Key: "l", End: "m"}}
	for title, c := range map[string]struct {
		command kv.Command
		woken   []kv.Span
		asleep  []kv.Span
	}{
		"delete": {kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Delete(kv.Prefix("k"))}}}, touched, others},
		// The lease expires in one revision, and the put compacts it in the next.
		"first revision compacted": {kv.Command{Seen: 2, Do: &kv.Txn{Then: []kv.Op{kv.Put("z", "")}}}, touched, nil},
	} {
		t.Run(title, func(t *testing.T) {
			s := NewService()
			apply := func(c kv.Command) uint64 {
				a, err := answered(s.Apply(0, c.Encode()), nil)
				require.NoError(t, err)
				return a.Revision
			}
			apply(kv.Command{Do: kv.Grant{Lease: 1, TTL: 1}})
			for i := range keys {
				put := kv.Put(name(i), "")
				put.Lease = 1
				apply(kv.Command{Do: &kv.Txn{Then: []kv.Op{put}}})
			}
			next := apply(kv.Command{Seen: 1, Do: kv.Resize{Limits: kv.Limits{Total: 1 << 30}}}) + 1
			from := map[kv.Span]uint64{}
			for _, span := range append(c.asleep, c.woken...) {
				s.Notify(span, next, func(revision uint64) { from[span] = revision })
			}
			apply(c.command)
			want := map[kv.Span]uint64{}
			for _, span := range c.woken {
				want[span] = next
			}
			require.Equal(t, want, from)
		})
	}
}
