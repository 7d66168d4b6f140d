package directory_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

func TestOnlyAConsistentDirectoryDecodes(t *testing.T) {
	one := [][]machine.NodeID{{1}}
	d := after(t, directory.Found{shard.Splits{"h"}, 1}, directory.Begin{[]int{0}, nil, one}, directory.Copied{first, 0}, directory.Begin{[]int{1}, nil, one})
	image := string(d.AppendTo(nil))
	for name, corrupt := range map[string]func(*directory.Directory){
		"a number twice":            func(d *directory.Directory) { d.Retired[0].Number = 1 },
		"a number that is next":     func(d *directory.Directory) { d.Next-- },
		"a shard without nodes":     func(d *directory.Directory) { d.Serving[0].Nodes = nil },
		"a gap":                     func(d *directory.Directory) { d.Serving[0].Span.End = "g" },
		"unsorted nodes":            func(d *directory.Directory) { d.Leaving = []machine.NodeID{2, 1} },
		"no targets":                func(d *directory.Directory) { d.Handoffs[0].To = nil },
		"a target with fewer keys":  func(d *directory.Directory) { d.Handoffs[0].To[0].Span.Key = "i" },
		"no source is waiting":      func(d *directory.Directory) { d.Handoffs[0].Waiting = nil },
		"another shard is waiting":  func(d *directory.Directory) { d.Handoffs[0].Waiting = []int{0} },
		"a source that has retired": func(d *directory.Directory) { d.Handoffs[0].To[0].From = []int{0} },
	} {
		decoded, err := directory.Decode(image)
		require.NoError(t, err)
		require.Equal(t, image, string(decoded.AppendTo(nil)))
		corrupt(decoded)
		_, err = directory.Decode(string(decoded.AppendTo(nil)))
		require.ErrorContains(t, err, "do not fit together", name)
	}
}
