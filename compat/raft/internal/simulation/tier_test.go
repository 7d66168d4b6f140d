//go:build !extended || race

package simulation

const (
	defaultSeeds = 20
	// boundaryStride is the distance between the boundaries that a story tries.
	boundaryStride = 199
)
