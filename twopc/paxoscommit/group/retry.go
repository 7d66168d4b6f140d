package group

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

const (
	minRetryPause, maxRetryPause = 10 * time.Millisecond, time.Second
	// maxRetries is the number of failed commands at which a node takes no more branches.
	maxRetries = 4096
)

// failure is a command that a DurableManager has failed to execute.
type failure struct {
	command machine.Data
	err     error
}

// retryQueue schedules failed commands in turn, so one that keeps failing does not
// block the others. They share a backoff, because they mostly share a cause.
type retryQueue struct {
	failures []failure
	pause    time.Duration
	due      time.Time // of the first
}

func (q *retryQueue) add(now time.Time, f failure) {
	if len(q.failures) == 0 {
		q.pause, q.due = minRetryPause, now.Add(minRetryPause)
	}
	q.failures = append(q.failures, f)
}

// retried records the result of a retry of the first command.
func (q *retryQueue) retried(now time.Time, err error) {
	command := q.failures[0].command
	q.failures[0], q.failures = failure{}, q.failures[1:]
	if err == nil {
		q.pause = minRetryPause
		return
	}
	q.failures = append(q.failures, failure{command, err})
	q.pause = min(2*q.pause, maxRetryPause)
	q.due = now.Add(q.pause)
}

// retryTimer fires when a retry is due. It is nil if no command has failed.
func (n *Node) retryTimer() <-chan time.Time {
	if len(n.retries.failures) == 0 {
		return nil
	}
	return n.rt.After(max(n.rt.Until(n.retries.due), 0))
}

// retry repeats a failed command, if one is due.
func (n *Node) retry() {
	if len(n.retries.failures) == 0 || n.rt.Now().Before(n.retries.due) {
		return
	}
	err := n.execute(n.retries.failures[0].command)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.retries.retried(n.rt.Now(), err)
}
