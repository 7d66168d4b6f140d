//go:build linux || darwin || freebsd || netbsd || dragonfly

package proctree

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
	"unsafe"
)

type system struct {
	guard *os.File
	// group is the ID of the command's process and of its process group.
	group int
}

func (t *Tree) start(c *exec.Cmd) error {
	c.SysProcAttr = commandAttributes()
	if err := c.Start(); err != nil {
		return err
	}
	t.group = c.Process.Pid
	fmt.Fprintln(t.guard, t.group)
	signal.Ignore(syscall.SIGTTOU) // the worker uses the terminal from the background
	go t.reap()
	return nil
}

// reap waits for all processes. The command gets the terminal when it first needs
// it, so that another program of a pipeline can use it otherwise.
func (t *Tree) reap() {
	job, _ := syscall.Getpgid(os.Getppid()) // without a guard, the command is about to be killed
	for {
		pid, status, err := wait(-1)
		if err != nil { // no child is left
			break
		}
		switch stop := status.StopSignal(); {
		case pid == t.group && ended(status):
			t.Exited <- exitCode(status)
		case stop == syscall.SIGTSTP: // no shell would resume it
			t.Forward(syscall.SIGCONT)
		case stop == syscall.SIGTTIN || stop == syscall.SIGTTOU:
			if passTerminal(job, t.group) {
				t.Forward(syscall.SIGCONT)
			}
		}
	}
	for syscall.Kill(-t.group, 0) == nil {
		time.Sleep(pollInterval)
	}
	passTerminal(t.group, job)
	fmt.Fprintln(t.guard, 0)
	close(t.Empty)
}

// Forward sends a signal to the command's process group.
func (t *Tree) Forward(s os.Signal) {
	_ = syscall.Kill(-t.group, s.(syscall.Signal)) // it may be empty
}

// Fatal reports whether one of Tree.Signals ends a process that does not handle it.
func Fatal(s os.Signal) bool { return s != syscall.SIGWINCH && s != syscall.SIGCONT }

func (t *Tree) broadcast(s os.Signal) {
	t.Forward(s)
	for _, pid := range descendants(os.Getpid()) {
		if group, _ := syscall.Getpgid(pid); group != t.group {
			_ = syscall.Kill(pid, s.(syscall.Signal)) // it may have exited
		}
	}
}

// wait waits until a child has ended or stopped.
func wait(child int) (pid int, status syscall.WaitStatus, err error) {
	for {
		if pid, err = syscall.Wait4(child, &status, syscall.WUNTRACED, nil); !errors.Is(err, syscall.EINTR) {
			return pid, status, err
		}
	}
}

func ended(s syscall.WaitStatus) bool { return s.Exited() || s.Signaled() }

func exitCode(s syscall.WaitStatus) int {
	if s.Signaled() {
		return 128 + int(s.Signal())
	}
	return s.ExitStatus()
}

// passTerminal changes the terminal's foreground process group, if that is from.
func passTerminal(from, to int) bool {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	defer tty.Close() //nolint:errcheck // nothing was written
	ioctl := func(request uintptr, group *int32) bool {
		_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, tty.Fd(), request, uintptr(unsafe.Pointer(group)))
		return errno == 0
	}
	var current int32
	return ioctl(syscall.TIOCGPGRP, &current) && int(current) == from && ioctl(syscall.TIOCSPGRP, new(int32(to)))
}
