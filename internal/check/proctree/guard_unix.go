//go:build linux || darwin || freebsd || netbsd || dragonfly

package proctree

import (
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// workerVariable holds the descriptor of the worker's connection to the guard.
const workerVariable = "TENET_GUARD_FD"

// Run calls work, and returns its result. It does so in a second process with the
// same arguments, which must reach the same call and exit with that code.
func Run(work func(*Tree) (code int)) (int, error) {
	if err := adoptOrphans(); err != nil {
		return 0, err
	}
	t := newTree()
	for _, s := range []os.Signal{
		syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGWINCH, syscall.SIGCONT,
	} {
		if !signal.Ignored(s) { // as under nohup
			signal.Notify(t.Signals, s)
		}
	}
	// These are caught and dropped, because the command would inherit an Ignore.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGTSTP, syscall.SIGPIPE)
	fd, err := strconv.Atoi(os.Getenv(workerVariable))
	if err != nil {
		return guard(t.Signals)
	}
	if err := os.Unsetenv(workerVariable); err != nil {
		return 0, err
	}
	syscall.CloseOnExec(fd)
	t.guard = os.NewFile(uintptr(fd), "guard")
	go func() {
		_, _ = t.guard.Read(make([]byte, 1)) // the guard sends nothing
		close(t.Orphaned)
	}()
	return work(t), nil
}

// guard runs the worker, and kills the command's processes if the worker has not.
func guard(signals <-chan os.Signal) (int, error) {
	inherited := descendants(os.Getpid()) // of a shell that has executed this program
	worker, reports, err := startWorker()
	if err != nil {
		return 0, fmt.Errorf("start the worker process: %w", err)
	}
	defer reports.Close() //nolint:errcheck // it was only read
	go func() {
		for s := range signals {
			_ = worker.Signal(s) // it may have exited
		}
	}()
	_, status, err := wait(worker.Pid)
	if err == nil && !ended(status) { // it can no longer stop the command in time
		_ = worker.Kill()
		_, status, err = wait(worker.Pid)
	}
	group := lastReport(reports)
	if err == nil && status.Exited() && group == 0 {
		return status.ExitStatus(), nil
	}
	if group != 0 {
		_ = syscall.Kill(-group, syscall.SIGKILL) // it may be empty
	}
	for range 2 { // a scan can miss a process whose parent is exiting
		time.Sleep(pollInterval)
		for killDescendants(inherited) {
			time.Sleep(pollInterval)
		}
	}
	return 0, fmt.Errorf("the worker process ended with code %d, so the command was killed", exitCode(status))
}

// lastReport returns the command's process group, or 0 if there is none.
func lastReport(reports *os.File) (group int) {
	for {
		if _, err := fmt.Fscanln(reports, &group); err != nil {
			return group
		}
	}
}

// killDescendants reports whether there was a process to kill.
func killDescendants(except []int) (killed bool) {
	for _, pid := range descendants(os.Getpid()) {
		if !slices.Contains(except, pid) && syscall.Kill(pid, syscall.SIGKILL) == nil {
			killed = true
		}
	}
	return killed
}

func startWorker() (_ *os.Process, reports *os.File, _ error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	// Unlike ExtraFiles, inheriting an end replaces no descriptor of the user.
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, err
	}
	defer syscall.Close(ends[1]) //nolint:errcheck // the worker has its own copy
	syscall.CloseOnExec(ends[0])
	c := command(append([]string{self}, os.Args[1:]...), fmt.Sprint(workerVariable, "=", ends[1]))
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	err = c.Start()
	return c.Process, os.NewFile(uintptr(ends[0]), "worker"), err
}
