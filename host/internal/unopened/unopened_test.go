package unopened

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// fakeLog has one record, which it cannot read again after a replacement.
type fakeLog struct{ replacements int }

func (l *fakeLog) BeginReplace(uint64) func([]machine.Record) {
	return func([]machine.Record) { l.replacements++ }
}

func (*fakeLog) Remove(uint64) {}

func (l *fakeLog) Replay(_ uint64, f func([]byte) error) error {
	if l.replacements > 0 {
		return errors.New("the group has appended")
	}
	return f([]byte("record"))
}

func TestAGroupIsCopiedFromResumeUntilItIsOpened(t *testing.T) {
	log := &fakeLog{}
	c := New(nil, Config{Log: log, Destroyed: func(group uint64) bool { return group == 9 }})
	c.Copy(8)
	require.Empty(t, c.copied)
	require.Equal(t, []uint64{8}, c.Resume())

	c.Copy(8)
	c.Copy(8)
	c.Copy(9)
	require.Len(t, c.copied[8], 1)
	require.Equal(t, 2, log.replacements)

	var records []string
	require.NoError(t, c.Open(8, func(b []byte) error {
		records = append(records, string(b))
		return nil
	}))
	require.Equal(t, []string{"record"}, records)
	c.Copy(8)
	require.Equal(t, 2, log.replacements)
	c.Started(8)
	require.Empty(t, c.copied)
}
