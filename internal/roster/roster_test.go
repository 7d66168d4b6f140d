//go:build extended

package roster_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io/fs"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestFoundingIsUnanimous(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.each("abdefg", func(name rune) { assert.ErrorIs(t, f.try(name, f.config(name)), context.DeadlineExceeded) })
		require.ErrorContains(t, f.try('a', f.config('a')), `the founder "b" does not respond`)
		f.start("abc")
		f.settle()
	})
}

func TestAQuorumIsNeverForced(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		before := f.voters('c')
		f.wipe("ab")
		f.start("ab")
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		f.each("abc", func(name rune) { assert.Error(t, f.nodes[name].Read(ctx, func() {})) })
		require.Equal(t, before, f.voters('c'))
	})
}

func TestAWipedLoneFounderRejoins(t *testing.T) {
	withFleet(t, func(_ *testing.T, f *fleet) {
		f.template.Naming.Founders = []string{"a"}
		f.start("abc")
		f.settle()
		f.wipe("a")
		f.start("a")
		f.settle()
	})
}

func TestDeadNodesAreRemovedDownToTheFoundingSize(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.template.ReplaceDead = 10 * time.Second
		f.start("abcd")
		f.settle()
		f.crash("a")
		f.settle()
		f.stop("d")
		time.Sleep(3 * f.template.ReplaceDead)
		require.Len(t, f.voters('b'), 3)
		f.start("ad")
		f.supervise("ad")
		f.settle()
	})
}

func TestMovingToNames(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		for i, name := range "abc" {
			c := f.config(name)
			c.Naming, c.ID, c.Peers = replicated.Naming{}, machine.NodeID(i+1), replicated.Peers{1: "a1:1", 2: "b2:1", 3: "c3:1"}
			c.PeersAreHints = true // the fleet changes the addresses
			require.NoError(t, f.try(name, c))
		}
		f.settle()
		early := f.config('x')
		early.Naming.Founders = []string{"x"}
		require.ErrorContains(t, f.try('x', early), "may have data, but has no name")
		for i, name := range "abc" {
			f.stop(string(name))
			f.start(string(name))
			f.settle()
			require.EqualValues(t, i+1, f.status(name).ID)
		}
		f.wipe("b")
		f.start("bd")
		f.settle()
	})
}

func TestWrongNames(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.start("abc")
		f.settle()
		twin := f.config('x')
		twin.Naming.Name = "a"
		require.ErrorContains(t, f.try('x', twin), `both named "a"`)
		f.settle()

		f.stop("b")
		renamed := f.config('b')
		renamed.Naming.Name = "y"
		require.ErrorIs(t, f.try('b', renamed), host.ErrIdentity)
	})
}

func TestAnExpiryIsAnnounced(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		issue := testca.New(t)
		f.setAdmin(issue("tenet/admin", true))
		problems := func() string { return strings.Join(f.status('a').Problems(), "; ") }
		var current atomic.Pointer[transport.TLS]
		current.Store(issue("tenet/peer", true))
		f.template.TLS = &transport.TLS{Load: func() (tls.Certificate, *x509.CertPool, error) { return current.Load().Load() }}
		f.template.Naming.Founders = []string{"a"}
		f.start("a")
		f.supervise("a")
		require.Empty(t, problems())
		end := f.status('a').CertificateExpires
		f.stop("a")

		time.Sleep(time.Until(end) - time.Minute) // virtual
		f.start("a")
		require.Contains(t, problems(), "certificate expires at 2001-01-01")
		f.await("it has expired", 2*time.Minute, func() bool { return strings.Contains(problems(), "certificate expired") })
		f.supervise("a")
		current.Store(issue("tenet/peer", true))
		f.await("the renewal is noticed", time.Minute, func() bool { return problems() == "" })
	})
}

func TestInvalidConfigurations(t *testing.T) {
	for want, change := range map[string]func(*replicated.Config){
		"-advertise":      func(c *replicated.Config) { c.Listen = "0.0.0.0:1" },
		"different names": func(c *replicated.Config) { c.Naming.Founders = []string{"a", "a"} },
		"1 to 253":        func(c *replicated.Config) { c.Naming.Name = strings.Repeat("a", 254) },
		"0 seeds":         func(c *replicated.Config) { c.Naming.Seeds = nil },
		"a seed is":       func(c *replicated.Config) { c.Naming.Seeds = []string{"all"} },
		"takes no ID":     func(c *replicated.Config) { c.ID = 1 },
		"CommitDelay":     func(c *replicated.Config) { c.CommitDelay = -1 },
	} {
		withFleet(t, func(t *testing.T, f *fleet) {
			c := f.config('a')
			change(&c)
			require.ErrorContains(t, f.try('a', c), want)
		})
	}
}

// stopAtIdentity is a data directory that calls stop when it gets an identity.
type stopAtIdentity struct {
	disk.Folder
	stop func()
}

func (s stopAtIdentity) Rename(from, to string) error {
	if to == "IDENTITY" {
		s.stop()
	}
	return s.Folder.Rename(from, to)
}

func TestAnInterruptedFoundingResumes(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f.each("abc", func(name rune) {
			c := f.config(name)
			c.Folder = stopAtIdentity{c.Folder, cancel}
			_, err := replicated.Start(ctx, new(counter), c)
			assert.ErrorIs(t, err, context.Canceled)
		})
		f.start("abc")
		f.settle()
	})
}

// removeD leaves the founders running, and the disk of a removed node d.
func (f *fleet) removeD() disk.Folder {
	f.template.ReplaceDead = 3 * time.Second
	f.start("abcd")
	f.settle()
	require.NoError(f.t, f.nodes['d'].Compact())
	f.await("d has a snapshot", time.Minute, func() bool { return f.status('d').Snapshot > 0 })
	f.crash("d")
	f.settle()
	return f.disks['d'].Folder()
}

func TestARemovedNodeKeepsTheApplicationsFiles(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		folder, files := f.removeD(), []string{"app.db", "NODE", "PEERS.json"}
		for _, name := range files {
			require.NoError(t, metafile.WritePlain(folder, name, nil))
		}
		f.start("d")
		f.supervise("d")
		f.settle()
		names, err := folder.Names()
		require.NoError(t, err)
		require.Subset(t, names, files)
	})
}

func TestErasingKnowsAllFilesOfANode(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		folder := f.removeD()
		require.NoError(t, datadir.Erase(folder))
		names, err := folder.Names()
		require.NoError(t, err)
		require.Equal(t, []string{datadir.ErasedFile}, names)
		require.NoError(t, folder.Remove("log"), "it is empty")
		subs, err := folder.Subs()
		require.NoError(t, err)
		require.Equal(t, []string{"roster"}, subs)
	})
}

// keepsIdentity is a data directory that cannot remove its identity.
type keepsIdentity struct{ disk.Folder }

func (k keepsIdentity) Remove(name string) error {
	if name == "IDENTITY" {
		return fs.ErrPermission
	}
	return k.Folder.Remove(name)
}

func TestAnInterruptedErasureSparesARestoredNode(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		folder := f.removeD()
		var backup bytes.Buffer
		require.NoError(t, f.nodes['a'].Backup(t.Context(), &backup))
		c := f.config('d')
		c.Folder = keepsIdentity{c.Folder}
		require.ErrorIs(t, f.try('d', c), fs.ErrPermission)
		f.wipe("abc")

		require.NoError(t, datadir.Erase(folder))
		c = f.config('d')
		c.Naming, c.ID, c.Peers = replicated.Naming{}, 1, replicated.Peers{1: c.Listen}
		require.NoError(t, replicated.Restore(c, &backup))
		f.start("abcd")
		f.settle()
	})
}

func TestTwoClustersPartOnceTheSeedsAreCorrected(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		config := func(name rune, founder string, seeds string) replicated.Config {
			c := f.config(name)
			c.Network, c.Naming.Founders, c.Naming.Seeds = f.net.Host(f.hosts[name]), []string{founder}, nil
			for _, seed := range seeds {
				c.Naming.Seeds = append(c.Naming.Seeds, f.hosts[seed]+":1")
			}
			return c
		}
		start := func(name rune, founder string, seeds string) {
			require.NoError(t, f.try(name, config(name, founder, seeds)))
			f.supervise(string(name))
		}
		reports := func(name rune) bool {
			return strings.Contains(strings.Join(f.status(name).Warnings, ""), "different clusters")
		}
		start('x', "x", "x")
		f.initOnce() // at the first host in the alphabet
		start('a', "a", "a")
		start('b', "a", "a")

		f.stop("b")
		start('b', "a", "ax")
		time.Sleep(15 * time.Second) // virtual: addresses spread
		require.True(t, reports('b') && reports('x'))
		f.supervise("abx")
		f.stop("b")
		start('b', "a", "a")
		f.await("the reports end", time.Minute, func() bool { return !reports('a') && !reports('b') && !reports('x') })
	})
}
