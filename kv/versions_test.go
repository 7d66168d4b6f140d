package kv_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// versions returns a state in which revision 2 puts a and b, 3 puts a again, 4
// puts c and 5 deletes it.
func versions() *kv.State {
	s := kv.NewState()
	for _, ops := range [][]kv.Op{{kv.Put("a", "1"), kv.Put("b", "1")}, {kv.Put("a", "2")}, {kv.Put("c", "1")}, {kv.Delete(kv.Span{Key: "c"})}} {
		s.Apply(0, kv.Command{Do: &kv.Txn{Then: ops}}.Encode())
	}
	return s
}

func TestChangedSince(t *testing.T) {
	s := versions()
	require.True(t, s.ChangedSince(kv.Span{Key: "a"}, 2))
	require.False(t, s.ChangedSince(kv.Span{"a", "c"}, 3))
	require.True(t, s.ChangedSince(kv.Prefix("c"), 3), "the key has come and gone")
	require.False(t, s.ChangedSince(kv.Span{Key: "d"}, 1))

	s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put("x", "")}}}.Encode())
	s.Apply(0, kv.Command{Do: kv.Compact{Revision: 6}}.Encode())
	require.EqualValues(t, 6, s.Compacted())
	require.False(t, s.ChangedSince(kv.Span{Key: "a"}, 3))
	require.True(t, s.ChangedSince(kv.Span{Key: "c"}, 4), "the deletion is forgotten")
	require.True(t, s.ChangedSince(kv.Span{"a", "d"}, 4))
	require.False(t, s.ChangedSince(kv.Span{"a", "d"}, 6))
}

func TestVisibleLeavesOutRevisions(t *testing.T) {
	for without, want := range map[uint64]string{0: "a2 b1", 2: "a2", 3: "a1 b1", 4: "a2 b1", 5: "a2 b1 c1"} {
		var got []string
		for _, p := range versions().Visible(kv.Prefix(""), func(revision uint64) bool { return revision != without }) {
			got = append(got, p.Key+p.Value)
		}
		require.Equal(t, want, strings.Join(got, " "), "without revision %d", without)
	}
}

func TestMakeRoomForgetsOldChanges(t *testing.T) {
	s := versions()
	s.Apply(0, kv.Command{Do: kv.Resize{kv.Limits{Total: s.Usage().Total, History: 1 << 20}}}.Encode())
	require.True(t, s.MakeRoom([]kv.Op{kv.Put("d", "1")}))
	require.Positive(t, s.Compacted())
	require.False(t, s.MakeRoom([]kv.Op{kv.Put("d", strings.Repeat("1", 1000))}))
	require.True(t, s.MakeRoom([]kv.Op{kv.Delete(kv.Prefix(""))}))
}
