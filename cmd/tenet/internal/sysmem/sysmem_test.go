//go:build extended

package sysmem

import (
	"math"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestLinux(t *testing.T) {
	const meminfo, groups = "proc/meminfo", "proc/self/cgroup"
	const machine = "MemFree: 1 kB\nMemTotal:       16 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"nothing":  {nil, math.MaxInt64},
		"machine":  {map[string]string{meminfo: machine}, 16 << 10},
		"no limit": {map[string]string{meminfo: machine, groups: "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"}, 16 << 10},
		"ancestor": {map[string]string{meminfo: machine, groups: "0::/a/b\n", "sys/fs/cgroup/a/b/memory.max": "900\n", "sys/fs/cgroup/a/memory.high": "800\n"}, 800},
		"version 1 in a container": {
			map[string]string{meminfo: machine, groups: "5:cpu:/\n4:memory:/docker/x\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "700\n"}, 700,
		},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		require.Equal(t, c.want, linux(root), name)
	}
	require.Greater(t, Limit(), int64(1<<20))
}
