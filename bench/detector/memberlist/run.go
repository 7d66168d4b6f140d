// Package memberlist runs groups of github.com/hashicorp/memberlist in virtual
// time, on a simulated network.
package memberlist

import (
	"io"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/detector/group"
)

// Run runs a group with the default configuration for local networks, changed by
// configure if it is not nil.
func Run(t *testing.T, s *group.Script, configure func(*memberlist.Config)) *group.Record {
	var record *group.Record
	synctest.Test(t, func(t *testing.T) { record = run(t, s, configure) })
	return record
}

func run(t *testing.T, s *group.Script, configure func(*memberlist.Config)) *group.Record {
	n := &network{begin: time.Now(), killed: s.Killed, rules: group.NewNetwork(s), record: group.NewRecord(s), transports: make([]*transport, s.Members)}
	members := make([]*memberlist.Memberlist, s.Members)
	var joined sync.WaitGroup
	for i := range members {
		// They start evenly in the first second, and ask the first one.
		time.Sleep(time.Until(n.begin.Add(time.Duration(i) * time.Second / time.Duration(s.Members))))
		c := memberlist.DefaultLANConfig()
		c.Name, c.Transport, c.LogOutput = strconv.Itoa(i), n.transport(i), io.Discard
		c.Events = &events{n, i}
		if configure != nil {
			configure(c)
		}
		m, err := memberlist.Create(c)
		require.NoError(t, err)
		members[i] = m
		if i > 0 {
			joined.Go(func() {
				for range 10 {
					if _, err := m.Join([]string{address((i - 1) / 2).String()}); err == nil {
						return
					}
				}
			})
		}
	}
	joined.Wait()
	for _, c := range n.rules.Crashes() {
		time.Sleep(time.Until(n.begin.Add(c.At)))
		n.mu.Lock()
		n.record.Crashed(n.now(), c.Member)
		n.mu.Unlock()
		require.NoError(t, members[c.Member].Shutdown())
	}
	time.Sleep(time.Until(n.begin.Add(s.End())))
	for _, m := range members {
		require.NoError(t, m.Shutdown())
	}
	time.Sleep(time.Minute) // probes that are under way end
	return n.record
}

// events tells the record what a member thinks.
type events struct {
	network *network
	member  int
}

func (e *events) note(node *memberlist.Node, dead bool) {
	of, err := strconv.Atoi(node.Name)
	if err != nil {
		panic(err) // the names are those of run
	}
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	if dead {
		e.network.record.Dead(e.network.now(), e.member, of)
	} else {
		e.network.record.Alive(e.member, of)
	}
}

func (e *events) NotifyJoin(node *memberlist.Node)  { e.note(node, false) }
func (e *events) NotifyLeave(node *memberlist.Node) { e.note(node, true) }
func (e *events) NotifyUpdate(*memberlist.Node)     {}
