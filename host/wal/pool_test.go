package wal

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
)

func TestASpareThatCannotBeReusedIsRemoved(t *testing.T) {
	d := disktest.New(1)
	p := newPool(d.Folder(), nil, 1, 1, growth{leastSegmentBytes, leastSegmentBytes})
	s, err := p.prepare(1, "")
	require.NoError(t, err)
	spare, err := p.retire(s, true)
	require.NoError(t, err)
	d.FailSync(spare)
	_, err = p.prepare(2, spare)
	require.ErrorIs(t, err, syscall.EIO)
	require.Zero(t, d.Used())
}
