package kv_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
)

func TestDiffYieldsWhatHasChanged(t *testing.T) {
	s := kv.NewState()
	for _, key := range []string{"a", "changed", "same", "z"} {
		require.NoError(t, put(s, key, "old"))
	}
	earlier := s.Freeze()
	defer earlier.Close()

	// The first and the last key go, so that the earlier view is longer at both ends.
	changes := []kv.Op{kv.Delete(kv.Span{Key: "a"}), kv.Put("changed", "new"), kv.Put("inserted", "new"), kv.Delete(kv.Span{Key: "z"})}
	require.NoError(t, s.Transact(&kv.Txn{Then: changes}).Err())
	later := s.Freeze()
	defer later.Close()

	var got []string
	for p := range later.Diff(private.Key{}, earlier, kv.Prefix("")) {
		got = append(got, p.Key+"="+p.Value)
	}
	require.Equal(t, []string{"a=", "changed=new", "inserted=new", "z="}, got)
	require.Empty(t, slices.Collect(later.Diff(private.Key{}, later, kv.Prefix(""))))
}

func TestALeaseThatIsSyncedTwiceKeepsTheLongerTime(t *testing.T) {
	for _, arrivals := range [][]uint64{{3, 8}, {8, 3}} {
		s := kv.NewState()
		for _, left := range arrivals {
			require.True(t, s.Sync(private.Key{}, 1, []kv.LeaseState{{Lease: 7, TTL: 10, Left: left}}, nil))
		}
		require.Equal(t, []kv.LeaseState{{Lease: 7, TTL: 10, Left: 8}}, s.Leases(), "arrivals %v", arrivals)
	}
}
