//go:build !linux

package proctree

import (
	"errors"
	"net"
)

// Dialer returns -1, because it needs the /proc of Linux.
func Dialer(net.Conn, []*Process) int { return -1 }

// Abandoned returns false, because it needs the sock_diag of Linux.
func Abandoned(net.Conn) bool { return false }

// Identifiable returns an error, because [Dialer] recognizes no connection.
func (*Process) Identifiable() error { return errors.ErrUnsupported }
