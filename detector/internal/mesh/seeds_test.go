package mesh

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTheOnlySeedIsReadyOnlyWithItsCluster(t *testing.T) {
	stops := map[string]func(w *world, seed *process){
		"leaves": func(w *world, seed *process) {
			w.call(seed, seed.Leave)
			w.run(2 * time.Second)
		},
		"is killed":   (*world).kill,
		"loses power": (*world).powerOff,
	}
	for name, stop := range stops {
		for _, size := range []int{2, 5, 20} {
			for _, down := range []time.Duration{3 * time.Second, 50 * time.Second} {
				w := newWorld(t, size)
				w.run(10 * time.Second)
				stop(w, w.at["m0"])
				w.run(down)
				seed := w.join("m0")
				for begun := w.now; !seed.Ready(); w.run(10 * time.Millisecond) {
					require.Less(t, w.now-begun, time.Minute)
				}
				require.Len(t, seed.Members(), size, "the seed %s, and is down for %v", name, down)
			}
		}
	}
}

func TestASeedThatStaysAwayIsGreetedRarely(t *testing.T) {
	const members = 3
	w := newWorld(t, members+1)
	w.run(10 * time.Second)
	seed := w.at["m0"]
	w.call(seed, seed.Leave)
	w.run(2 * time.Second)
	w.powerOff(seed)
	w.at["m0"] = &process{} // so that cut sees the packets
	sent := 0
	w.cut = func(_, to string) bool {
		if to == "m0" {
			sent++
		}
		return to == "m0"
	}
	w.run(recallIntervals * time.Second)

	sent = 0
	const rounds = 10
	w.run(rounds * reseedIntervals * time.Second)
	require.Positive(t, sent)
	require.LessOrEqual(t, sent, members*(rounds+1)*maxAttempts)

	w.cut = nil
	w.join("m0")
	w.converge(2 * reseedIntervals * time.Second)
}
