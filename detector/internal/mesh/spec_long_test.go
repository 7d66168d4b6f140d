//go:build extended

package mesh

import "testing"

func TestSpecEveryEdgeOfOneProcess(t *testing.T) {
	requireEveryEdge(t, specDriver(t, specBounds{starts: 1, refutations: 1}))
}
