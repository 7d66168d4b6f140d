//go:build darwin || freebsd || netbsd || dragonfly

package proctree

import "syscall"

// On these systems, only the command's process group is tracked.

func adoptOrphans() error { return nil }

func descendants(int) []int { return nil }

func commandAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
