package syncmap_test

import (
	"maps"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/syncmap"
)

func TestMap(t *testing.T) {
	var m syncmap.Map
	_, found := m.Load("a")
	require.False(t, found)

	m.Store("a", 1)
	actual, found := m.LoadOrStore("a", 2)
	require.True(t, found)
	require.Equal(t, 1, actual)

	m.Store("b", 3)
	m.Delete("a")
	require.Equal(t, map[any]any{"b": 3}, maps.Collect(m.Range))

	m.Clear()
	require.Empty(t, maps.Collect(m.Range))
}

func TestConcurrentFirstCallsShareOneMap(t *testing.T) {
	const writers = 8
	var m syncmap.Map
	var all sync.WaitGroup
	for i := range writers {
		all.Go(func() { m.Store(i, true) })
	}
	all.Wait()
	require.Len(t, maps.Collect(m.Range), writers)
}
