package directory_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// FuzzDirectory takes the bytes of a directory and of a command. Accepted bytes
// must equal the encoding of what they decode to. A command must not change the
// directory that it is applied to, and must leave one that decodes.
func FuzzDirectory(f *testing.F) {
	seeding, to := new(directory.Directory), [][]machine.NodeID{{1, 2}, {2, 4}}
	for _, c := range []directory.Command{
		directory.Found{shard.Splits{"h", "p"}, 3}, directory.SetFactor{2}, directory.SetLeaving{[]machine.NodeID{3}},
		directory.Begin{[]int{0}, shard.Splits{"d"}, to}, directory.Begin{[]int{1, 2}, nil, to[:1]},
		directory.CopiedWithOutbox{first + 2, directory.Outbox{2, []shard.Request{decision(2, 1)}}}, directory.Copied{first, 0}, directory.Abort{first + 2}, directory.Forget{0},
	} {
		f.Add(string(seeding.AppendTo(nil)), string(c.AppendTo(nil)))
		var accepted bool
		seeding, accepted = seeding.Apply(c)
		require.True(f, accepted, "%#v", c)
	}
	f.Fuzz(func(t *testing.T, image, command string) {
		d, err := directory.Decode(image)
		if err != nil {
			d, image = new(directory.Directory), string(new(directory.Directory).AppendTo(nil))
		}
		if c, err := directory.DecodeCommand(command); err == nil {
			require.Equal(t, command, string(c.AppendTo(nil)))
			if next, accepted := d.Apply(c); accepted {
				restored, err := directory.Decode(string(next.AppendTo(nil)))
				require.NoError(t, err)
				require.Equal(t, next.AppendTo(nil), restored.AppendTo(nil))
			}
		}
		require.Equal(t, image, string(d.AppendTo(nil)))
	})
}
