//go:build extended

package detector

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestAGreetingChangesNoStateInASmallGroup(t *testing.T) {
	p := prober(t, whole, Config{})
	before := p.AppendTo(nil)
	require.Len(t, give(p, time.Second, machine.Request{ID: 1, Op: greeting{99}}).Sends, 1)
	require.Equal(t, before, p.AppendTo(nil))
}

// The spec covers small groups, and has no step that forgets.
func TestOnlyALargeGroupForgets(t *testing.T) {
	_, err := New(Config{MaxDeparted: whole - 1})
	require.ErrorContains(t, err, "MaxDeparted")
	for size, kept := range map[int]int{whole: whole, 2 * whole: whole + 1} {
		p := prober(t, size, Config{MaxDeparted: whole})
		var deaths Tell
		for _, m := range p.Members()[1:] {
			deaths.News = append(deaths.News, News{Member: Member{m.ID, first, Dead}})
		}
		give(p, 0, machine.Receive{From: 2, Message: deaths})
		give(p, time.Second, machine.Fire{Timer: ProbeTimer{}})
		require.Len(t, p.Members(), kept)
		give(p, time.Second, machine.Receive{From: 2, Message: deaths})
		require.Len(t, p.Members(), kept, "stale deaths add no members")
	}
}

// Of 1,000 members, all but a few have left.
func TestDepartedMembersDoNotCrowdOutTheOthers(t *testing.T) {
	p := prober(t, 1000, Config{})
	var news Tell
	for _, m := range p.Members()[4:] {
		news.News = append(news.News, News{Member: Member{m.ID, first, Left}})
	}
	news.News = append(news.News, News{Member: Member{4, first, Dead}})
	give(p, 0, machine.Receive{From: 2, Message: news})
	for now := time.Second; now < time.Minute; now += time.Second {
		alive := p.pick(now, fanout, func(e *entry) bool { return e.status == Alive && e.id != p.id })
		require.ElementsMatch(t, []machine.NodeID{2, 3}, alive, "as relays, and as targets of gossip")
		require.Equal(t, []machine.NodeID{4}, p.lost(now), "it may only be partitioned")
	}
}
