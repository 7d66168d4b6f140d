// Package scaletest has the models, properties and injected bugs of the
// autoscaler, for protocol authors; applications use
// [github.com/tenet-go/tenet/scale].
//
// The models run the real scale.Policy and check it against
// spec/scale/Scale.tla. A simulation adds days of random load, with gaps in the
// metrics and restarts.
//
// [Evidence] returns everything that tenet verify checks.
package scaletest
