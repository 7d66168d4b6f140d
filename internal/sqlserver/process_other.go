//go:build !linux

package sqlserver

import (
	"errors"
	"os"
	"syscall"
)

func chown(string) error               { return errors.New("the test servers run only on Linux") }
func attributes() *syscall.SysProcAttr { return nil }
func quit(*os.Process)                 {}
func killWithChildren(*os.Process)     {}
