package scale_test

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/scale"
)

func Example() {
	policy := scale.New(100, 1, 50) // 100 requests per second per replica, 1 to 50 replicas
	policy.Down.Window = 2 * time.Minute

	var history scale.History
	now, replicas := time.Now(), 2
	for _, load := range []float64{210, 950, 950, 300, 300} {
		now = now.Add(time.Minute)
		history = append(policy.Trim(history), scale.Sample{At: now, Replicas: replicas, Load: load})
		decision := policy.Decide(now, history)
		replicas = decision.Replicas
		fmt.Println(decision.Why)
	}
	// Output:
	// Stay at 2, because a load of 210 is within tolerance at 100 per replica.
	// Go from 2 to 6, because the load calls for 10, but the scale-up rate limit does not allow that yet.
	// Go from 6 to 10, because a load of 950 needs that many at 100 per replica.
	// Stay at 10, because a sample in the last 2m0s does not allow fewer.
	// Go from 10 to 3, because a load of 300 needs that many at 100 per replica.
}

func ExamplePolicy_Decide() {
	var history scale.History
	now := time.Now()

	policy := scale.New(70, 1, 50) // a load of 70 each, on 1 to 50 replicas

	sample := scale.Sample{At: now, Replicas: 4, Load: 410}
	history = append(policy.Trim(history), sample)
	decision := policy.Decide(now, history)
	fmt.Println(decision.Replicas)
	// Output: 6
}
