package blobs

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

// naming is a storage that names blobs.
type naming struct {
	machine.Durable
	blobs []machine.Blob
}

func (n naming) Blobs() []machine.Blob { return n.blobs }

func commit(t *testing.T, k *Keeper, index uint64) machine.Blob {
	t.Helper()
	w, err := k.Store.Create()
	require.NoError(t, err)
	b, err := k.Commit(w, index)
	require.NoError(t, err)
	return b
}

func exists(k *Keeper, b machine.Blob) bool {
	r, err := k.Store.Open(b)
	return err == nil && r.Close() == nil
}

func TestABlobIsKeptUntilNoCrashCanNeedIt(t *testing.T) {
	k, err := Open(nil, Config{Dir: disktest.New(1).Folder()}, naming{})
	require.NoError(t, err)
	b := commit(t, k, 1)
	survives := func() bool {
		require.NoError(t, k.Clean())
		return exists(k, b)
	}
	require.True(t, survives(), "the application holds it")
	k.Written(1, naming{blobs: []machine.Blob{b}})
	k.Release(b)
	k.Written(2, naming{})
	k.Persisted(1)
	require.True(t, survives(), "the batch that drops it is not durable")
	k.Persisted(2)
	require.False(t, survives())
}

func TestOpenRemovesNothingIfAllNamedBlobsAreLost(t *testing.T) {
	c := Config{Dir: disktest.New(1).Folder()}
	k, err := Open(nil, c, naming{})
	require.NoError(t, err)
	b := commit(t, k, 2)
	k, err = Open(nil, c, naming{blobs: []machine.Blob{{Index: 1}}})
	require.NoError(t, err)
	require.True(t, exists(k, b))
	k, err = Open(nil, c, naming{})
	require.NoError(t, err)
	require.False(t, exists(k, b))
}
