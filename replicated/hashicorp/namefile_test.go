package hashicorp_test

import (
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/metafile"
)

func (s *server) members() []raft.Server { return s.GetConfiguration().Configuration().Servers }

func (f *fleet) stopAll() {
	for _, s := range []*server{f.b, f.c, f.a} {
		require.NoError(f, s.Shutdown().Error())
	}
}

func TestServerIDsAreKnownWithoutAQuorum(t *testing.T) {
	for _, steps := range [][]string{{"wait"}, {"remove", "add", "wait"}} {
		runFleet(t, false, func(f *fleet) {
			f.steps(steps...)
			f.stopAll()
			for _, id := range []string{"a", "b", "c", "b"} {
				s := f.start(id, id)
				require.Equal(f, []raft.Server{named("a"), named("b"), named("c")}, s.members())
				require.NoError(f, s.Shutdown().Error())
			}
		})
	}
}

func TestCorruptServerIDsAreLearnedAgain(t *testing.T) {
	runFleet(t, false, func(f *fleet) {
		f.stopAll()
		sub, err := f.disks["b"].Folder().Sub("hashicorp")
		require.NoError(f, err)
		require.NoError(f, metafile.WritePlain(sub, "NAMES", []byte("corrupt")))
		require.NoError(f, metafile.WritePlain(sub, "NAMES.copy", []byte("corrupt")))
		f.a, f.b = f.start("a", "a"), f.start("b", "b")
		f.step("wait")
		f.stopAll()
		require.Equal(f, []raft.Server{named("a"), named("b"), named("c")}, f.start("b", "b").members())
	})
}
