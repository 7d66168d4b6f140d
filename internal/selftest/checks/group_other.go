//go:build !unix

package main

import "os/exec"

// inGroup does nothing: without process groups, only the shell is killed.
func inGroup(*exec.Cmd, func() bool) (kill func()) { return func() {} }
