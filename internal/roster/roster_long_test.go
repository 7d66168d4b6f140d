//go:build extended

package roster_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/replicated"
)

func TestLifeOfACluster(t *testing.T) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.template.Log = log
				for _, names := range []string{"abc", "defg"} {
					f.start(names)
					f.settle()
				}
				for _, name := range "gfedcba" {
					id := f.status(name).ID
					f.stop(string(name))
					f.start(string(name))
					f.settle()
					require.Equal(t, id, f.status(name).ID, "a restart keeps the data")
				}
				for _, name := range "gfed" {
					leaving, id := f.nodes[name], f.status(name).ID
					f.stop(string(name))
					for _, m := range leaving.Members() {
						require.True(t, m.ID != id || m.Kind == replicated.Learner, "it has left before it stopped")
					}
				}
				f.settle()
				f.await("those that left are removed", 2*time.Minute, func() bool { return len(f.nodes['a'].Members()) == 3 })

				lost := f.status('a').ID
				f.wipe("a")
				f.start("a")
				f.settle()
				require.NotEqual(t, lost, f.status('a').ID)

				f.crash("abc")
				f.start("abc")
				f.settle()

				f.start("defg") // on their retained disks
				f.supervise("defg")
				f.settle()
				f.stop("defg")
				f.settle()
			})
		})
	}
}

func TestJoiningNeedsThePeerRole(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		issue := testca.New(t)
		f.setAdmin(issue("tenet/admin", true))
		f.template.TLS = issue("tenet/peer", true)
		f.start("abc")
		f.settle()
		f.template.TLS = issue("tenet/node/4", true)
		require.ErrorIs(t, f.try('d', f.config('d')), transport.WrongRole)
		f.template.TLS = issue("tenet/node/4", false)
		require.ErrorIs(t, f.try('d', f.config('d')), context.DeadlineExceeded)
		f.settle()
	})
}
