package settings

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
)

func TestOnlySettingsOfBothSidesAreCompared(t *testing.T) {
	require.NoError(t, CompareNodes(1, Values{"a": "1", "b": "2"}, 2, Values{"a": "1", "c": "3"}))
	require.EqualError(t, CompareNodes(1, Values{"a": "1"}, 2, Values{"a": ""}),
		"settings differ: a is 1 at node 1, but not set at node 2")
}

func TestRollBack(t *testing.T) {
	for name, c := range map[string]struct {
		hasRecords, finalized bool
		want                  File
	}{
		"a directory with data": {hasRecords: true, want: File{Host: Values{"old": "1"}}},
		"an unused directory":   {want: File{Host: Values{"old": "1", "new": "2"}, Provisional: true}},
		"a group has started":   {finalized: true, want: File{Host: Values{"old": "1", "new": "2"}}},
	} {
		dir := disktest.New(1).Folder()
		require.NoError(t, Write(dir, File{Host: Values{"old": "1"}}))
		s, err := Open(nil, Config{Dir: dir, Life: lifecycle.New(nil, nil), HasRecords: func() bool { return c.hasRecords }})
		require.NoError(t, err)
		require.NoError(t, s.Begin(Values{"old": "1", "new": "2"}, !c.hasRecords))
		if c.finalized {
			require.NoError(t, s.Finalize())
		}
		s.RollBack()
		stored, err := Read(dir)
		require.NoError(t, err)
		require.Equal(t, c.want, stored, name)
	}
}

func TestDataGetsANameOnlyIfTheCheckApproves(t *testing.T) {
	life := lifecycle.New(nil, nil)
	s, err := Open(nil, Config{Dir: disktest.New(1).Folder(), Life: life, HasRecords: func() bool { return true }})
	require.NoError(t, err)
	foreign := errors.New("not my data")
	require.ErrorIs(t, s.BindApplication("kv", func() error { return foreign }), foreign)
	require.NoError(t, s.BindApplication("counter", func() error { return nil }))
	require.ErrorIs(t, s.BindApplication("kv", nil), ErrDiffer)

	life.Stop(lifecycle.ErrClosed)
	require.ErrorIs(t, s.Forget(Application), lifecycle.ErrClosed)
}
