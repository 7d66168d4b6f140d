//go:build linux || darwin

package proctree

import (
	"os"
	"syscall"
)

// Supported returns an error if [Start] and [TempDir] do not work on this system.
func Supported() error { return nil }

// ownGroup keeps signals for the caller's job, such as Ctrl-C, from a process.
func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Signal sends a signal to the first process.
func (p *Process) Signal(s os.Signal) { p.send(p.PID, s.(syscall.Signal)) }

// Pause suspends all processes.
func (p *Process) Pause() {
	p.send(-p.PID, syscall.SIGSTOP)
	stopped := map[int]bool{}
	for before := -1; len(stopped) > before; { // a process may fork during a scan
		before = len(stopped)
		for _, pid := range descendants(p.supervisor) {
			p.send(pid, syscall.SIGSTOP)
			stopped[pid] = true
		}
	}
}

// Resume ends a pause.
func (p *Process) Resume() {
	for _, pid := range append(descendants(p.supervisor), -p.PID) {
		p.send(pid, syscall.SIGCONT)
	}
}

func (p *Process) send(pid int, s syscall.Signal) {
	select {
	case <-p.Done: // the ID may have been reused
	default:
		_ = syscall.Kill(pid, s) // it may have exited
	}
}
