// Package tradeoff plots detection time against mistake rate, for applications
// that need to choose a failure detector's settings. It runs each method of
// package estimate with many thresholds over the arrival times of heartbeats.
//
//	traces, err := tradeoff.ReadCSV(file)
//	curves, err := tradeoff.Compare(ctx, traces, tradeoff.Options{})
//	err = tradeoff.WriteSVG(out, curves, tradeoff.Picture{})
//
// All nodes of a trace must have been up throughout. [Network] generates
// traces. The command tenet detector plot wraps this package.
package tradeoff
