//go:build linux || darwin

package proctree

import (
	"encoding/json"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

// The descriptors that a supervisor inherits.
const (
	controlFD = 3 + iota
	reportsFD
	dirFD
)

// stopTimeout is the time between SIGINT and SIGKILL.
const stopTimeout = 2 * time.Second

func init() {
	if len(os.Args) == 1 && os.Args[0] == supervisorName {
		supervise()
		syscall.Exit(0) // os.Exit would wait a second for the race detector
	}
}

// supervise runs the command that it reads from the control pipe. Its reports
// fail only if the parent is dead.
func supervise() {
	for fd := controlFD; fd <= dirFD; fd++ {
		syscall.CloseOnExec(fd)
	}
	control, reports := os.NewFile(controlFD, "control"), json.NewEncoder(os.NewFile(reportsFD, "reports"))
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	p, err := startCommand(control)
	if err != nil {
		_ = reports.Encode(started{Error: err.Error()})
		return
	}
	_ = reports.Encode(started{PID: p.PID})
	go func() {
		_, _ = io.Copy(io.Discard, control)
		stop <- syscall.SIGHUP
	}()
	go func() {
		<-stop
		p.Signal(os.Interrupt)
		p.Resume()
		time.Sleep(stopTimeout)
		p.Signal(os.Kill)
	}()
	code := reapUntil(p.PID)
	p.send(-p.PID, syscall.SIGKILL)
	close(p.Done) // its ID is free for reuse
	for reapEnded() {
		killDescendants(nil)
		time.Sleep(pollInterval)
	}
	_ = reports.Encode(code)
}

func startCommand(control io.Reader) (_ *Process, err error) {
	var c Command
	if err := json.NewDecoder(control).Decode(&c); err != nil {
		return nil, err
	}
	if err := adoptOrphans(); err != nil {
		return nil, err
	}
	cmd := command(c.Args, c.Env...)
	if cmd.Path, err = filepath.Abs(cmd.Path); err != nil {
		return nil, err
	}
	cmd.SysProcAttr = commandAttributes()
	if c.Dir != nil {
		cmd.Dir = c.Dir.Path
		if c.Dir.Nobody {
			cmd.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
		}
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &Process{PID: cmd.Process.Pid, Done: make(chan struct{}), supervisor: os.Getpid()}, nil
}

// reapUntil reaps children until that one has ended, and returns its exit code.
func reapUntil(child int) int {
	for {
		pid, status, err := wait(-1)
		if err != nil {
			return -1
		}
		if pid == child && ended(status) {
			return status.ExitStatus()
		}
	}
}

// reapEnded reaps the children that have ended, and reports whether any remain.
func reapEnded() bool {
	for {
		if pid, err := syscall.Wait4(-1, nil, syscall.WNOHANG, nil); pid <= 0 {
			return err == nil
		}
	}
}
