package hashicorp

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// stages are the lines that the bug leaves in a server's log after the start of a
// transfer, in this order.
var stages = []*regexp.Regexp{
	regexp.MustCompile(`.*entering follower state`),
	regexp.MustCompile(`.*entering leader state`),
	regexp.MustCompile(`.*raft: leadership transfer in progress`),
	// The goroutine dump at the end: the transfer still waits for a replication
	// goroutine of the earlier term.
	regexp.MustCompile(`goroutine \d+ \[chan send.*\n.*\(\*Raft\)\.leadershipTransfer\(.*\n.*raft\.go:\d+`),
}

// stuckTransfer returns the lines which show that a server's last leadership
// transfer has outlived its term, and blocks a later one. Otherwise it returns nil.
func stuckTransfer(log string) (evidence []string) {
	start := strings.LastIndex(log, "starting leadership transfer")
	if start < 0 {
		return nil
	}
	lineStart := strings.LastIndex(log[:start], "\n") + 1
	line, rest, _ := strings.Cut(log[lineStart:], "\n")
	evidence = append(evidence, line)
	for _, stage := range stages {
		match := stage.FindStringIndex(rest)
		if match == nil {
			return nil
		}
		evidence = append(evidence, rest[match[0]:match[1]])
		rest = rest[match[1]:]
	}
	return evidence
}

func TestEvidenceNeedsEveryStage(t *testing.T) {
	lines := []string{
		"1 raft: starting leadership transfer",
		"2 raft: entering follower state",
		"3 raft: entering leader state",
		"4 raft: leadership transfer in progress",
		"goroutine 5 [chan send]:\nraft.(*Raft).leadershipTransfer(0x0)\n\traft.go:1002",
	}
	require.Equal(t, lines, stuckTransfer(strings.Join(lines, "\n")))
	for i := range lines {
		without := slices.Delete(slices.Clone(lines), i, i+1)
		require.Nil(t, stuckTransfer(strings.Join(without, "\n")), "without %q", lines[i])
	}
	laterTransfer := slices.Insert(slices.Clone(lines), 3, lines[0])
	require.Nil(t, stuckTransfer(strings.Join(laterTransfer, "\n")))
}
