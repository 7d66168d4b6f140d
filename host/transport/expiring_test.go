package transport

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/deadline"
)

func TestOnlyMessagesThatHaveNotBegunExpire(t *testing.T) {
	for name, peer := range map[string]versions{"in a lane": ours, "without lanes": asGuarded} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				sender := c.startPaired(peer)
				soon := time.Now().Add(time.Second)
				sender.Send(2, 2, deadline.Expiring{Data: "begun" + large(500_000), At: soon})
				sender.Send(2, 2, deadline.Expiring{Data: repeated{large(500_000)}, At: soon})
				sender.Send(2, 2, deadline.Expiring{Data: large(500_000), At: soon, Instead: text("instead")})
				sender.Send(2, 2, deadline.Expiring{Data: text("patient"), At: soon.Add(time.Minute)})
				sender.Send(2, 2, deadline.Expiring{Data: text("no deadline")})
				time.Sleep(10 * time.Second)
				sender.Send(2, 2, repeated{"a copy"})
				time.Sleep(time.Second)

				want := []string{"begun" + string(large(500_000)), "instead", "patient", "no deadline", "a copy"}
				for i := range want {
					want[i] = "1 on 2: " + want[i]
				}
				require.Equal(t, want, c.received(2))
				require.Zero(t, sender.Stats()[2].Queued)
				require.EqualValues(t, 2, sender.Stats()[2].Dropped)
			})
		})
	}
}

func TestExpiryKeepsTheOrderAndTheAccounts(t *testing.T) {
	random, q := rand.New(rand.NewPCG(1, 2)), newQueue(nil, 1<<20)
	defer q.openLanes(paired{}, &window{size: minWindow})()
	var want, got [2 * maxLanes][]string // by lane; channel 0 has none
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
	past, future := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	for i := range 400 {
		lane, size := random.IntN(len(want)), 1<<random.IntN(15)
		kind := random.IntN(3)
		if i == 100 {
			size, kind = q.limit+1, 1
		}
		m, instead := text(fmt.Sprint(i))+large(size), text(fmt.Sprint("instead of ", i))
		switch kind {
		case 0:
			q.add(uint64(2*lane), deadline.Expiring{Data: m, At: future, Instead: instead})
			want[lane] = append(want[lane], string(m))
		case 1:
			q.add(uint64(2*lane), deadline.Expiring{Data: m, At: past, Instead: instead})
			want[lane] = append(want[lane], string(instead))
		case 2:
			q.add(uint64(2*lane), deadline.Expiring{Data: m, At: past})
		}
		if random.IntN(2) == 0 {
			write()
		}
	}
	for write() {
		require.LessOrEqual(t, q.counted(), q.limit)
	}
	require.Equal(t, want, got)
	require.Zero(t, q.size)
	require.Zero(t, q.oversized)
}
