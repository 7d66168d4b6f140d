//go:build extended

package simulation

const (
	defaultSeeds   = 400
	boundaryStride = 1
)
