//go:build !linux

package proctree

import "net"

// Dialer returns -1, because it needs the /proc of Linux.
func Dialer(net.Conn, []*Process) int { return -1 }
