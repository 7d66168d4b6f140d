//go:build extended

package roster_test

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/replicated"
)

// withEachLog runs a test on Raft and on Multi-Paxos.
func withEachLog(t *testing.T, test func(*testing.T, *fleet)) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.template.Log = log
				test(t, f)
			})
		})
	}
}

func TestOneSeedThatAlwaysFailsDoesNotPreventFounding(t *testing.T) {
	for _, founders := range [][]string{{"a"}, {"a", "b", "c"}} {
		withFleet(t, func(_ *testing.T, f *fleet) {
			f.template.Naming.Founders = founders
			f.template.Naming.Seeds = []string{"all:1", brokenSeed}
			f.start(strings.Join(founders, ""))
			f.settle()
		})
	}
}

func TestAFounderWhoseLookupsAllFailFoundsWithThoseThatCallIt(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.each("abc", func(name rune) {
			c := f.config(name)
			if name == 'a' {
				c.Naming.Seeds = []string{brokenSeed}
			}
			assert.NoError(t, f.try(name, c))
		})
		require.False(t, t.Failed())
		f.settle()
	})
}

func TestAWipedFounderNeverFoundsOnSilence(t *testing.T) {
	for _, failure := range []error{errNoSuchName, errServerFailure, context.DeadlineExceeded} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.loseLoneFounder()
			f.crash("bc")
			repair := f.fixDNS(failure)
			err := f.try('a', f.config('a'))
			require.ErrorIs(t, err, host.ErrNoCluster)
			require.ErrorContains(t, err, "Is its volume mounted?")
			repair()
			f.start("abc")
			f.settle()
		})
	}
}

func TestANodeThatHasMetDataNeverFounds(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.loseLoneFounder()
		twin := f.config('a') // it meets the cluster, and cannot join
		twin.Naming.Name = "b"
		require.ErrorContains(t, f.try('a', twin), "both named")
		f.crash("bc")
		require.ErrorContains(t, f.try('a', f.config('a')), `"a" has met one`)
		f.start("abc")
		f.settle()
	})
}

func TestARestoreOnSeveralNodesGivesOneCluster(t *testing.T) {
	for _, restored := range []string{"abc", "bc", "c"} {
		withFleet(t, func(_ *testing.T, f *fleet) {
			f.restoreOn(restored)
			f.start("abc")
			f.settle()
		})
	}
}

// staleDNS lists only one host.
type staleDNS struct {
	transport.Network
	host string
}

func (n staleDNS) LookupHost(context.Context, string) ([]string, error) { return []string{n.host}, nil }

func TestARestoredNodeGivesWayToOneThatOnlyCallsIt(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.restoreOn("ab")
		configs := map[rune]replicated.Config{'a': f.config('a'), 'b': f.config('b'), 'c': f.config('c')}
		b := configs['b']
		b.Network = staleDNS{b.Network, f.hosts['b']}
		configs['b'] = b
		f.each("abc", func(name rune) { assert.NoError(t, f.try(name, configs[name])) })
		require.True(t, f.hasSetAside('b'), "b has not started a cluster of its own")
	})
}

func TestARestoredNodeWaitsForTheFounders(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.restoreOn("abc")
		repair := f.fixDNS(errNoSuchName)
		f.each("abc", func(name rune) {
			assert.ErrorContains(t, f.try(name, f.config(name)), "may have other data, but does not respond")
		})
		repair()
		f.start("abc")
		f.settle()
		require.True(t, f.hasSetAside('b'))
	})
}

// An init container may restore a backup into each volume that is empty.
func TestARestoreBesideARunningClusterNeverServes(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		var backup bytes.Buffer
		require.NoError(t, f.nodes['a'].Backup(t.Context(), &backup))
		f.wipe("a")
		f.restore('a', backup.Bytes())
		require.ErrorContains(t, f.try('a', f.config('a')), "has the data of another cluster")
		f.supervise("bc")
	})
}

func TestFoundersKeepTheirVotesWhenAllStop(t *testing.T) {
	withEachLog(t, func(_ *testing.T, f *fleet) {
		f.start("abcde")
		f.settle()
		f.stop("abcde")
		f.start("abc")
		f.supervise("abc")
	})
}

func TestAFormerMajorityGivesWayToARecoveredNode(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		f.supervise("c")
		f.crash("ab")
		f.recover('c')
		f.supervise("c")
		f.each("ab", func(name rune) { assert.ErrorIs(t, f.try(name, f.config(name)), host.ErrTwoClusters) })
		require.False(t, f.hasSetAside('a'), "its data stays in place")
		f.settle()
	})
}

func TestAnOldCopyIsReplaced(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		name := f.rollBack()
		old, err := host.ReadIdentity(f.disks[name].Folder())
		require.NoError(t, err)
		require.ErrorIs(t, f.try(name, f.config(name)), host.ErrRejected)
		f.start(string(name))
		f.settle()
		require.NotEqual(t, old.Node, f.status(name).ID)
		require.True(t, f.hasSetAside(name))
	})
}

// The copy has the node ID, which is stored first, and nothing else.
func TestACopyFromBeforeTheFirstStartIsReplaced(t *testing.T) {
	for _, name := range "ad" { // a founder, and a node that joins
		withFleet(t, func(t *testing.T, f *fleet) {
			require.ErrorContains(t, f.try(name, f.config(name)), "was waiting for its cluster")
			image, err := corrupt.Read(f.disks[name].Folder())
			require.NoError(t, err)
			f.start("abcd")
			f.settle()

			f.crash(string(name))
			f.disks[name] = disktest.New(1)
			require.NoError(t, image.Write(f.disks[name].Folder()))
			require.ErrorIs(t, f.try(name, f.config(name)), host.ErrRejected)
			f.start(string(name))
			f.settle()
		})
	}
}

// The copy has a request for admission that the leader has already served.
func TestACopyFromBeforeTheAdmissionIsReplaced(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		f.crash("bc")                // so that no leader admits d
		time.Sleep(10 * time.Second) // virtual
		f.start("d")
		time.Sleep(time.Second) // virtual, until the request is durable
		f.crash("d")
		image, err := corrupt.Read(f.disks['d'].Folder())
		require.NoError(t, err)
		f.start("bcd")
		f.settle()

		f.crash("d")
		f.disks['d'] = disktest.New(1)
		require.NoError(t, image.Write(f.disks['d'].Folder()))
		require.ErrorIs(t, f.try('d', f.config('d')), host.ErrRejected)
		f.start("d")
		f.settle()
	})
}

func TestAnOldCopyWaitsUntilTheOthersHaveAQuorum(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		name := f.rollBack()
		down := strings.ReplaceAll("abc", string(name), "")[:1]
		f.crash(down)
		time.Sleep(10 * time.Second) // virtual: the leader steps down
		require.ErrorIs(t, f.try(name, f.config(name)), host.ErrRejected)
		require.ErrorContains(t, f.try(name, f.config(name)), "keeps it until it reaches a member that has a leader")
		require.False(t, f.hasSetAside(name))
		f.start(down + string(name))
		f.settle()
	})
}

func TestEmptyNodesJoinARecoveredCluster(t *testing.T) {
	for _, running := range []bool{true, false} {
		withEachLog(t, func(_ *testing.T, f *fleet) {
			f.start("abc")
			f.settle()
			f.settle() // so that c has all commands but the last
			f.supervise("c")
			f.wipe("ab")
			f.start("ab")
			time.Sleep(15 * time.Second) // virtual
			if running {
				f.recover('c')
				f.restartStopped("ab", host.ErrTwoClusters)
			} else {
				f.stop("ab")
				f.recover('c')
				f.supervise("c")
				f.start("ab")
			}
			f.settle()
		})
	}
}

func TestARepairedCopyKeepsItsNodeID(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		name := f.rollBack()
		require.NoError(t, replicated.Repair(replicated.Config{Folder: f.disks[name].Folder(), Log: f.template.Log}))
		f.start(string(name))
		time.Sleep(time.Minute) // virtual
		f.settle()
		require.False(t, f.hasSetAside(name))
	})
}
