package catalog

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// open opens the catalog of a directory whose log has some groups.
func open(t *testing.T, dir disk.Folder, recorded ...uint64) *Catalog {
	t.Helper()
	id, _ := identity.Read(dir) // a new directory has none
	f, err := Read(dir, id)
	require.NoError(t, err)
	succeed := func() error { return nil }
	return New(nil, Config{
		Dir:              dir,
		Identity:         id,
		Stored:           identity.NewStored(nil, dir, id),
		Err:              succeed,
		LogGroups:        func() []uint64 { return recorded },
		FinalizeIdentity: succeed,
		Release:          func(uint64) error { return nil },
	}, f)
}

func TestDestroyedIDsAreStoredAsRanges(t *testing.T) {
	dir := disktest.New(1).Folder()
	c := open(t, dir)
	destroy := func(first, count, step uint64) error {
		for i := range count {
			c.enqueue(first + i*step) // as concurrent calls do
		}
		return c.Destroy(first)
	}
	const base = 1 << 60 // 1 MiB has room for 45,000 such numbers
	require.NoError(t, destroy(base, 50_000, 1))
	require.ErrorContains(t, destroy(base+100_000, 50_000, 2), "expected at most 1048576")
	require.NoError(t, c.Destroy(base+50_001), "the catalog goes on")

	c = open(t, dir)
	for id, want := range map[uint64]bool{
		base - 1: false, base: true, base + 49_999: true,
		base + 50_000: false, base + 50_001: true, base + 100_000: false,
	} {
		require.Equal(t, want, c.Destroyed(id), id)
	}
}

func TestSkippedIDsAreDestroyedUnlessTheyExist(t *testing.T) {
	dir := disktest.New(1).Folder()
	c := open(t, dir, 12)
	nodes := []machine.NodeID{1}
	require.NoError(t, c.Create(10, nodes))
	require.NoError(t, c.Create(14, nodes))
	for id, want := range map[uint64]bool{9: false, 10: false, 11: true, 12: false, 13: true, 15: false} {
		require.Equal(t, want, c.Destroyed(id), id)
	}
	require.NoError(t, c.Create(10, nodes), "it may be repeated")
	require.ErrorContains(t, c.Create(10, []machine.NodeID{2}), "was created with the members [1]")
	require.ErrorContains(t, c.Create(12, nodes), "already exists")
	require.ErrorIs(t, c.Create(11, nodes), ErrDestroyed)

	id, err := identity.Read(dir)
	require.NoError(t, err)
	require.NoError(t, metafile.Remove(dir, layout.CatalogFile))
	_, err = Read(dir, id)
	require.ErrorContains(t, err, "is missing", "the identity implies the file")
}
