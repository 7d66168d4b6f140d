// Command cputime runs a program and notes its processor time, for Tenet's own
// tests. The deep tier starts test binaries through it, so that compiling and
// linking do not count as the effort of a random search:
//
//	CPUTIME_LOG=FILE cputime PROGRAM [ARGUMENT...]
//
// It appends one line to the file, with the time of the program and of the
// children that the program has waited for. It exits as the program did.
//
// GOFLAGS and GOGC are meant for the go command that builds the program. The
// program gets the values of CPUTIME_GOFLAGS and CPUTIME_GOGC instead.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	log := os.Getenv("CPUTIME_LOG")
	if log == "" || len(os.Args) < 2 {
		fail(errors.New("usage: CPUTIME_LOG=FILE cputime PROGRAM [ARGUMENT...]"))
	}
	// The deep tier signals the whole process group. This process must outlive the
	// program, whose stacks would otherwise be lost among its own.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGQUIT)

	program := exec.Command(os.Args[1], os.Args[2:]...)
	program.Stdin = os.Stdin
	program.Stdout = os.Stdout
	program.Stderr = os.Stderr
	program.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("CPUTIME_GOFLAGS"), "GOGC="+os.Getenv("CPUTIME_GOGC"))
	err := program.Run()
	state := program.ProcessState
	if state == nil {
		fail(err)
	}
	if err := note(log, state.UserTime()+state.SystemTime()); err != nil {
		fail(err)
	}
	if !state.Exited() { // a signal has ended it
		fail(err)
	}
	os.Exit(state.ExitCode())
}

func note(log string, cpu time.Duration) error {
	file, err := os.OpenFile(log, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, cpu)
	return errors.Join(err, file.Close())
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "cputime:", err)
	os.Exit(2)
}
