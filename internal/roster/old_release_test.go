//go:build extended

package roster_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/oldpeer"
)

const upgradeRemedy = "one node at a time to release 7 (commit 15c13a1f2)"

// restartAsOld starts a stopped node at its last address, as one of release 6.
func (f *fleet) restartAsOld(name rune, host string) {
	c := f.config(name)
	f.mu.Lock()
	f.hosts[name] = host
	f.mu.Unlock()
	f.net.Rejoin(host)
	c.Listen = host + ":1"
	c.Network = withDNS{oldpeer.Network(f.net.Host(host)), f}
	require.NoError(f.t, f.try(name, c))
}

func TestAWipedFounderWaitsForOldMembers(t *testing.T) {
	for _, isSeed := range []bool{true, false} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.growFromFirst()
			host := f.hosts['b']
			f.crash("bc")
			f.wipe("a")
			f.restartAsOld('b', host)
			if isSeed {
				f.listHosts("first", host)
			}
			f.net.Rejoin("first")
			require.ErrorContains(t, f.startAt('a', "first"), upgradeRemedy, "the member is a seed: %v", isSeed)
		})
	}
}

func TestAnOldMemberIsNotRemovedAsDead(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abcd")
		f.settle()
		id := f.status('d').ID
		host := f.hosts['d']
		f.crash("d")
		f.restartAsOld('d', host)
		time.Sleep(10 * time.Minute) // virtual, and twice the time after which a member is dead
		require.Contains(t, f.voters('a'), id)

		f.stop("d")
		f.start("d")
		f.settle()
		require.Equal(t, id, f.status('d').ID)
	})
}
