package meta

import (
	"io"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func apply(r *Replica, command string) string {
	result, _ := r.Apply(command)
	return result
}

func TestSwapNeedsTheExpectedTableAndRoom(t *testing.T) {
	r := NewReplica()
	empty, changed := r.Watch()
	require.Equal(t, Swapped, apply(r, empty.Swap(Changes{"a/1": "x", "a/2": "y", "b": "z"})))
	<-changed
	require.Equal(t, Stale, apply(r, empty.Swap(Changes{"a/1": "lost"})))
	require.Equal(t, Invalid, apply(r, r.Table().Swap(Changes{"c": strings.Repeat("c", MaxBytes)})))
	require.Equal(t, Invalid, apply(r, r.Table().Swap(Changes{"c": "c"})+"\x05"))
	require.Equal(t, Swapped, apply(r, r.Table().Swap(Changes{"a/2": ""})))
	require.Equal(t, map[string]string{"1": "x"}, maps.Collect(r.Table().Under("a/")))
	require.Equal(t, "z", r.Table().Get("b"))
}

func TestSnapshotHasTheTableUnlessItIsEmpty(t *testing.T) {
	const store = "tenet kv, format 1\nand the keys"
	r, restored := NewReplica(), NewReplica()
	for _, changes := range []Changes{{}, {"a": "b"}, {"a": ""}} {
		require.Equal(t, Swapped, apply(r, r.Table().Swap(changes)))
		var out strings.Builder
		n, err := r.Snapshot(strings.NewReader(store)).WriteTo(&out)
		require.NoError(t, err)
		require.EqualValues(t, out.Len(), n)
		require.Equal(t, changes["a"] == "", out.String() == store)
		require.NoError(t, restored.Restore(strings.NewReader(out.String()), func(in io.Reader) error {
			rest, err := io.ReadAll(in)
			require.Equal(t, store, string(rest))
			return err
		}))
		require.Equal(t, r.Table(), restored.Table())
	}
	for _, size := range []string{"\x00\x00\x00\x09", "\xff\xff\xff\xff", "\x00\x00\x00\x02"} {
		_, _, err := ReadHeader(strings.NewReader(snapshotFormat + size + "\x01a"))
		require.ErrorContains(t, err, "metadata table")
	}
}

func TestFenceStopsCommandsOfOtherGenerations(t *testing.T) {
	r := NewReplica()
	apply(r, r.Table().Swap(Changes{FenceKey: "300"}))
	for _, user := range []string{"", "ann", strings.Repeat("\xff", 200)} {
		for seen, want := range map[uint64]string{0: "", 77: "", Fence(300): "", Fence(0): Stale, Fence(301): Stale} {
			require.Equal(t, want, apply(r, kv.Command{Seen: seen, User: user, Do: kv.Renew{Lease: 1}}.Encode()))
		}
	}
	// A member of an earlier version applies the command without the table.
	grant := func(seen uint64) string {
		return kv.NewState().Apply(1, kv.Command{Seen: seen, Do: kv.Grant{Lease: 1, TTL: 1}}.Encode())
	}
	require.Equal(t, grant(0), grant(Fence(0)))
	require.Equal(t, grant(0), grant(Fence(1)))
}

func FuzzApply(f *testing.F) {
	f.Add((&Table{}).Swap(Changes{"a": "b"}))
	f.Add("\x81\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01")
	f.Fuzz(func(t *testing.T, command string) {
		r := NewReplica()
		if apply(r, command) != Swapped {
			require.Empty(t, r.Table().Encode())
		}
	})
}
