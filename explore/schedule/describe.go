package schedule

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/internal/reflected"
	"github.com/tenet-go/tenet/machine"
)

// Describer may be implemented by machines and storages, so that transcripts
// show what a step changes in them. One that implements neither Describer nor
// fmt.Stringer is described by reflection, with one line per field.
type Describer interface {
	// Describe returns the state in lines of text, one fact a line: equal
	// states have equal lines.
	Describe() []string
}

// Describe returns the state of a node in lines: its machine, its storage, its
// timers. Batches in flight are left out.
func Describe(n *explore.Node) []string {
	lines := titled("storage: ", describe(n.Durable))
	if !n.Up() {
		return append([]string{"down"}, lines...)
	}
	lines = append(titled("", describe(n.Machine)), lines...)
	for _, t := range n.Timers {
		lines = append(lines, fmt.Sprintf("timer: %v", t))
	}
	return lines
}

func describe(state any) []string {
	if s, ok := state.(interface{ Unwrap() machine.Machine }); ok { // of package machinetest
		return describe(s.Unwrap())
	}
	return reflected.Describe(state)
}

func titled(title string, lines []string) []string {
	all := make([]string, len(lines))
	for i, l := range lines {
		all[i] = title + l
	}
	return all
}

// change is one line of a difference.
type change struct {
	sign byte // '-' for a line that was removed, '+' for one that was added
	line string
}

// difference returns the lines to remove from a and to add to it to get b, in
// order.
func difference(a, b []string) []change {
	// common[i][j] is the length of the longest common subsequence of a[i:] and
	// b[j:].
	common := make([][]int, len(a)+1)
	for i := range common {
		common[i] = make([]int, len(b)+1)
	}
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			if a[i] == b[j] {
				common[i][j] = common[i+1][j+1] + 1
			} else {
				common[i][j] = max(common[i+1][j], common[i][j+1])
			}
		}
	}
	var changes []change
	i, j := 0, 0
	for i < len(a) || j < len(b) {
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			i, j = i+1, j+1
		case i < len(a) && (j == len(b) || common[i+1][j] >= common[i][j+1]):
			changes = append(changes, change{'-', a[i]})
			i++
		default:
			changes = append(changes, change{'+', b[j]})
			j++
		}
	}
	return changes
}
