//go:build extended

package roster_test

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/replicated"
)

// neighbor returns a second fleet on the same network, with the same names and cluster
// name, but with a seed and a DNS of its own.
func (f *fleet) neighbor() *fleet {
	other := &fleet{
		t: f.t, net: f.net, template: f.template, starts: 100,
		hosts: map[rune]string{}, disks: map[rune]*disktest.Disk{}, nodes: map[rune]*replicated.Node{},
	}
	other.template.Naming.Seeds = []string{"others:1"}
	other.initOnce()
	return other
}

// startAt starts a node on a host that another has had.
func (f *fleet) startAt(name rune, host string) error {
	c := f.config(name)
	f.mu.Lock()
	f.hosts[name] = host
	f.mu.Unlock()
	c.Listen, c.Network = host+":1", withDNS{f.net.Host(host), f}
	return f.try(name, c)
}

// listHosts makes each lookup return these hosts.
func (f *fleet) listHosts(hosts ...string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lookup = func() ([]string, error) { return hosts, nil }
}

func (f *fleet) stopAll() {
	for _, name := range "abcd" {
		if f.nodes[name] != nil {
			f.stop(string(name))
		}
	}
}

func TestAnOlderStrangerAtAMembersAddressIsOnlyReported(t *testing.T) {
	for _, strangers := range []string{"c", "abc"} {
		for _, staleDNS := range []bool{false, true} {
			withFleet(t, func(t *testing.T, f *fleet) {
				other := f.neighbor()
				defer other.stopAll()
				other.template.Naming.Founders = strings.Split(strangers, "")
				other.start(strangers)
				other.settle()
				time.Sleep(time.Minute) // virtual
				f.start("abc")
				f.settle()

				reused := f.hosts['c']
				if staleDNS {
					f.listHosts(f.hosts['a'], f.hosts['b'], reused)
				}
				f.stop("c")
				other.stop("c")
				require.NoError(t, other.startAt('c', reused))
				time.Sleep(time.Minute) // virtual
				f.stop("b")
				f.start("b")
				f.supervise("ab")
				other.supervise(strangers)
				require.Contains(t, strings.Join(f.status('a').Warnings, ""), "different clusters")
			})
		}
	}
}

func TestAnEmptyNodeDoesNotFollowAStrangersCall(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.template.Naming.Seeds = []string{"all:1", "c1:1", "c2:1", "c3:1"} // one is c's address
		f.start("abc")
		f.settle()
		reused := f.hosts['c']
		f.stop("c")
		before := f.voters('a')

		other := f.neighbor()
		defer other.stopAll()
		other.each("abc", func(name rune) {
			if name == 'c' {
				assert.NoError(t, other.startAt(name, reused))
				return
			}
			time.Sleep(20 * time.Second) // virtual: the first cluster calls meanwhile
			assert.NoError(t, other.try(name, other.config(name)))
		})
		require.False(t, t.Failed())
		other.settle()
		require.Equal(t, before, f.voters('a'))
	})
}

func TestALostRegionGivesWayToItsSuccessor(t *testing.T) {
	for _, oneService := range []bool{false, true} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("abc")
			f.settle()
			var backup bytes.Buffer
			require.NoError(t, f.nodes['a'].Backup(t.Context(), &backup))
			f.stop("abc")
			time.Sleep(time.Minute) // virtual

			restored := f.neighbor()
			defer restored.stopAll()
			restored.template.Naming.Seeds = f.template.Naming.Seeds
			restored.count = f.count
			restored.restore('a', backup.Bytes())
			restored.start("abc")
			restored.settle()
			successors := slices.Collect(maps.Values(restored.hosts))

			if oneService { // which lists both, once the old nodes have a quorum
				f.start("abc")
				f.supervise("abc")
				all := slices.AppendSeq(successors, maps.Values(f.hosts))
				restored.listHosts(all...)
				time.Sleep(time.Minute) // virtual
				f.listHosts(all...)
				for _, name := range "abc" {
					f.await("the old nodes stop", time.Minute, func() bool { return f.nodes[name].Err() != nil })
				}
				f.stop("abc")
			}
			f.listHosts(successors...)
			f.each("abc", func(name rune) { assert.ErrorIs(t, f.try(name, f.config(name)), host.ErrTwoClusters) })
			restored.settle()

			f.fixDNS(errServerFailure)
			require.ErrorContains(t, f.try('a', f.config('a')), "was stopped for another one before")
		})
	}
}

func TestCopiesOfAllDisksNeverServe(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		staging := f.neighbor()
		synctest.Wait() // so that no node is writing
		for _, name := range "abc" {
			image, err := corrupt.Read(f.disks[name].Folder())
			require.NoError(t, err)
			staging.disks[name] = disktest.New(1)
			require.NoError(t, image.Write(staging.disks[name].Folder()))
		}
		refused := func(name rune) { assert.ErrorContains(t, staging.try(name, staging.config(name)), "is a clone") }
		staging.each("abc", refused)
		f.settle()
		f.stop("abc")
		staging.each("abc", refused)
	})
}

func TestAReplacementJoinsBesideALeftover(t *testing.T) {
	for _, healthyIsHidden := range []bool{false, true} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("abcd")
			f.settle()
			time.Sleep(time.Second) // virtual, until d has stored its admission
			f.crash("d")
			f.wipe("abc")
			f.initOnce()
			f.start("abc")
			f.count = 0
			f.settle()
			f.start("d")

			f.wipe("a")
			if healthyIsHidden {
				f.listHosts(f.hosts['d'])
			}
			f.start("a")
			if healthyIsHidden {
				f.fixDNS(nil)()
				f.restartStopped("a", host.ErrTwoClusters)
			}
			f.supervise("abc")
		})
	}
}

func TestAnEmptyNodeWithOtherSeedsJoinsOnlyIfHalfOfThemLeadThere(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		other := f.neighbor()
		defer other.stopAll()
		other.listHosts("silent1", "silent2", f.hosts['a'])
		require.ErrorContains(t, other.try('d', other.config('d')), `give this node one of its seeds ["all:1"]`)

		other.listHosts("silent1", f.hosts['a'])
		other.start("d")
		other.supervise("d")
	})
}

func TestAStaleRecordOnlyDelaysANewDeployment(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		other := f.neighbor()
		defer other.stopAll()
		other.listHosts("a101", f.hosts['b'])
		time.AfterFunc(10*time.Second, func() { other.fixDNS(nil)() })
		other.start("abc")
		other.settle()
		f.settle()
	})
}

func TestTheOriginalIsAnOldCopyOnceACopyHasServedInItsPlace(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		home := f.hosts['c']
		f.stop("c")
		original := f.disks['c']
		image, err := corrupt.Read(original.Folder())
		require.NoError(t, err)
		f.disks['c'] = disktest.New(1)
		require.NoError(t, image.Write(f.disks['c'].Folder()))
		f.start("c")
		f.settle()

		f.disks['c'] = original
		require.ErrorContains(t, f.startAt('c', home), "is a clone")
		time.Sleep(5 * time.Second) // virtual, until the copy has reported its log to both peers
		f.stop("c")
		require.ErrorContains(t, f.startAt('c', home), "old copy")
		require.NoError(t, f.startAt('c', home))
		f.settle()
	})
}
