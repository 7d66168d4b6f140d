// The simulation runs one goroutine at a time, so the race detector can find little in it. With all
// seeds, it would need more than 8 GB and 20 minutes.

//go:build extended && !race

package simulation

const (
	defaultSeeds   = 400
	boundaryStride = 1
)
