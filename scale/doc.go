// Package scale is an autoscaler, for applications. It decides how many replicas
// a service needs, explains each decision, and can execute it.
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
// A [Loop] acts on the decisions: it samples the load, and starts, drains and
// stops replicas. Package [github.com/tenet-go/tenet/scale/simulate] replays a
// recorded load.
//
// # Rules
//
// The rules apply in this order, here with the defaults of [New]. The first
// three, stabilization and the rate limits are those of the HPA.
//
//   - Load: divide the load by the target, and round up.
//   - Tolerance: make no change while the load per replica is within 10% of the
//     target.
//   - Missing and starting replicas: when scaling up, both count as idle. When
//     scaling down, starting replicas are ignored, and those without a metric
//     count as being at the target, or at [Policy.Request] if that is higher.
//   - No ready replica: load that arrives while no replica reports scales up like
//     any other, and never down. The replicas that are starting count toward it.
//   - Stabilization: make the smallest change that any sample in the window
//     recommends. The window is 0 for scaling up, and 5 minutes for scaling
//     down.
//   - Failed scrapes: a sample without a load, such as NaN, recommends nothing.
//     It counts as a gap, which never blocks scaling up.
//   - Prediction: if enabled, run at least as many replicas as the forecast
//     needs.
//   - Incomplete data: do not scale down if there is no recent metric, if the
//     stabilization window has a gap of more than MaxAge (90 seconds) or
//     contains a scale-up, or while new replicas are starting (for at most 10
//     minutes).
//   - Rate limits: scale up by at most 100% or 4 replicas in 15 seconds,
//     whichever is more.
//   - Scale to zero: with Min 0, remove the last replica after 15 minutes
//     without load. Any load starts a replica again.
//   - Bounds: stay between Min and Max.
//
// [ExamplePolicy_Decide]: https://github.com/tenet-go/tenet/blob/main/scale/example_test.go
package scale
