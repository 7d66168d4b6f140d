//go:build extended

package roster_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

// copyTo gives another fleet copies of the disks of some nodes.
func (f *fleet) copyTo(other *fleet, names string) {
	synctest.Wait() // so that no node is writing
	for _, name := range names {
		image, err := corrupt.Read(f.disks[name].Folder())
		require.NoError(f.t, err)
		other.disks[name] = disktest.New(1)
		require.NoError(f.t, image.Write(other.disks[name].Folder()))
	}
}

func TestACopyDoesNotTakeThePlaceOfASilentOriginal(t *testing.T) {
	for _, c := range []struct{ copies, silent string }{{"abc", "a"}, {"a", "a"}, {"a", "abc"}} {
		withFleet(t, func(t *testing.T, f *fleet) {
			f.start("abc")
			f.settle()
			staging := f.neighbor()
			f.copyTo(staging, c.copies)
			homes := maps.Clone(f.hosts)
			f.stop(c.silent)

			// The originals return while the copy waits.
			returned := make(chan struct{})
			time.AfterFunc(10*time.Second, func() {
				defer close(returned)
				f.each(c.silent, func(name rune) { assert.NoError(t, f.startAt(name, homes[name])) })
			})
			staging.each(c.copies, func(name rune) {
				want := "is a clone"
				if name == 'a' {
					want = "may be a copy"
				}
				assert.ErrorContains(t, staging.try(name, staging.config(name)), want)
			})
			<-returned
			f.settle()
		})
	}
}

func TestAClusterMovesToNewAddressesAndSeeds(t *testing.T) {
	moves := map[string]func(from, to *fleet){
		"as a whole": func(from, to *fleet) {
			from.stop("abc")
			to.start("abc")
		},
		"one at a time, with a member among the new seeds": func(from, to *fleet) {
			to.lookup = func() ([]string, error) {
				return slices.AppendSeq(slices.Collect(maps.Values(to.hosts)), maps.Values(from.hosts)), nil
			}
			for _, name := range []string{"a", "b", "c"} {
				from.stop(name)
				to.start(name)
				to.supervise(name)
			}
		},
	}
	for name, move := range moves {
		t.Run(name, func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.start("abc")
				f.settle()
				moved := f.neighbor()
				defer moved.stopAll()
				moved.disks = f.disks
				moved.count = f.count
				move(f, moved)

				// A node that has arrived needs no other at its next start.
				moved.stop("abc")
				moved.start("a")
				moved.start("bcd")
				moved.settle()
			})
		})
	}
}

func TestAFounderThatIsItsOwnSeedGetsANewAddress(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.template.Naming.Seeds = []string{"first:1"}
		f.growFromFirst()
		f.stop("a")

		f.template.Naming.Seeds = []string{"second:1"}
		f.listHosts("second")
		require.NoError(t, f.startAt('a', "second"))
		f.settle()
	})
}

func TestAJoinerWhoseSeedsMixNamesAndAddresses(t *testing.T) {
	// The name "one" stands for a's host, and "self" for the joiner's.
	layouts := [][]string{
		{"one"}, {"one", "a"}, {"one", "a", "self"}, {"one", "a", "self", "joiner"},
		{"one", "self", "joiner"}, {"one", "self", "silent"}, {"one", "a", "b", "silent", "joiner"},
	}
	for _, layout := range layouts {
		t.Run(strings.Join(layout, ","), func(t *testing.T) {
			withFleet(t, func(t *testing.T, f *fleet) {
				f.each("abc", func(name rune) { assert.NoError(t, f.startAt(name, string(name))) })
				f.settle()
				f.net.Name("one", "a")
				f.net.Name("self", "joiner")

				other := f.neighbor()
				defer other.stopAll()
				other.listHosts(layout...)
				require.NoError(t, other.startAt('d', "joiner"))
				other.supervise("d")
				require.Len(t, other.voters('d'), 4)
			})
		})
	}
}
