//go:build extended

package roster_test

import (
	"bytes"
	"context"
	"errors"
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

func TestAFailedLookupIsNoAnswer(t *testing.T) {
	for _, failure := range []error{errServerFailure, context.DeadlineExceeded} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.loseLoneFounder()
			repair := f.fixDNS(failure)
			require.ErrorContains(t, f.try('a', f.config('a')), "a lookup of the seeds has failed")
			repair()
			f.start("a")
			f.settle()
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

func TestALoneFounderWaitsWhileAllItsSeedsFail(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.template.Naming.Seeds = []string{"all:1", brokenSeed}
		f.loseLoneFounder()
		repair := f.fixDNS(errServerFailure)
		require.ErrorContains(t, f.try('a', f.config('a')), "a lookup of the seeds has failed")
		repair()
		f.start("a")
		f.settle()
	})
}

func TestJoinOnlyForbidsFoundingOnSilence(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.loseLoneFounder()
		f.template.Naming.JoinOnly = true
		repair := f.fixDNS(errNoSuchName)
		require.ErrorContains(t, f.try('a', f.config('a')), "-join-only")
		repair()
		f.start("a")
		f.settle()
	})
}

func TestAClusterFoundedOnSilenceStopsForGood(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.loseLoneFounder()
		repair := f.fixDNS(errNoSuchName)
		f.start("a")
		f.supervise("a")
		repair()
		f.await("a stops", 15*time.Second, func() bool { return f.nodes['a'].Err() != nil })
		require.ErrorIs(t, f.nodes['a'].Err(), host.ErrTwoClusters)
		f.stop("a")
		require.ErrorIs(t, f.try('a', f.config('a')), host.ErrTwoClusters)
		f.supervise("bc")

		f.stop("bc")
		require.ErrorIs(t, f.try('a', f.config('a')), host.ErrTwoClusters, "while the others are down")
		delete(f.disks, 'a')
		f.start("bc")
		f.start("a")
		f.settle()
	})
}

func TestAnOlderClusterWithoutAQuorumStopsNoNode(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.loseLoneFounder()
		f.crash("bc")
		f.start("a")
		f.start("b")
		time.Sleep(time.Minute) // virtual
		f.supervise("a")
		require.NoError(t, f.nodes['b'].Err())
		for _, name := range "ab" {
			require.Contains(t, strings.Join(f.status(name).Warnings, ""), "different clusters")
		}

		f.start("c")
		f.await("a stops", 15*time.Second, func() bool { return f.nodes['a'].Err() != nil })
		f.supervise("bc")
	})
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
	for _, c := range []struct{ restored, starts string }{{"abc", "abc"}, {"bc", "abc"}, {"c", "abc"}, {"abc", "c ab"}, {"abc", "bc a"}} {
		withFleet(t, func(_ *testing.T, f *fleet) {
			f.restoreOn(c.restored)
			for names := range strings.FieldsSeq(c.starts) {
				f.start(names)
			}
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
		configs := map[rune]replicated.Config{'a': f.config('a'), 'b': f.config('b')}
		b := configs['b']
		b.Network = staleDNS{b.Network, f.hosts['b']}
		configs['b'] = b
		f.each("ab", func(name rune) { assert.NoError(t, f.try(name, configs[name])) })
		require.True(t, f.hasSetAside('b'), "b has not started a cluster of its own")
	})
}

func TestWithJoinOnlyARestoredNodeWaitsForTheFounders(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.restoreOn("abc")
		f.template.Naming.JoinOnly = true
		repair := f.fixDNS(errNoSuchName)
		f.each("abc", func(name rune) {
			assert.ErrorContains(t, f.try(name, f.config(name)), "may have restored the same backup")
		})
		repair()
		f.start("abc")
		f.settle()
		require.True(t, f.hasSetAside('b'))
	})
}

func TestOneOfSeveralRestoresThatHaveStartedGoesOn(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		backup := f.backUpAndWipe()
		repair := f.fixDNS(errNoSuchName)
		for _, name := range "cba" {
			f.restore(name, backup)
			f.start(string(name))
		}
		repair()
		f.await("the later ones stop", 15*time.Second, func() bool {
			return errors.Is(f.nodes['a'].Err(), host.ErrTwoClusters) && errors.Is(f.nodes['b'].Err(), host.ErrTwoClusters)
		})
		f.supervise("c")
	})
}

// The restored clusters have exactly the same age.
func TestOneOfSeveralSimultaneousRestoresGoesOn(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		backup := f.backUpAndWipe()
		repair := f.fixDNS(errNoSuchName)
		for _, name := range "abc" {
			f.restore(name, backup)
		}
		f.start("abc")
		repair()
		running := func() (names string) {
			for _, name := range "abc" {
				if !errors.Is(f.nodes[name].Err(), host.ErrTwoClusters) {
					names += string(name)
				}
			}
			return names
		}
		f.await("all but one stop", 30*time.Second, func() bool { return len(running()) <= 1 })
		require.Len(t, running(), 1)
		f.supervise(running())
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
		require.ErrorIs(t, f.try('a', f.config('a')), host.ErrTwoClusters)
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
		name := f.rollBack(func(rune) {})
		old := f.status(name).ID
		f.restartStopped(string(name), host.ErrRejected)
		f.settle()
		require.NotEqual(t, old, f.status(name).ID)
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
		f.start("d")
		f.restartStopped("d", host.ErrRejected)
		f.settle()
	})
}

func TestAnOldCopyThatTheQuorumNeedsIsKept(t *testing.T) {
	withEachLog(t, func(t *testing.T, f *fleet) {
		name := f.rollBack(func(follower rune) {
			for _, other := range "abc" {
				if other != follower && f.status(other).Role != "leader" {
					f.crash(string(other))
				}
			}
		})
		time.Sleep(time.Minute) // virtual
		require.NotErrorIs(t, f.nodes[name].Err(), host.ErrRejected)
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
		name := f.rollBack(func(name rune) {
			require.NoError(t, replicated.Repair(replicated.Config{Folder: f.disks[name].Folder(), Log: f.template.Log}))
		})
		time.Sleep(time.Minute) // virtual
		f.settle()
		require.False(t, f.hasSetAside(name))
	})
}
