package kv

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// versions returns a state in which revision 2 puts a and b, 3 puts a again, 4
// puts c and 5 deletes it.
func versions() *State {
	s := NewState()
	for _, ops := range [][]Op{{Put("a", "1"), Put("b", "1")}, {Put("a", "2")}, {Put("c", "1")}, {Delete(Span{Key: "c"})}} {
		s.Apply(0, Command{Do: &Txn{Then: ops}}.Encode())
	}
	return s
}

func TestChangedSince(t *testing.T) {
	s := versions()
	require.True(t, s.ChangedSince(Span{Key: "a"}, 2))
	require.False(t, s.ChangedSince(Span{"a", "c"}, 3))
	require.True(t, s.ChangedSince(Prefix("c"), 3), "the key has come and gone")
	require.False(t, s.ChangedSince(Span{Key: "d"}, 1))

	s.Apply(0, Command{Do: &Txn{Then: []Op{Put("x", "")}}}.Encode())
	s.Apply(0, Command{Do: Compact{Revision: 6}}.Encode())
	require.EqualValues(t, 6, s.Compacted())
	require.False(t, s.ChangedSince(Span{Key: "a"}, 3))
	require.True(t, s.ChangedSince(Span{Key: "c"}, 4), "the deletion is forgotten")
	require.True(t, s.ChangedSince(Span{"a", "d"}, 4))
	require.False(t, s.ChangedSince(Span{"a", "d"}, 6))
}

func TestVisibleLeavesOutRevisions(t *testing.T) {
	for without, want := range map[uint64]string{0: "a2 b1", 2: "a2", 3: "a1 b1", 4: "a2 b1", 5: "a2 b1 c1"} {
		var got []string
		for _, p := range versions().Visible(Prefix(""), func(revision uint64) bool { return revision != without }) {
			got = append(got, p.Key+p.Value)
		}
		require.Equal(t, want, strings.Join(got, " "), "without revision %d", without)
	}
}

func TestMakeRoomForgetsOldChanges(t *testing.T) {
	s := versions()
	s.Apply(0, Command{Do: Resize{Limits{Total: s.Usage().Total, History: 1 << 20}}}.Encode())
	require.True(t, s.MakeRoom([]Op{Put("d", "1")}))
	require.Positive(t, s.Compacted())
	require.False(t, s.MakeRoom([]Op{Put("d", strings.Repeat("1", 1000))}))
	require.True(t, s.MakeRoom([]Op{Delete(Prefix(""))}))
}

func TestHoldsIsWhatAStateDecides(t *testing.T) {
	s := versions()
	for _, span := range []Span{{Key: "a"}, {Key: "c"}, Prefix("")} {
		for _, c := range []Condition{{span, Value, NotEqual, 0, "1"}, {span, Version, Equal, 0, ""}, {span, ModRevision, Greater, 2, ""}} {
			require.Equal(t, s.hold([]Condition{c}), c.Holds(s.Get(Get(span)).Results[0].Pairs), "%+v", c)
		}
	}
}
