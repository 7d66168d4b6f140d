package ledger

import (
	"slices"

	"github.com/tenet-go/tenet/internal/harness/standalone"
)

// Transcript has the commands that the replicas of a run have begun to apply.
type Transcript struct{ logs []*transcribed }

// logID tells the groups of a cluster apart, and those of a foreign cluster.
type logID struct {
	run   uint32
	group int
}

type transcribed struct {
	id    logID
	steps []standalone.Step
}

// add records the command at a position, which counts from 1.
func (t *Transcript) add(id logID, position int, index uint64, command string) {
	at := slices.IndexFunc(t.logs, func(l *transcribed) bool { return l.id == id })
	if at < 0 {
		at = len(t.logs)
		t.logs = append(t.logs, &transcribed{id: id})
	}
	l := t.logs[at]
	if position > len(l.steps)+1 {
		return // the replica has a state that a restored backup has replaced
	}
	earlier := l.steps[:position-1]
	step := standalone.Step{Index: index, Command: command, Wait: TimeAt(index).Sub(TimeAt(0))}
	if len(earlier) > 0 {
		step.Wait = TimeAt(index).Sub(TimeAt(earlier[len(earlier)-1].Index))
	}
	// Another command at a known position means that a backup has been restored.
	if position > len(l.steps) || l.steps[position-1] != step {
		l.steps = earlier
		l.steps = append(l.steps, step)
	}
}

// Logs returns the commands of each group, with the times that Apply has given them.
func (t *Transcript) Logs() [][]standalone.Step {
	var logs [][]standalone.Step
	for _, l := range t.logs {
		logs = append(logs, l.steps)
	}
	return logs
}
