//go:build extended

package remedies

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
)

// patience bounds every wait, in virtual time. It exceeds the default ReplaceDead.
const patience = 7 * time.Minute

// A transcript has all that an operator could have read: log lines, errors and problems.
type transcript struct {
	mu    sync.Mutex
	lines []string
	seen  map[string]bool
}

// Write receives one log line.
func (t *transcript) Write(line []byte) (int, error) {
	t.add(strings.ReplaceAll(strings.TrimSpace(string(line)), `\"`, `"`))
	return len(line), nil
}

func (t *transcript) note(err error) {
	if err != nil {
		t.add(err.Error())
	}
}

func (t *transcript) add(line string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.seen == nil {
		t.seen = map[string]bool{}
	}
	if !t.seen[line] {
		t.seen[line] = true
		t.lines = append(t.lines, line)
	}
}

// verb matches a formatting verb.
var verb = regexp.MustCompile(`%(\[\d\])?[\d.]*[a-z]`)

// find returns the first line that has the advice, or "".
func (t *transcript) find(advice string) string {
	parts := verb.Split(advice, -1)
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(part)
	}
	pattern := regexp.MustCompile("(?s)" + strings.Join(parts, ".*"))

	t.mu.Lock()
	defer t.mu.Unlock()
	for _, line := range t.lines {
		if pattern.MatchString(line) {
			return line
		}
	}
	return ""
}

func (t *transcript) tail(lines int) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(t.lines[max(0, len(t.lines)-lines):], "\n")
}

// listen adds the failures and problems of all nodes to the transcript.
func (w *world) listen(ctx context.Context) {
	for _, id := range w.running() {
		p := w.servers[id].process
		select {
		case <-p.started:
		default:
			continue
		}
		if p.err != nil {
			continue
		}
		w.said.note(p.node.Err())
		for _, problem := range p.node.problems(ctx) {
			w.said.add(fmt.Sprintf("a problem of node %d: %s", id, problem))
		}
	}
}

// pass lets time pass, while the operator watches.
func (w *world) pass(d time.Duration) {
	ctx := w.ctx()
	for end := w.rt.Now().Add(d); w.rt.Now().Before(end); w.rt.Sleep(2 * time.Second) {
		w.listen(ctx)
	}
}

// await waits until check returns nil.
func (w *world) await(what string, check func(context.Context) error) {
	w.t.Helper()
	deadline := w.rt.Now().Add(patience)
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, 5*time.Second) {
		ctx, cancel := w.rt.WithTimeout(context.Background(), 30*time.Second)
		w.listen(ctx)
		err := check(ctx)
		cancel()
		if err == nil {
			return
		}
		if w.rt.Now().After(deadline) {
			require.NoError(w.t, err, "expected that %s", what)
		}
		w.rt.Sleep(pause)
	}
}

// awaitAdvice waits until a node has given the advice, and returns the message.
func (w *world) awaitAdvice(advice string) string {
	w.t.Helper()
	w.await("a node gives the advice", func(context.Context) error {
		if w.said.find(advice) == "" {
			return fmt.Errorf("no message has %q", advice)
		}
		return nil
	})
	return w.said.find(advice)
}

// awaitFailure waits until a launched node has stopped by itself or refused to start.
// It ends the process, and returns the reason.
func (w *world) awaitFailure(id nodeID) error {
	w.t.Helper()
	p := w.servers[id].process
	timeout := w.rt.After(patience)
	select {
	case <-sched.Case(w.rt, p.started):
	case <-sched.Wait(w.rt, timeout):
		require.FailNow(w.t, "a start neither fails nor succeeds", "node %d", id)
	}
	reason := p.err
	if reason == nil {
		select {
		case <-sched.Case(w.rt, p.node.Done()):
		case <-sched.Wait(w.rt, timeout):
			require.FailNow(w.t, "a node keeps running", "node %d", id)
		}
		reason = p.node.Err()
	}
	w.stop(id)
	return reason
}

// failToStart starts a node that refuses to start, or stops soon afterwards.
func (w *world) failToStart(id nodeID) {
	w.t.Helper()
	w.launch(id)
	require.Error(w.t, w.awaitFailure(id))
}
