package kv_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv"
)

func seeing(dots ...clock.Dot) *kv.Session {
	var v clock.Vector
	for _, d := range dots {
		v.Learn(d)
	}
	s := &kv.Session{}
	s.See(v)
	return s
}

func TestASessionResumesWithoutForgetting(t *testing.T) {
	here := seeing(clock.Dot{Node: 1, Count: 5}, clock.Dot{Node: 2, Count: 1})
	require.NoError(t, here.Resume(seeing(clock.Dot{Node: 2, Count: 300}, clock.Dot{Node: 1, Count: 2}).Token()))
	require.NoError(t, here.Resume(""))
	require.NoError(t, here.Resume(new(kv.Session).Token()))
	require.Equal(t, "{1:5 2:300}", here.Seen().String())

	for _, token := range []string{"?", "AQ", here.Token() + "AAAA", strings.Repeat("A", kv.MaxToken+1)} {
		require.ErrorIs(t, here.Resume(token), kv.ErrToken)
	}
	require.Equal(t, "{1:5 2:300}", here.Seen().String())

	require.Same(t, here, kv.SessionOf(kv.WithSession(t.Context(), here)))
	none := kv.SessionOf(t.Context())
	none.See(here.Seen())
	require.Zero(t, none.Seen().Len())
	require.Equal(t, new(kv.Session).Token(), none.Token())
}

func FuzzToken(f *testing.F) {
	f.Add(seeing(clock.Dot{Node: 1, Count: 5}).Token())
	f.Add("?")
	f.Fuzz(func(t *testing.T, token string) {
		var s, again kv.Session
		if err := s.Resume(token); err != nil {
			require.ErrorIs(t, err, kv.ErrToken)
			require.Zero(t, s.Seen().Len())
			return
		}
		require.NoError(t, again.Resume(s.Token()))
		require.Equal(t, clock.Equal, s.Seen().Compare(again.Seen()))
	})
}
