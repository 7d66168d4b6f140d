package sched

import (
	"runtime"
	"strings"
	"time"
)

// escapeSeconds is how much real time one step may take.
const escapeSeconds = 60

// watch waits for done, and returns false if a step takes too long. It counts
// ticks, so that a stop in a debugger or by Ctrl-Z counts as one second.
func (sim *Simulation) watch(done <-chan struct{}) bool {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for seen, still := uint64(0), 0; still < escapeSeconds; {
		select {
		case <-done:
			return true
		case <-ticker.C:
			still++
		}
		if steps := sim.steps.Load(); steps != seen {
			seen, still = steps, 0
		}
	}
	return false
}

// goroutineID returns the caller's number in stack traces.
func goroutineID() string {
	b := make([]byte, 64)
	return strings.Fields(string(b[:runtime.Stack(b, false)]))[1]
}

// escapedStack returns the stack of the coroutine that has not yielded, among
// those that the goroutine with the ID loop has created.
func escapedStack(loop string) string {
	b := make([]byte, 16<<20)
	for stack := range strings.SplitSeq(string(b[:runtime.Stack(b, true)]), "\n\n") {
		head, _, _ := strings.Cut(stack, "\n")
		if strings.Contains(stack, " in goroutine "+loop+"\n") && !strings.Contains(head, "[coroutine") {
			return stack
		}
	}
	return "its stack is unknown"
}
