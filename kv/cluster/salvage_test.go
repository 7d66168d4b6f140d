//go:build extended

package cluster

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func withQuorums(replicas, quorum int, sloppy bool) func(*Config) {
	return func(c *Config) {
		slowPaced(c)
		c.Eventual.Partitions = 128 // so that the strays own some of them alone, whatever their IDs
		c.Eventual.Replicas, c.Eventual.Sloppy = replicas, sloppy
		c.Eventual.ReadQuorum, c.Eventual.WriteQuorum = quorum, quorum
	}
}

// writeSome tries to write eventual keys at node 4, and returns those that it acknowledges.
func (f *fleet) writeSome(prefix string, count int) (keys []string) {
	for i := range count {
		key := fmt.Sprint(prefix, i)
		if f.at(4).Weak(kv.Eventual).Write(within(f.t, 300*time.Millisecond), kv.Write{Key: key, Value: "v"}) == nil {
			keys = append(keys, key)
		}
	}
	require.NotEmpty(f.t, keys)
	return keys
}

// replacements returns writes whose contexts are from node 4, and stand for its other writes too.
func (f *fleet) replacements() (writes []kv.Write) {
	for _, key := range f.writeSome("moved", 160) {
		found, err := f.at(4).Weak(kv.Eventual).Read(within(f.t, time.Second), key)
		require.NoError(f.t, err)
		writes = append(writes, kv.Write{Key: key, Value: "new", Context: found.Context})
	}
	return writes
}

// replace makes writes at a member, and returns those that it has not acknowledged.
func (f *fleet) replace(writes []kv.Write) []kv.Write {
	return slices.DeleteFunc(writes, func(w kv.Write) bool {
		return f.at(1).Weak(kv.Eventual).Write(within(f.t, 300*time.Millisecond), w) == nil
	})
}

// removeHosts does what an operator does.
func (f *fleet) removeHosts(hosts ...machine.NodeID) {
	f.t.Helper()
	stay, err := f.at(1).Members(within(f.t, time.Minute))
	require.NoError(f.t, err)
	for _, host := range hosts {
		stay = slices.DeleteFunc(stay, func(m Member) bool { return m.ID == f.at(host).id })
	}
	require.NoError(f.t, f.at(1).Change(within(f.t, 3*time.Minute), stay...))
	f.awaitRemoval(hosts...)
}

// missingKeys returns those of some eventual keys that the members do not have.
func (f *fleet) missingKeys(keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		return len(siblings(within(f.t, time.Minute), f.t, f.at(2), kv.Eventual, key)) > 0
	})
}

// openHost runs a node's host without its groups.
func (f *fleet) openHost(host, id machine.NodeID, disk *disktest.Disk) *replicated.Server {
	c := f.namedConfig(host).Config
	c.Naming, c.Application, c.Folder = replicated.Naming{}, "kv/shard", disk.Folder()
	c.ID, c.Peers = id, map[machine.NodeID]string{id: f.address(host), f.at(1).id: f.address(1)}
	server, err := replicated.Open(c)
	require.NoError(f.t, err)
	return server
}

// keysAside recovers the files that a node has set aside, and returns those of some eventual
// keys that have their value there.
func (f *fleet) keysAside(host, id machine.NodeID, keys []string) (kept []string) {
	f.t.Helper()
	files, err := corrupt.Read(f.disks[host].Folder())
	require.NoError(f.t, err)
	aside := corrupt.Image{}
	for path, content := range files {
		if suffix := regexp.MustCompile(`\.\d+\.aside$`).FindString(path); suffix != "" {
			aside[strings.TrimSuffix(path, suffix)] = content
		}
	}
	if len(aside) == 0 {
		return nil
	}
	disk := disktest.New(1)
	require.NoError(f.t, aside.Write(disk.Folder()))

	const spare = 9 // a host that reaches nobody
	f.between([]machine.NodeID{spare}, f.net.Cut)
	server := f.openHost(spare, id, disk)
	defer func() { require.NoError(f.t, server.Close()) }()
	c := f.namedConfig(host)
	c.Eventual.ReadQuorum, c.Eventual.WriteQuorum, c.Eventual.Sloppy = 1, 1, true
	store, err := eventual.Start(server.Host(), c.eventual())
	require.NoError(f.t, err)
	defer store.Close()
	time.Sleep(10 * time.Second) // virtual, until all owners are suspected
	for _, key := range keys {
		found, err := store.Read(within(f.t, time.Minute), key)
		require.NoError(f.t, err)
		if slices.Contains(found.Values, "v") {
			kept = append(kept, key)
		}
	}
	return kept
}

// runUnaware runs the eventual keys of a node as if it had not learned of its removal.
func (f *fleet) runUnaware(host, id machine.NodeID, while func(*eventual.Store)) {
	server := f.openHost(host, id, f.disks[host])
	defer func() { require.NoError(f.t, server.Close()) }()
	c := f.namedConfig(host)
	store, err := eventual.StartInCluster(private.Key{}, server.Host(), c.eventual())
	require.NoError(f.t, err)
	defer store.Close()
	while(store)
}

func TestARemovedNodeKeepsWhatASalvageHasCovered(t *testing.T) {
	for story, c := range map[string]struct {
		configure func(*Config)
		strays    []machine.NodeID
		unaware   bool
	}{
		"one copy":                        {withQuorums(1, 1, true), []machine.NodeID{4}, false},
		"two copies, sloppy":              {withQuorums(2, 1, true), []machine.NodeID{4, 5}, false},
		"two copies, strict":              {withQuorums(2, 1, false), []machine.NodeID{4, 5}, false},
		"a whole default quorum":          {withQuorums(3, 2, false), []machine.NodeID{4, 5}, false},
		"it hands off before it restarts": {withQuorums(1, 1, true), []machine.NodeID{4}, true},
	} {
		t.Run(story, func(t *testing.T) {
			withStrays(t, c.configure, c.strays, func(t *testing.T, f *fleet) {
				ids := map[machine.NodeID]machine.NodeID{}
				for _, host := range c.strays {
					ids[host] = f.at(host).id
				}
				acknowledged := f.writeSome("w/", 60)
				refused := f.replace(f.replacements())
				f.removeHosts(c.strays...)
				require.Empty(t, f.replace(refused))
				time.Sleep(time.Minute) // virtual, for a salvage of tombstones

				if c.unaware {
					f.kill(4)
					f.heal(4)
					f.runUnaware(4, ids[4], func(s *eventual.Store) {
						until(t, "it has handed off its keys", func() bool {
							left, err := s.HasLeft(t.Context())
							return err == nil && left
						})
					})
				} else {
					f.heal(c.strays...)
					f.stopRemoved(c.strays...)
				}
				f.launch(c.strays...)
				f.converge()
				missing := f.missingKeys(acknowledged)
				require.NotEmpty(t, missing, "no salvage has covered a write")
				var kept []string
				for _, host := range c.strays {
					kept = append(kept, f.keysAside(host, ids[host], missing)...)
				}
				require.Subset(t, kept, missing)
			})
		})
	}
}

// A salvage copies from the survivors first, and one of them has each write of a majority.
func TestAtTheDefaultsAReplacedValueLeavesNoFiles(t *testing.T) {
	for story, tell := range map[string]func(*fleet){
		"it restarts": func(f *fleet) {
			f.kill(4)
			f.heal(4)
			f.launch(4)
		},
		"it returns two rings later": func(f *fleet) {
			f.launch(5)
			until(f.t, "node 5 has keys", func() bool { return f.at(1).eventual.RingHas(f.at(5).id) })
			time.Sleep(time.Minute) // virtual
			id := f.at(4).id
			f.kill(4)
			f.heal(4)
			// It stops as soon as it has another ring, which is before any handoff.
			f.runUnaware(4, id, func(s *eventual.Store) {
				for began := time.Now(); s.InRing() && time.Since(began) < 3*time.Second; {
					time.Sleep(time.Millisecond) // virtual
				}
				time.Sleep(20 * time.Millisecond) // virtual, until that ring is durable
			})
			f.launch(4)
		},
	} {
		t.Run(story, func(t *testing.T) {
			withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
				f.launch(4)
				f.converge()
				want := weakKeys{}
				want.put(f, 4, "old")
				f.requireWeak(want)
				f.between([]machine.NodeID{4}, f.net.Cut)
				f.removeHosts(4)
				for key := range want {
					f.writeWeak(1, kv.Write{Key: key, Delete: true, Blind: true})
					delete(want, key)
				}
				time.Sleep(time.Minute) // virtual, until the members have dropped their tombstones
				tell(f)
				f.requireWeak(want)
			})
		})
	}
}

// A founder stays a member, and must not wait for the copy that it keeps.
func TestAnAbsentFounderOwnsKeysAgain(t *testing.T) {
	configure := func(c *Config) {
		alwaysWritable(c)
		c.Eventual.Replicas = 2
	}
	withFleet(t, configure, func(t *testing.T, f *fleet) {
		want := weakKeys{}
		want.put(f, 3, "deleted")
		f.requireWeak(want)
		id := f.at(3).id
		f.kill(3)
		until(t, "it is out of the ring", func() bool { return !f.at(1).eventual.RingHas(id) })
		for key := range want {
			f.writeWeak(1, kv.Write{Key: key, Delete: true, Blind: true})
			delete(want, key)
		}
		time.Sleep(time.Minute) // virtual, until the members have dropped their tombstones
		f.launch(3)
		until(t, "it is in the ring", func() bool { return f.at(1).eventual.RingHas(id) })
		f.requireWeak(want)
	})
}

// No salvage gives up a node that is in contact, so its outdated values need no explanation.
func TestAGracefulLeaverKeepsNoReplacedValues(t *testing.T) {
	withFleet(t, alwaysWritable, func(t *testing.T, f *fleet) {
		f.launch(4)
		f.converge()
		want := weakKeys{}
		want.put(f, 4, "before leaving")
		f.stop(4)
		want.put(f, 1, "before leaving")
		f.launch(4)
		f.requireWeak(want)
	})
}
