package eventual_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// BenchmarkWrite is the machine's part of replacing a value at its only owner.
func BenchmarkWrite(b *testing.B) {
	for _, size := range []int{1_000, 100_000} {
		b.Run(fmt.Sprint(size, " keys"), func(b *testing.B) {
			p, err := eventual.NewProtocol(eventual.Config{Nodes: members(1)})
			require.NoError(b, err)
			var out machine.Output
			n := p.Recover(1, p.Empty(1), &out).(*eventual.Node)
			keys := make([]string, size)
			write := func(i int) {
				out.Reset()
				key := keys[i%size]
				n.Step(machine.Request{ID: machine.RequestID(i + 1), Op: eventual.Write{Key: key, Value: "value", Context: n.Data().Get(key).Seen}}, &out)
				n.Step(machine.Flush{}, &out)
			}
			for i := range keys {
				keys[i] = key(i)
				write(i)
			}
			for i := size; b.Loop(); i++ {
				write(i)
			}
		})
	}
}
