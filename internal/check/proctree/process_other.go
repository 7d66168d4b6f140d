//go:build !linux && !darwin

package proctree

import (
	"errors"
	"os"
	"syscall"
)

// Supported returns an error if [Start] and [TempDir] do not work on this system.
func Supported() error {
	return errors.New("stopping processes needs signals, which are used on Linux and macOS only")
}

func ownGroup() *syscall.SysProcAttr { return nil }

// Signal does nothing.
func (*Process) Signal(os.Signal) {}

// Pause does nothing.
func (*Process) Pause() {}

// Resume does nothing.
func (*Process) Resume() {}
