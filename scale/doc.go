// Package scale is an autoscaling policy, for applications. It decides how many
// replicas a service needs, and explains each decision.
//
//	policy := scale.New(70, 1, 50) // target load of 70 per replica, 1 to 50 replicas
//	history = append(policy.Trim(history), scale.Sample{At: now, Replicas: 4, Load: 410})
//	decision := policy.Decide(now, history)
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
package scale
