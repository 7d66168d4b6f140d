// Package proctree runs a command whose processes must not outlive the program.
// [Start] is for the servers of a test, and [Run] for tenet lock run.
//
// On Unix, Run runs the program twice. The process that the user has started is
// the guard: it starts the worker, which starts the command. Each is in its own
// process group, and if the guard or the worker dies, the other one kills the
// command's processes. On Linux those are all its descendants, and on other
// systems the members of its process group. On Windows they are in a job object,
// which the kernel ends with the program.
package proctree

import (
	"os"
	"os/exec"
	"time"
)

// Tree is a command with the processes that it starts.
type Tree struct {
	// Signals has the signals to the program that the command should get.
	Signals chan os.Signal
	// Orphaned is closed if the guard has died.
	Orphaned chan struct{}
	// Exited receives the command's exit code, which is 128+n after signal n.
	Exited chan int
	// Empty is closed when all processes have ended.
	Empty chan struct{}

	system
}

func newTree() *Tree {
	return &Tree{Signals: make(chan os.Signal, 16), Orphaned: make(chan struct{}), Exited: make(chan int, 1), Empty: make(chan struct{})}
}

// pollInterval is the time between two checks for remaining processes.
const pollInterval = 10 * time.Millisecond

// Start starts the command with the program's standard streams, and with more
// environment variables. It may be called once.
func (t *Tree) Start(args []string, env ...string) error { return t.start(command(args, env...)) }

func command(args []string, env ...string) *exec.Cmd {
	c := exec.Command(args[0], args[1:]...)
	c.Env, c.Stdin, c.Stdout, c.Stderr = append(os.Environ(), env...), os.Stdin, os.Stdout, os.Stderr
	return c
}

// Kill kills all processes, and waits until they have ended.
func (t *Tree) Kill() {
	for {
		t.Broadcast(os.Kill)
		select {
		case <-t.Empty:
			return
		case <-time.After(pollInterval):
		}
	}
}

// Broadcast sends a signal to all processes. Windows supports only os.Kill.
func (t *Tree) Broadcast(s os.Signal) {
	select {
	case <-t.Empty: // the process IDs may have been reused
	default:
		t.broadcast(s)
	}
}
