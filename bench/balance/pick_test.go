package balance

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/balancer"

	"github.com/tenet-go/tenet/balance"
)

// timed returns the nanoseconds of a call in the median batch, and in the fastest
// one, which other work on the machine has disturbed least.
func timed(call func(i int)) string {
	const batch = 1000
	times := make([]time.Duration, 1001)
	for k := range times {
		start := time.Now()
		for i := range batch {
			call(k*batch + i)
		}
		times[k] = time.Since(start) / batch
	}
	slices.Sort(times)
	return fmt.Sprintf("%d (%d)", times[len(times)/2], times[0])
}

// TestPick measures the time of a pick. It omits three slower cases.
// WeightedRoundRobin scans all backends during slow start, or if the weights sum
// to more than 1,024. Every policy reads the clock while a backend is ejected or
// in slow start. BoundedHash walks the ring when backends are full.
func TestPick(t *testing.T) {
	if !*report {
		t.Skip("run.sh measures")
	}
	var keys [1 << 14]string
	for i := range keys {
		keys[i] = "user" + strconv.Itoa(i)
	}
	ctx := t.Context()
	fmt.Println("| ns | pick, 10 backends | pick, 100 | pick, 10 with weights | pick and done, 10 | pick and done, 100 | the same, 10, in each of 2 goroutines | allocations |")
	fmt.Println("|---|--:|--:|--:|--:|--:|--:|--:|")
	row := func(name string, picker func(backends, weights int, ends bool) func(int)) {
		shared := picker(10, 1, true)
		var other sync.WaitGroup
		start := time.Now()
		const calls = 1_000_000
		for range 2 {
			other.Go(func() {
				for i := range calls {
					shared(i)
				}
			})
		}
		other.Wait()
		contended := time.Since(start) / calls
		fmt.Printf("| %s | %s | %s | %s | %s | %s | %d | %v |\n", name,
			timed(picker(10, 1, false)), timed(picker(100, 1, false)), timed(picker(10, 4, false)),
			timed(shared), timed(picker(100, 1, true)), contended, testing.AllocsPerRun(100, func() { shared(0) }))
	}
	for policy := range balance.Maglev + 1 {
		row(policy.String(), func(backends, weights int, ends bool) func(int) {
			all := balance.Backends(keys[:backends]...)
			for i := range all {
				all[i].Weight = uint8(1 + i%weights)
			}
			pool := balance.New(all, policy)
			return func(i int) {
				if policy.Keyed() {
					if _, done := pool.PickKey(keys[i%len(keys)]); ends {
						done(nil)
					}
				} else if _, done := pool.Pick(ctx); ends {
					done(nil)
				}
			}
		})
	}
	for _, name := range []string{"round_robin", "least_request_experimental"} {
		row("grpc-go "+name, func(backends, _ int, ends bool) func(int) {
			picker := newChannel(t, name, "{}", backends).picker
			return func(int) {
				if r, _ := picker.Pick(balancer.PickInfo{Ctx: ctx}); ends && r.Done != nil {
					r.Done(balancer.DoneInfo{})
				}
			}
		})
	}
	start := time.Now()
	fmt.Printf("\nReading the clock takes %s ns.\n", timed(func(int) { _ = time.Since(start) }))
}
