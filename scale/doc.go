// Package scale is an autoscaling policy, for applications. It decides how many
// replicas a service needs, and explains each decision.
//
// Record a sample of the load at regular times, and ask for a decision:
//
//	import "github.com/tenet-go/tenet/scale"
//
//	policy := scale.New(70, 1, 50) // a load of 70 each, on 1 to 50 replicas
//
//	sample := scale.Sample{At: now, Replicas: 4, Load: 410}
//	history = append(policy.Trim(history), sample)
//	decision := policy.Decide(now, history)
//	fmt.Println(decision.Replicas) // 6
//
// The complete program is [ExamplePolicy_Decide].
//
// The rules are those of Kubernetes' horizontal pod autoscaler (HPA), plus
// prediction and scale to zero. Apart from prediction, they are modeled in
// spec/scale/Scale.tla.
//
// A decision is a pure function of the policy, the time and the samples. A
// scaler that stores its samples can therefore restart at any time, and any
// decision can be reproduced.
//
// The caller collects the metrics and starts the replicas. Package
// [github.com/tenet-go/tenet/scale/simulate] replays a recorded load.
//
// [ExamplePolicy_Decide]: https://github.com/tenet-go/tenet/blob/main/scale/example_test.go
package scale
