//go:build unix

package main

import (
	"fmt"
	"os"
	"syscall"
)

// become replaces this process with a program, which then receives all signals.
func become(program string, args []string) error {
	return fmt.Errorf("run %s: %w", program, syscall.Exec(program, append([]string{program}, args...), os.Environ()))
}
