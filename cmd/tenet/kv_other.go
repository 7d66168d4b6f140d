//go:build !unix

package main

import (
	"errors"
	"os"
	"os/exec"
)

// become runs a program, and returns its exit code. Ctrl-C reaches it by the
// console.
func become(program string, args []string) error {
	command := exec.Command(program, args...)
	command.Stdin, command.Stdout, command.Stderr = os.Stdin, os.Stdout, os.Stderr
	err := command.Run()
	if exit, is := errors.AsType[*exec.ExitError](err); is {
		return exitCode(exit.ExitCode())
	}
	return err
}
