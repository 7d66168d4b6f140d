//go:build extended

package replicated

import "testing"

// RetainResults lowers the bound of the results for one test.
func RetainResults(t *testing.T, bytes uint64) {
	before := retention
	retention.Bytes = bytes
	t.Cleanup(func() { retention = before })
}

// PendingProposals returns how many proposals wait for the machine of a node.
func PendingProposals(n *Node) int { return n.intake.Pending() }
