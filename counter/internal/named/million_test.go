package named

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

// TestAMillionFitIn300MiB recovers a node from a summary. Each counter expires, has
// a name of 20 bytes, and was updated at three nodes.
func TestAMillionFitIn300MiB(t *testing.T) {
	sample.Deep(t)
	const million = 1_000_000
	key := func(i int) Key { return Key{Name: fmt.Sprintf("views/page/%09d", i), Expires: 2e12} }
	original, recovered := new(storage), new(storage)
	for i := range million {
		e := entry{Key: key(i)}
		for writer := range uint64(3) {
			e.cells = append(e.cells, cell{epoch: 9, writer: 1<<55 + writer, version: 1000, amount: int64(i)})
		}
		original.counters.put(e.pack())
	}
	(&world{t: t}).write(recovered, original.Records())
	p := process{Node: Protocol{}.Recover(1, recovered, nil).(*Node)}

	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	t.Logf("%d MiB", stats.HeapAlloc>>20)
	require.Less(t, stats.HeapAlloc, uint64(300<<20))
	require.Equal(t, million, recovered.counters.live)
	require.EqualValues(t, 3*765_432, p.value(key(765_432)))
}
