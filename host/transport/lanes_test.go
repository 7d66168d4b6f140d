package transport

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// paired is a multiplexer with two channels in each lane. Channel 0 has no lane.
type paired struct{ Handler }

func (paired) Lane(channel uint64) (uint64, bool) { return channel / 2, channel != 0 }

// startPaired starts node 1 with lanes, and a slow link to node 2.
func (c *cluster) startPaired(v versions) *Transport {
	c.versions = v
	c.run(c.config(2))
	config := c.config(1)
	config.Handler = paired{config.Handler}
	sender := c.run(config)
	time.Sleep(2 * mostBackOff)
	c.net.Slow(host(1), host(2), 70_000)
	return sender
}

func TestOnlyOtherLanesOvertakeALargeMessage(t *testing.T) {
	for name, test := range map[string]struct {
		peer         versions
		large, small uint64 // channels
		overtakes    bool
	}{
		"another lane":   {ours, 2, 4, true},
		"the same lane":  {ours, 2, 3, false},
		"no lane":        {ours, 0, 4, false},
		"behind a guard": {asGuarded, 2, 4, false},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				sender := c.startPaired(test.peer)
				sender.Send(2, test.large, large(200_000))
				time.Sleep(time.Second)
				sender.Send(2, test.small, text("small"))
				time.Sleep(500 * time.Millisecond)
				want := []string{fmt.Sprintf("1 on %d: %s", test.large, large(200_000)), fmt.Sprintf("1 on %d: small", test.small)}
				if test.overtakes {
					require.Equal(t, want[1:], c.received(2))
					want = want[:1]
				}
				time.Sleep(2 * time.Second)
				require.Equal(t, want, c.received(2))
			})
		})
	}
}

func TestFragmentsEndWithTheirConnection(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		sender := c.startPaired(ours)
		sender.Send(2, 2, large(500_000))
		time.Sleep(time.Second)
		c.net.Reset(host(1), host(2))
		time.Sleep(2 * mostBackOff)
		sender.Send(2, 2, large(50_000))
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"1 on 2: " + string(large(50_000))}, c.received(2))
		require.Zero(t, sender.Stats()[2].Queued)
		require.EqualValues(t, 1, sender.Stats()[2].Dropped)
	})
}

func TestLanesKeepTheirOrderAndTheLimits(t *testing.T) {
	random, q := rand.New(rand.NewPCG(1, 2)), newQueue(nil, 1<<20)
	defer q.openLanes(paired{}, &window{size: minWindow})()
	var want, got [3 * maxLanes][]string
	handle := reassembling(func(b []byte) error {
		got[b[0]/2] = append(got[b[0]/2], string(b[1:]))
		return nil
	})
	write := func() bool {
		frames := q.next()
		r := newFrameReader(strings.NewReader(string(frames)))
		for payload, err := r.next(); err == nil; payload, err = r.next() {
			require.NoError(t, handle(payload))
		}
		q.written(true)
		require.Zero(t, q.unaccounted())
		return frames != nil
	}
	for i := range 300 {
		channel, size := 2+random.IntN(2*len(want)-2), 1<<random.IntN(16)
		if i == 100 {
			size = q.limit + 1
		}
		m := text(fmt.Sprint(i)) + large(size)
		q.add(uint64(channel), m)
		want[channel/2] = append(want[channel/2], string(m))
		if random.IntN(2) == 0 {
			write()
		}
	}
	require.Greater(t, len(q.lanes.waiting), maxLanes)
	for write() {
		require.LessOrEqual(t, q.counted(), q.limit)
	}
	require.EqualValues(t, 300, q.sent)
	require.Equal(t, want, got)
	require.Zero(t, q.size)
	require.Zero(t, q.oversized)
}

func TestInvalidFragmentsAreRefused(t *testing.T) {
	handle := reassembling(nil)
	fragment := func(lane uint64) []byte { return appendFragment(nil, lane, false, []byte("x"))[headerSize:] }
	for lane := range uint64(maxLanes) {
		require.NoError(t, handle(fragment(lane)))
	}
	require.ErrorContains(t, handle(fragment(maxLanes)), "messages at a time")
	require.ErrorContains(t, handle([]byte(fragmentTag)), "invalid fragment")
}

// FuzzFragments bypasses the checksums, which stop most inputs of FuzzConnection.
func FuzzFragments(f *testing.F) {
	f.Add("\x01\x00\x03mes|\x02\x01\x01x|\x01\x01\x04sage")
	f.Fuzz(func(t *testing.T, fragments string) {
		delivered := 0
		handle := reassembling(func(b []byte) error {
			delivered += len(b)
			return nil
		})
		for fragment := range strings.SplitSeq(fragments, "|") {
			if handle([]byte(fragmentTag+fragment)) != nil {
				break
			}
		}
		require.LessOrEqual(t, delivered, len(fragments))
	})
}
