//go:build !(linux || darwin || freebsd || netbsd || dragonfly || windows)

package proctree

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
)

type system struct{}

// Run fails on this system.
func Run(func(*Tree) int) (int, error) {
	return 0, fmt.Errorf("supervise a command on %s: %w", runtime.GOOS, errors.ErrUnsupported)
}

// Fatal returns true.
func Fatal(os.Signal) bool { return true }

// Forward does nothing.
func (*Tree) Forward(os.Signal) {}

func (*Tree) start(*exec.Cmd) error { return errors.ErrUnsupported }
func (*Tree) broadcast(os.Signal)   {}
