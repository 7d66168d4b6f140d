//go:build unix

package main

import (
	"os/exec"
	"syscall"
)

// inGroup gives the command a process group, which is interrupted when its
// context ends. If it hangs, Go programs print their stacks. The result kills what
// is left of the group.
func inGroup(command *exec.Cmd, hangs func() bool) (kill func()) {
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error {
		if hangs() {
			return syscall.Kill(-command.Process.Pid, syscall.SIGQUIT)
		}
		return syscall.Kill(-command.Process.Pid, syscall.SIGINT)
	}
	return func() {
		if command.Process != nil {
			_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) // usually the group is gone
		}
	}
}
