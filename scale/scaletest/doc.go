// Package scaletest explores the real [scale.Policy], and holds it to
// spec/scale/Scale.tla.
//
//   - scaler.go: a loop that samples and decides, as a machine;
//   - platform.go: the service that it scales, and the properties;
//   - simulation.go: days of drawn loads, with gaps and restarts;
//   - evidence.go: the models, the refinement map and the planted bugs.
package scaletest
